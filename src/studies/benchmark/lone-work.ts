/** The messages and fsyncs of a request that meets no other. */
import type { Seed } from '../../simulator/kernel/random.ts';
import { declaredDelaysMs, highQuantileMs } from '../../simulator/topology/declared-timers.ts';
import { topologyOf } from '../../simulator/topology/topology.ts';
import { estimate } from '../../statistics/estimate.ts';
import { costs, countWork, type Work } from './count-work.ts';
import type { Figure } from './figure.ts';
import { deferralMsOf, readyMsOf, type Testbed } from './testbed.ts';

/** Work behind a timer of more timeouts than this is not awaited. */
export const maxDeferralTimeouts = 100;

/** A run with long gaps has many heartbeats, so this many requests show first whether the gaps matter. */
const probeRequests = 3;

export function measureWork(testbed: Testbed, runs: number) {
  const works = testbed.seeds
    .slice(0, runs)
    .map((seed) => loneWork(testbed, testbed.isOnce ? 1 : 40, seed));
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

/**
 * Requests in a row share the work that a timer defers, and requests far apart can each replace a heartbeat. Either count
 * can be too low, so each cost is the greater of the two.
 */
function loneWork(testbed: Testbed, requests: number, seed: Seed): Work {
  const inRow = countWork(testbed, requests, seed);
  // Without an idle run, a longer wait would count heartbeats.
  if (!inRow.isAnswered || readyMsOf(testbed) === 0) return inRow;
  const gapMs = quietGapMs(testbed);
  const few = Math.min(requests, probeRequests);
  const near = few === requests ? inRow : countWork(testbed, few, seed);
  const far = countWork(testbed, few, seed, gapMs);
  if (costs.every((name) => far[name] <= near[name])) return inRow;
  const apart = few === requests ? far : countWork(testbed, requests, seed, gapMs);
  if (!apart.isAnswered) return inRow;
  return {
    ...inRow,
    ...Object.fromEntries(costs.map((name) => [name, Math.max(inRow[name], apart[name])])),
    lateFsyncs: Math.max(inRow.lateFsyncs, apart.lateFsyncs),
    hasFsyncs: inRow.hasFsyncs || apart.hasFsyncs,
  };
}

/** Twice the longest timer, since one can start another. */
function quietGapMs(testbed: Testbed): number {
  const { instance, clockRate, deployment } = testbed;
  const armedMs = topologyOf(instance).timers.map(({ length }) => highQuantileMs(length));
  const lengthsMs = [...declaredDelaysMs(instance), ...armedMs]
    .map((ms) => ms / clockRate)
    .filter((ms) => ms <= maxDeferralTimeouts * deployment.timeoutMs);
  return Math.ceil(Math.max(deferralMsOf(testbed), 2 * Math.max(0, ...lengthsMs)));
}
