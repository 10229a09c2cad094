/** Tries each single fault at many moments, and keeps the worst of each moment. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import { quantile, quantileEstimate } from '../../statistics/order-statistics.ts';
import { declaredGroups, type Sites } from '../protocols/placement.ts';
import { type Moment, momentOf, type SingleFault, type Trial } from './fault-trial.ts';
import type { Shown } from './figure.ts';
import { ascending } from './steady-state.ts';
import { patienceMsOf, type Testbed, traced } from './testbed.ts';
import { runTrial } from './trial-pace.ts';

export function faultsOf(testbed: Testbed, kind: 'crash' | 'partition'): readonly SingleFault[] {
  const { instance, sites, clients } = testbed;
  const domains = declaredGroups(instance, 'faultDomains') ?? sites;
  const kinds: SingleFault['kind'][] = [kind === 'crash' ? 'crashed' : 'isolated'];
  if (kind === 'partition' && clients.length > 0 && sites.length > 1)
    kinds.push('cut off from the servers');
  const spared = sparingCaller(testbed, domains).filter((nodes) => !domains.includes(nodes));
  return kinds.flatMap((kind) => [...domains, ...spared].map((nodes) => ({ kind, nodes })));
}

/** Nobody waits if the caller of a single request is down. These are the groups of nodes that can fail while it is up. */
export function sparingCaller({ callers, coordinator }: Testbed, domains: Sites): Sites {
  const caller = nodeOfAddress(callers[0] ?? '');
  return domains
    .map((nodes) =>
      nodes.includes(caller) && coordinator ? nodes.filter((one) => one !== caller) : nodes,
    )
    .filter((nodes) => nodes.length > 0 && !nodes.includes(caller));
}

/** The fewest runs whose range is a 95 % interval of the median. */
export const minTrials = 6;
const screenedSeeds = 3;
/** A commit protocol may block or disagree only in a short part of its transaction. */
const singleRequestMoments = 30;

/** The window in which the round with the fault begins. A single request that must come at one time has none. */
function firstSpreadMs(testbed: Testbed): number {
  const { isOnce, spreadMs = 0, detectionMs, periodMs = 0, otherTimerMs = 0 } = testbed;
  if (isOnce) return spreadMs && Math.max(spreadMs, 2 * periodMs);
  return 2 * Math.max(3 * detectionMs, periodMs, Math.min(otherTimerMs, patienceMsOf(testbed)));
}

/** A period that counts ticks shows only in the waits. So the trials are repeated until they span twice the longest wait. */
export function runAtAllPhases(
  testbed: Testbed,
  faults: readonly SingleFault[],
  spreadMs = firstSpreadMs(testbed),
): ReturnType<typeof runTrials> {
  const trials = runTrials(testbed, faults, momentsOf(testbed, spreadMs));
  const waitsMs = [
    ...trials.worst.map(({ waitMs }) => waitMs),
    ...trials.atLeader.map(({ failoverMs = 0 }) => failoverMs),
  ];
  const longestMs = Math.max(0, ...waitsMs.filter(Number.isFinite));
  if (spreadMs === 0 || spreadMs >= 2 * longestMs) return trials;
  return runAtAllPhases(testbed, faults, 2.5 * longestMs);
}

/**
 * The worst fault of each seed. The first seeds try all faults. Later ones try those that have been the worst, and all
 * again if these do much less harm than before, as when another node leads.
 */
function runTrials(testbed: Testbed, faults: readonly SingleFault[], moments: readonly Moment[]) {
  const leaderFault = faults.find(({ nodes }) => nodes.some((node) => node === testbed.leader));
  const suspects = new Set(leaderFault && [leaderFault]);
  const [worst, atLeader]: [Trial[], Trial[]] = [[], []];
  const { isOnce } = testbed;
  const latencyMs = Math.max(testbed.spacingMs ?? 0, ...moments.map((moment) => moment.latencyMs));
  for (const moment of moments.map((moment) => ({ ...moment, latencyMs }))) {
    const trials = [...suspects].map((fault) => runTrial(testbed, fault, moment));
    const longestMs = (): number => Math.max(0, ...trials.map(({ waitMs }) => waitMs));
    const earlierMs = worst.map(({ waitMs }) => waitMs).sort(ascending);
    if (isOnce || worst.length < screenedSeeds || longestMs() < quantile(earlierMs, 0.5) / 2)
      for (const fault of faults)
        if (!suspects.has(fault) && longestMs() < Infinity)
          trials.push(runTrial(testbed, fault, moment));
    const longest = trials.reduce((a, b) => (b.waitMs > a.waitMs ? b : a));
    suspects.add(longest.fault);
    worst.push(longest);
    atLeader.push(...trials.filter(({ fault }) => fault === leaderFault));
    // Runs without an end are the longest, and more of them would add no figure.
    const endless = worst.filter(({ waitMs }) => waitMs === Infinity);
    if (endless.length >= minTrials && !isOnce) break;
  }
  return { worst, atLeader };
}

export function momentsOf(testbed: Testbed, spreadMs = firstSpreadMs(testbed)): readonly Moment[] {
  const { seeds, isOnce } = testbed;
  return Array.from(
    { length: isOnce ? singleRequestMoments : seeds.length },
    (_, index) => momentOf(testbed, seeds[index] ?? `${seeds[0]}/${index}`, index, spreadMs) ?? [],
  ).flat();
}

export const isEndless = ({ waitMs }: Trial): boolean => waitMs === Infinity;

export const runOf = (testbed: Testbed, { options, endMs }: Trial) =>
  traced(testbed, options, endMs + 1);

/** A median would hide the runs without an end, so one of them replaces it. */
export function medianOf(
  testbed: Testbed,
  trials: readonly Trial[],
  msOf: (trial: Trial) => number,
  never: string,
): Shown {
  const median = quantileEstimate(trials.map(msOf).sort(ascending), 0.5, 0.95);
  const endless = trials.filter((trial) => msOf(trial) === Infinity);
  const trial = endless[0] ?? (trials.find((one) => msOf(one) === median.value) as Trial);
  const note = `${trial.fault.nodes.join(' + ')} ${trial.fault.kind}${trial.moment.crash ? ' after a send' : ''}`;
  const run = runOf(testbed, trial);
  if (endless.length === 0) return { ...median, note, run };
  const cause = trial.cause === undefined ? '' : `: ${trial.cause}`;
  return {
    reason: never,
    note: `in ${endless.length} of ${trials.length} runs; ${note}${cause}`,
    run,
  };
}

export const noResponse = 'requests get no response even without the fault';

export const areTooFew = ({ seeds }: Testbed, worst: readonly Trial[]): boolean =>
  worst.length < Math.min(minTrials, seeds.length);
