/**
 * The messages and fsyncs of a request: those of a run with requests, minus those of the same run without. The network
 * is so fast that nothing is retransmitted, and that the requests replace hardly any heartbeat.
 */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { RequestLog, type Response } from '../protocols/sample-requests.ts';
import { seedsOf } from '../run-until.ts';
import { watchJudged } from './judge.ts';
import { hostsOf, leaderWith, optionsOf, readyMsOf, type Testbed, traced } from './testbed.ts';

const stepMs = 0.01;

/** The time in which a request and all that follows from it end, unless they wait for a timer. */
const promptMs = 30 * stepMs;

export const costs = ['messages', 'fsyncs', 'serverFsyncs'] as const;
type Cost = (typeof costs)[number];

export type Work = ReturnType<typeof countWork>;

/** Requests are `gapMs` apart, and the last has that time for its work. Without a gap, each follows the last response. */
export function countWork(testbed: Testbed, requests: number, firstSeed: Seed, gapMs = 0) {
  const readyMs = readyMsOf(testbed);
  const fast = { regions: [], p50Ms: stepMs, p99Ms: stepMs, fsyncMs: stepMs };
  const onFastNetwork = { ...testbed, deployment: { ...testbed.deployment, ...fast } };
  // This network may elect a leader that is not beside the clients, which would add their messages.
  const seed =
    [firstSeed, ...seedsOf(firstSeed, 10 * testbed.sites.length)].find(
      (one) => testbed.leader === undefined || leaderWith(onFastNetwork, one) === testbed.leader,
    ) ?? firstSeed;
  const hosts = new Map(hostsOf(testbed).flatMap((host, at) => host.map((node) => [node, at])));
  // The warm-up defers work too.
  const firstMs = readyMs + (testbed.isOnce ? 0 : gapMs);
  let clientPair: string | undefined;
  const count = (length: number, knownEndMs?: number) => {
    const arrivalsMs = Array.from(
      { length },
      (_, index) => firstMs + (promptMs + (testbed.spacingMs ?? 0) + gapMs) * index,
    );
    const options = optionsOf(onFastNetwork, seed, arrivalsMs);
    const patienceMs = (options.horizonMs ?? 0) - readyMs + gapMs;
    const times: Record<Cost, number[]> = { messages: [], fsyncs: [], serverFsyncs: [] };
    const log = new RequestLog(readyMs);
    const responses: Response[] = [];
    let endMs = knownEndMs ?? readyMs + patienceMs;
    watchJudged(
      testbed,
      { ...options, horizonMs: endMs + length * patienceMs },
      (effect, atMs) => {
        if (atMs < readyMs || atMs > endMs) return;
        const response = log.add(effect, atMs);
        if (response)
          endMs =
            atMs +
            (responses.push(response) < length ? patienceMs : Math.max(testbed.detectionMs, gapMs));
        if (effect.type === 'send') {
          const [from, to] = [
            nodeOfAddress(effect.envelope.from),
            nodeOfAddress(effect.envelope.to),
          ];
          if (hosts.get(from) !== hosts.get(to)) times.messages.push(atMs);
          else if (from !== to && testbed.clients.includes(from) && testbed.clients.includes(to))
            clientPair ??= `${from} and ${to}`;
        }
        if (effect.type !== 'durable') return;
        times.fsyncs.push(atMs);
        if (!testbed.clients.includes(nodeOfAddress(effect.process))) times.serverFsyncs.push(atMs);
      },
      (atMs) => atMs > endMs,
    );
    return { ...times, responses, endMs, options };
  };
  const busy = count(requests);
  // A system that expects its request at the start is not idle without it: it times out.
  const idle = readyMs === 0 ? undefined : count(0, busy.endMs);
  const { responses, options, endMs } = busy;
  const lastMs = responses[requests - 1]?.endMs ?? Infinity;
  const costsUntil = (untilMs: number): Record<Cost, number> => {
    const countOf = (times: readonly number[] = []) => times.filter((ms) => ms <= untilMs).length;
    const of = (name: Cost) => (countOf(busy[name]) - countOf(idle?.[name])) / requests;
    return { messages: of('messages'), fsyncs: of('fsyncs'), serverFsyncs: of('serverFsyncs') };
  };
  return {
    ...costsUntil(endMs),
    /** Without the work that timers defer beyond the last response. */
    prompt: costsUntil(lastMs + promptMs),
    /** The fsyncs after the last response. */
    lateFsyncs: busy.fsyncs.filter((ms) => ms > lastMs).length,
    idlePerSecond: (1000 * (idle?.messages.length ?? 0)) / (endMs - readyMs),
    /** Two supposed clients of which one sends to the other. */
    clientPair,
    hasFsyncs: busy.fsyncs.length > 0,
    isAnswered: responses.length === requests,
    successShare: responses.filter(({ isAborted }) => !isAborted).length / requests,
    /** On this network, the latency is the wait for timers. */
    timerWaitMs: responses.reduce((sum, { ms }) => sum + ms, 0) / requests,
    run: () => traced(testbed, options, responses[3]?.endMs ?? endMs),
  };
}
