/** The messages and fsyncs of a request that meets no other. */
import type { Seed } from '../../simulator/kernel/random.ts';
import { declaredDelaysMs, highQuantileMs } from '../../simulator/topology/declared-timers.ts';
import { topologyOf } from '../../simulator/topology/topology.ts';
import { estimate } from '../../statistics/estimate.ts';
import { leastOf } from './budget.ts';
import { type Cost, costs, countWork, type Work } from './count-work.ts';
import type { Figure } from './figure.ts';
import { callerGroupsOf } from './own-keys.ts';
import { lapOf, type Testbed } from './testbed.ts';

/** In timeouts: how long deferred work is awaited at least, and the longest timer that extends this wait. */
export const deferral = { leastWait: 10, longestTimer: 100 };

/** A run with long gaps has many heartbeats, so two requests show first whether the gaps matter. */
const requestCounts = { inRow: 40, probe: 2, apart: 10, hashedApart: 300 };

export function measureWork(testbed: Testbed, runs: number) {
  const { seeds, ownKeys } = testbed;
  const groups = ownKeys ? callerGroupsOf(testbed) : [];
  const works =
    groups.length > 1
      ? groups.flatMap((callers, at) =>
          loneWorks(
            withoutOverlap({ ...testbed, callers }),
            [seeds[at % seeds.length] ?? 1],
            groups.length,
          ),
        )
      : loneWorks(testbed, seeds.slice(0, runs));
  const work = works[0] as (typeof works)[number];
  const figure = (name: 'messages' | 'fsyncs'): Figure => {
    const result = estimate(works.map((one) => one[name]));
    if (result === undefined || works.some(({ isAnswered }) => !isAnswered))
      return { reason: 'some requests get no response' };
    const { mean, low, high } = result;
    if (mean > 0) return { value: mean, low: Math.max(0, low ?? mean), high: high ?? mean };
    if (work.endless.includes(name)) return { reason: 'deferred without end' };
    const isSilent = name === 'fsyncs' && !work.hasFsyncs;
    return { reason: isSilent ? 'no durable write' : 'no more than when idle' };
  };
  return { messages: figure('messages'), fsyncs: figure('fsyncs'), work };
}

/** Only a single caller waits for each response by itself. Requests that overlap could share a batch. */
function withoutOverlap(testbed: Testbed): Testbed {
  if (testbed.callers.length < 2 || testbed.spacingMs !== undefined) return testbed;
  const { waitsMs } = countWork(testbed, 2 * lapOf(testbed), testbed.seeds[0] ?? 1);
  return { ...testbed, spacingMs: 2 * Math.max(0, ...waitsMs.filter(Number.isFinite)) };
}

/**
 * Requests in a row share the work that a timer defers, and requests far apart can each replace a heartbeat. Either count
 * can be too low, so a cost that the gaps raise is the greater of the two. The requests that keys need are shared among `groups` of callers.
 */
function loneWorks(testbed: Testbed, seeds: readonly Seed[], groups = 1): readonly Work[] {
  if (testbed.isOnce) return seeds.map((seed) => firstWork(testbed, seed));
  const [gapMs, [first = 1]] = [quietGapMs(testbed), seeds];
  const cycleLength = testbed.cycle?.length ?? 1;
  const inCycles = (requests: number): number => cycleLength * Math.ceil(requests / cycleLength);
  const near = countWork(testbed, inCycles(requestCounts.probe), first);
  const far = countWork(testbed, inCycles(requestCounts.probe), first, gapMs);
  const raised = costs.filter((name) => far[name] > near.prompt[name]);
  const [rowLength, apartLength] = leastOf(testbed)
    ? [leastOf(testbed) / groups, requestCounts.hashedApart / groups]
    : [requestCounts.inRow, requestCounts.apart];
  // Longer gaps get fewer requests, so that the run has no more heartbeats.
  const leastGapMs = deferral.leastWait * testbed.deployment.timeoutMs;
  const count = Math.max(requestCounts.probe, Math.floor((apartLength * leastGapMs) / gapMs));
  return seeds.map((seed) => {
    const inRow = countWork(testbed, inCycles(rowLength), seed);
    const apartOf = (requests: number): Work => countWork(testbed, inCycles(requests), seed, gapMs);
    /** A rate limiter refuses or delays only requests in a row, and their retries are no cost of a lone one. */
    const firstLimited = ({ waitsMs }: Work): number =>
      inRow.waitsMs.findIndex((ms) => ms > 2 * Math.max(...waitsMs));
    const few = raised.length > 0 || firstLimited(far) >= 0 ? apartOf(count) : far;
    if (firstLimited(few) < 0) return greater(inRow, few, raised);
    const apart = apartOf(requestCounts.inRow);
    if (firstLimited(apart) < 0) return greater(inRow, apart, raised);
    const { waitsMs, timerWaitMs } = inRow;
    const unlimited = cycleLength * Math.floor(firstLimited(apart) / cycleLength);
    if (unlimited === 0) return { ...apart, waitsMs, timerWaitMs };
    // The requests before the limit show how many heartbeats each replaces.
    const [close, spaced] = [countWork(testbed, unlimited, seed).prompt, apartOf(unlimited)];
    const whole = costs.map((name) => [
      name,
      apart[name] + Math.max(0, close[name] - spaced[name]),
    ]);
    return { ...apart, ...Object.fromEntries(whole), waitsMs, timerWaitMs };
  });
}

/** The work of the only request of a run. The second gap shows which work never ends. */
export function firstWork(testbed: Testbed, seed: Seed): Work {
  const brief = countWork(testbed, 1, seed);
  const whole = countWork(testbed, 1, seed, 2 * quietGapMs(testbed));
  return greater({ ...brief, ...brief.prompt }, whole, costs);
}

const greater = (near: Work, far: Work, names: readonly Cost[]): Work =>
  far.isAnswered
    ? {
        ...near,
        ...Object.fromEntries(names.map((name) => [name, Math.max(near[name], far[name])])),
        endless: far.endless,
        lateFsyncs: far.lateFsyncs,
        idlePerSecond: far.idlePerSecond,
        hasFsyncs: near.hasFsyncs || far.hasFsyncs,
      }
    : near;

/** Twice the longest timer, since one can start another. A count of ticks can take longer, so there is a minimum. */
export function quietGapMs({ instance, clockRate, deployment: { timeoutMs } }: Testbed): number {
  const armedMs = topologyOf(instance).timers.map(({ length }) => highQuantileMs(length));
  const lengthsMs = [...declaredDelaysMs(instance), ...armedMs]
    .map((ms) => ms / clockRate)
    .filter((ms) => ms <= deferral.longestTimer * timeoutMs);
  return Math.ceil(Math.max(deferral.leastWait * timeoutMs, 2 * Math.max(0, ...lengthsMs)));
}
