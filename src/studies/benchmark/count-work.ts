/**
 * The messages and fsyncs of a request: those of a run with requests, minus those of the same run without. The network
 * is so fast that nothing is retransmitted, and that the requests replace hardly any heartbeat.
 */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import { withoutProperties } from '../../model/system/without-properties.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { RequestLog, type Response } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import { hostsOf, optionsOf, readyMsOf, type Testbed, traced } from './testbed.ts';

const stepMs = 0.01;

export type Work = ReturnType<typeof countWork>;

export function countWork(deployed: Testbed, requests: number, seed: Seed) {
  const testbed = { ...deployed, system: withoutProperties(deployed.system) };
  const readyMs = readyMsOf(testbed);
  const fast = { regions: [], p50Ms: stepMs, p99Ms: stepMs, fsyncMs: stepMs };
  const onFastNetwork = { ...testbed, deployment: { ...testbed.deployment, ...fast } };
  const hosts = new Map(hostsOf(testbed).flatMap((host, at) => host.map((node) => [node, at])));
  let clientPair: string | undefined;
  const count = (length: number, knownEndMs?: number) => {
    const arrivalsMs = Array.from(
      { length },
      (_, index) => readyMs + (30 * stepMs + (testbed.spacingMs ?? 0)) * index,
    );
    const options = optionsOf(onFastNetwork, seed, arrivalsMs);
    const patienceMs = (options.horizonMs ?? 0) - readyMs;
    const counts = { messages: 0, fsyncs: 0, clientFsyncs: 0 };
    const log = new RequestLog(readyMs);
    const responses: Response[] = [];
    let endMs = knownEndMs ?? readyMs + patienceMs;
    watch(
      testbed,
      { ...options, horizonMs: endMs + length * patienceMs },
      (effect, atMs) => {
        if (atMs < readyMs || atMs > endMs) return;
        const response = log.add(effect, atMs);
        if (response)
          endMs = atMs + (responses.push(response) < length ? patienceMs : testbed.detectionMs);
        if (effect.type === 'send') {
          const [from, to] = [
            nodeOfAddress(effect.envelope.from),
            nodeOfAddress(effect.envelope.to),
          ];
          if (hosts.get(from) !== hosts.get(to)) counts.messages++;
          else if (from !== to && testbed.clients.includes(from) && testbed.clients.includes(to))
            clientPair ??= `${from} and ${to}`;
        }
        if (effect.type !== 'durable') return;
        counts.fsyncs++;
        if (testbed.clients.includes(nodeOfAddress(effect.process))) counts.clientFsyncs++;
      },
      (atMs) => atMs > endMs,
    );
    return { ...counts, responses, endMs, options };
  };
  const busy = count(requests);
  // A system that expects its request at the start is not idle without it: it times out.
  const idle = readyMs === 0 ? undefined : count(0, busy.endMs);
  const perRequest = (name: 'messages' | 'fsyncs' | 'clientFsyncs'): number =>
    (busy[name] - (idle?.[name] ?? 0)) / requests;
  const { responses, options, endMs } = busy;
  return {
    messages: perRequest('messages'),
    fsyncs: perRequest('fsyncs'),
    serverFsyncs: perRequest('fsyncs') - perRequest('clientFsyncs'),
    idlePerSecond: (1000 * (idle?.messages ?? 0)) / (endMs - readyMs),
    /** Two supposed clients of which one sends to the other. */
    clientPair,
    hasFsyncs: busy.fsyncs > 0,
    isAnswered: responses.length === requests,
    successShare: responses.filter(({ isAborted }) => !isAborted).length / requests,
    /** On this network, the latency is the wait for timers. */
    timerWaitMs: responses.reduce((sum, { ms }) => sum + ms, 0) / requests,
    run: () => traced(deployed, options, responses[3]?.endMs ?? endMs),
  };
}
