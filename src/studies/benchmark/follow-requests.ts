/** Where the requests of a run without load or faults go. */
import { type Address, type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Envelope } from '../../model/node/node.ts';
import type { Operation } from '../../model/situation/loops.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { RequestLog } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import { gapMsOf, optionsOf, readyMsOf, type Testbed } from './testbed.ts';

export interface FollowedRequest {
  readonly process: Address;
  readonly operation: Operation;
  /** What its caller sends until its next request. */
  readonly sent: Envelope[];
  /** How many of these messages precede the response. */
  awaited?: number;
  /** The receiver of the first of these messages, and the first node to which that sends before the response. */
  receiver?: Address;
  relay?: Address;
  /** The receiver of the caller's last message before the response, such as the shard that a directory has named. */
  lastReceiver?: Address;
  /** The first node to finish an fsync after its start. */
  disk?: NodeId;
  /** The nodes that its messages, and those that follow from them, reach before its response. */
  readonly reached: Set<NodeId>;
}

/** The places on the way of a request that its key can choose. */
export const hops = ['receiver', 'relay', 'lastReceiver', 'disk', 'reached'] as const;
export type Hop = (typeof hops)[number];

export function serversAt(
  { sites }: Testbed,
  request: FollowedRequest,
  hop: Hop,
): readonly NodeId[] {
  const nodes = hop === 'reached' ? request.reached : new Set([nodeOfAddress(request[hop] ?? '')]);
  return sites.flat().filter((node) => nodes.has(node));
}

/** A request that a cache answers, or that a bounded model does not take, has no server and is left out. */
export const routesAt = (
  testbed: Testbed,
  requests: readonly FollowedRequest[],
  hop: Hop,
): readonly string[] =>
  requests.map((request) => serversAt(testbed, request, hop).join()).filter(Boolean);

/** The requests of the warm-up, and `count` more. The operations of a mix are equally frequent among them. */
export function followRequests(
  testbed: Testbed,
  seed: Seed,
  count: number,
): readonly FollowedRequest[] {
  const readyMs = readyMsOf(testbed);
  const arrivalsMs = Array.from({ length: count }, (_, at) => readyMs + at * gapMsOf(testbed));
  const mix = testbed.mix && { mix: { ...testbed.mix, operations: testbed.mix.trialOperations } };
  const options = optionsOf({ ...testbed, ...mix }, seed, arrivalsMs);
  const requests = (options.operations ?? []).map(
    ({ process, operation }): FollowedRequest => ({
      process,
      operation,
      sent: [],
      reached: new Set(),
    }),
  );
  const waiting = [...requests];
  const latest = new Map<Address, FollowedRequest | undefined>();
  const log = new RequestLog(0);
  let last: FollowedRequest | undefined;
  let answered = 0;
  // Heartbeats cross a request, so only nodes that are reacting to its messages extend its reach.
  const [caused, reacting] = [new Set<string>(), new Set<NodeId>()];
  watch(
    testbed,
    options,
    (effect, atMs) => {
      if (effect.type === 'send') {
        const { from, to, message } = effect.envelope;
        const own = latest.get(from);
        own?.sent.push(effect.envelope);
        if (own) own.receiver ??= to;
        if (own && own.awaited === undefined) own.lastReceiver = to;
        if (last && last.awaited === undefined) {
          if (last.receiver === from) last.relay ??= to;
          if (reacting.has(nodeOfAddress(from))) {
            last.reached.add(nodeOfAddress(to));
            caused.add(`${nodeOfAddress(to)} ${message.type}`);
          }
        }
      }
      if (effect.type === 'step') {
        const [node, { event }] = [nodeOfAddress(effect.process), effect];
        if (caused.has(`${node} ${event.type}`)) reacting.add(node);
        else if ('from' in event || event.type.startsWith('xstate.after')) reacting.delete(node);
      }
      if (effect.type === 'durable' && last) last.disk ??= nodeOfAddress(effect.process);
      if (effect.type !== 'mark') return;
      const [{ started }, own] = [log, latest.get(effect.process)];
      if (log.add(effect, atMs) && own) {
        own.awaited ??= own.sent.length;
        answered++;
      }
      if (log.started === started) return;
      const at = waiting.findIndex(({ process }) => process === effect.process);
      [last] = at < 0 ? [] : waiting.splice(at, 1);
      latest.set(effect.process, last);
      caused.clear();
      reacting.clear();
      reacting.add(nodeOfAddress(effect.process));
    },
    () => answered === requests.length,
  );
  return requests;
}
