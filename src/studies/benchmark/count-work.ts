/**
 * The messages and fsyncs of a request: those of a run with requests, minus those of the same run without. The network
 * is so fast that nothing is retransmitted, and that the requests replace hardly any heartbeat.
 */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { estimate } from '../../statistics/estimate.ts';
import { RequestLog, type Response } from '../protocols/sample-requests.ts';
import { seedsOf } from '../run-until.ts';
import type { Figure } from './figure.ts';
import { watchJudged } from './judge.ts';
import { hostsOf, leaderWith, optionsOf, readyMsOf, type Testbed, traced } from './testbed.ts';

const stepMs = 0.01;

export type Work = ReturnType<typeof countWork>;

export function measureWork(testbed: Testbed, runs: number) {
  const works = testbed.seeds
    .slice(0, runs)
    .map((seed) => countWork(testbed, testbed.isOnce ? 1 : 40, seed));
  const work = works[0] as (typeof works)[number];
  const figure = (name: 'messages' | 'fsyncs'): Figure => {
    const result = estimate(works.map((one) => one[name]));
    if (result === undefined || works.some(({ isAnswered }) => !isAnswered))
      return { reason: 'some requests get no response' };
    const { mean, low, high } = result;
    if (mean > 0) return { value: mean, low: Math.max(0, low ?? mean), high: high ?? mean };
    const isSilent = name === 'fsyncs' && !work.hasFsyncs;
    return { reason: isSilent ? 'no durable write' : 'no more than when idle' };
  };
  return { messages: figure('messages'), fsyncs: figure('fsyncs'), work };
}

export function countWork(testbed: Testbed, requests: number, firstSeed: Seed) {
  const readyMs = readyMsOf(testbed);
  const fast = { regions: [], p50Ms: stepMs, p99Ms: stepMs, fsyncMs: stepMs };
  const onFastNetwork = { ...testbed, deployment: { ...testbed.deployment, ...fast } };
  // This network may elect a leader that is not beside the clients, which would add their messages.
  const seed =
    [firstSeed, ...seedsOf(firstSeed, 10 * testbed.sites.length)].find(
      (one) => testbed.leader === undefined || leaderWith(onFastNetwork, one) === testbed.leader,
    ) ?? firstSeed;
  const hosts = new Map(hostsOf(testbed).flatMap((host, at) => host.map((node) => [node, at])));
  let clientPair: string | undefined;
  const count = (length: number, knownEndMs?: number) => {
    const arrivalsMs = Array.from(
      { length },
      (_, index) => readyMs + (30 * stepMs + (testbed.spacingMs ?? 0)) * index,
    );
    const options = optionsOf(onFastNetwork, seed, arrivalsMs);
    const patienceMs = (options.horizonMs ?? 0) - readyMs;
    const counts = { messages: 0, fsyncs: 0, clientFsyncs: 0, lateFsyncs: 0 };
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
        if (atMs > (responses[length - 1]?.endMs ?? Infinity)) counts.lateFsyncs++;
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
    /** The fsyncs after the last response. */
    lateFsyncs: busy.lateFsyncs,
    idlePerSecond: (1000 * (idle?.messages ?? 0)) / (endMs - readyMs),
    /** Two supposed clients of which one sends to the other. */
    clientPair,
    hasFsyncs: busy.fsyncs > 0,
    isAnswered: responses.length === requests,
    successShare: responses.filter(({ isAborted }) => !isAborted).length / requests,
    /** On this network, the latency is the wait for timers. */
    timerWaitMs: responses.reduce((sum, { ms }) => sum + ms, 0) / requests,
    run: () => traced(testbed, options, responses[3]?.endMs ?? endMs),
  };
}
