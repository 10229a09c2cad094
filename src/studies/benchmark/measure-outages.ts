/** The worst single crash or partition of a testbed: the failover, and the outage that a client sees. */

import { nodeOfAddress } from '../../model/machine/effects.ts';
import { quantile, quantileEstimate } from '../../statistics/order-statistics.ts';
import { declaredGroups, type Sites } from '../protocols/placement.ts';
import { formatMs } from '../protocols/protocol-cells.ts';
import { type Moment, momentOf, type SingleFault, type Trial } from './fault-trial.ts';
import { hasValue, type Shown, violatedIn } from './figure.ts';
import { doesMajorityDecide } from './majority.ts';
import { trialsAfterSends } from './send-points.ts';
import { dependsOnTime } from './single-request.ts';
import { ascending, clearLead } from './steady-state.ts';
import { gapMsOf, patienceMsOf, type Testbed, traced } from './testbed.ts';
import { runCloseTrial, runTrial } from './trial-pace.ts';

export interface Outages {
  readonly failover: Shown;
  readonly outage: Shown;
  /** For a system with one request: the time until it is settled. */
  readonly settled: Shown;
  /** The longest such time. */
  readonly longestMs?: number | undefined;
  /** Whether that time comes from one phase of a periodic timer. */
  readonly isOnePhase?: boolean;
  /** The median outage with fewer requests, if it is clearly shorter. */
  readonly sparseMs?: number;
  /** The nodes of a fault after which some run, or the wait of some requests, has no end. */
  readonly fatal?: readonly string[] | undefined;
  /** Whether requests fail between successes, so that the longest wait is only a part of the outage. */
  readonly isIntermittent?: boolean;
  /** The stalls of each run. */
  readonly waits: readonly Trial['stalls'][];
}

export const sparseText = (ms: number): string => `${formatMs(ms)} with fewer requests`;
export const longestText = (ms: number): string => `up to ${formatMs(ms)}`;

export function noOutages(reason: string): Outages {
  return { failover: { reason }, outage: { reason }, settled: { reason }, waits: [] };
}

/** If clients have keys of their own, the outage is that of the one which waits longest. */
export function measureOutages(testbed: Testbed, kind: 'crash' | 'partition'): Outages {
  const extremes = testbed.callers.filter((one) => testbed.ownKeys?.extremes.includes(one));
  if (extremes.length === 0) return outagesOf(testbed, kind);
  const waitMsOf = ({ outage }: Outages): number => (hasValue(outage) ? outage.value : Infinity);
  const all = extremes.map((caller) => outagesOf({ ...testbed, callers: [caller] }, kind));
  const worst = all.reduce((a, b) => (waitMsOf(b) > waitMsOf(a) ? b : a));
  const intermittent = all.find(({ isIntermittent }) => isIntermittent);
  return intermittent && hasValue(worst.outage)
    ? { ...worst, isIntermittent: true, fatal: intermittent.fatal }
    : worst;
}

const isEndless = ({ waitMs }: Trial): boolean => waitMs === Infinity;

/** Why the faults of a single request cannot be judged by `settled`. */
export function whyNeverSettled({ judge: _, fired: __, ...testbed }: Testbed): string | undefined {
  if (!testbed.isOnce) return undefined;
  if (testbed.system.settled === undefined)
    return 'one request per run, and it declares no function settled';
  const moment = momentOf(testbed, testbed.seeds[0] ?? 1, 0, 0);
  return moment && isEndless(runTrial(testbed, { kind: 'crashed', nodes: [] }, moment))
    ? `not settled within ${formatMs(patienceMsOf(testbed))} even without a fault`
    : undefined;
}

function outagesOf(given: Testbed, kind: 'crash' | 'partition'): Outages {
  const { system, isOnce, leader } = given;
  const obstacle = whyNeverSettled(given);
  if (obstacle) return noOutages(obstacle);
  const faults = faultsOf(given, kind);
  const { testbed, suspect } = probeLongTrials(given, faults);
  const { worst, atLeader } = runAtAllPhases(testbed, faults);
  if (worst.length < Math.min(minTrials, testbed.seeds.length))
    return noOutages('requests get no response even without the fault');
  // These trials are no sample of the time, so they replace the median only if one blocks.
  const rare: Trial[] = [];
  if (isOnce && !worst.some(isEndless))
    for (const trial of trialsAfterSends(testbed, faults, (worst[0] as Trial).moment)) {
      rare.push(trial);
      if (isEndless(trial)) break;
    }
  worst.push(...rare.filter(isEndless));
  const within = `within ${formatMs(patienceMsOf(testbed))}`;
  const failover = (): Shown => {
    if (system.primaries === undefined) return { reason: 'declares no leader' };
    if (leader === undefined) return { reason: 'has no single leader' };
    if (atLeader.length === 0) return { reason: 'its leader is in no fault domain' };
    const deposed = atLeader.filter(({ failoverMs }) => failoverMs !== undefined);
    if (deposed.length < Math.min(minTrials, atLeader.length))
      return { reason: 'its leader changes without a fault' };
    return medianOf(
      testbed,
      deposed,
      ({ failoverMs = Infinity }) => failoverMs,
      `no new leader ${within}`,
    );
  };
  const hasMajority =
    isOnce &&
    kind === 'partition' &&
    worst.some(isEndless) &&
    doesMajorityDecide(testbed, faults, worst, minTrials);
  const blocks = hasMajority
    ? 'majority decides, the isolated site blocks'
    : `blocks for ${formatMs(patienceMsOf(testbed))} or more`;
  const wait = medianOf(
    testbed,
    worst,
    ({ waitMs }) => waitMs,
    isOnce ? blocks : `no service ${within}`,
  );
  const median = worst.find(({ waitMs }) => waitMs === (hasValue(wait) ? wait.value : Infinity));
  const fatal = worst.find(({ waitMs }) => waitMs === Infinity)?.fault.nodes;
  if (!isOnce) {
    if (stallsAnyway(testbed, median))
      return { ...noOutages('stalls without any fault too'), failover: failover() };
    const recurring = worst.filter(({ isIntermittent }) => isIntermittent);
    // One run can meet a stray timeout, but the long trials are the only ones that reach a small shard.
    const intermittent =
      suspect ?? (2 * recurring.length >= worst.length ? recurring[0] : undefined);
    const outage = withStalls(wait, worst);
    const sparseMs = quantile(worst.map((one) => one.sparseMs ?? one.waitMs).sort(ascending), 0.5);
    const isPaced =
      1.5 * sparseMs < quantile(worst.map(({ waitMs }) => waitMs).sort(ascending), 0.5);
    return {
      failover: failover(),
      outage: isPaced ? { ...outage, note: `${outage.note}; ${sparseText(sparseMs)}` } : outage,
      ...(isPaced && { sparseMs }),
      settled: { reason: 'see the outage' },
      fatal: fatal ?? intermittent?.fault.nodes,
      ...(intermittent && hasValue(wait) && { isIntermittent: true }),
      waits: worst.map(({ stalls }) => stalls),
    };
  }
  // Nodes that disagree are settled too.
  const unsafe = [...new Set([...worst, ...atLeader, ...rare])]
    .map((trial) => runOf(testbed, trial))
    .find(violatedIn);
  const longestMs = hasValue(wait)
    ? Math.max(...[...worst, ...rare].map(({ waitMs }) => waitMs))
    : undefined;
  const settled = {
    ...wait,
    ...(longestMs && { note: `${wait.note}; ${longestText(longestMs)}` }),
    ...(unsafe && { run: unsafe }),
  };
  const isOnePhase = hasValue(wait) && median !== undefined && settlesAtOnePhase(testbed, median);
  return { ...noOutages('one request per run'), settled, longestMs, isOnePhase, fatal };
}

/** Whether half of a wait comes without the fault too, as from a quota that even the usual pace of a trial exceeds. */
function stallsAnyway(
  { judge: _, fired: __, ...testbed }: Testbed,
  trial: Trial | undefined,
): boolean {
  const lastMs = trial?.stalls.at(-1)?.[0];
  if (trial === undefined || lastMs === undefined) return false;
  const graceMs = Math.max(
    testbed.graceMs ?? 2.5 * testbed.detectionMs,
    lastMs + testbed.detectionMs,
  );
  const control = runTrial({ ...testbed, graceMs }, { kind: 'crashed', nodes: [] }, trial.moment);
  return control.stalls.length > 0 && control.waitMs >= trial.waitMs / 2;
}

/** A request one period later waits one period less for a deadline, but equally long for a periodic timer. */
function settlesAtOnePhase(testbed: Testbed, { fault, moment, waitMs }: Trial): boolean {
  const { spreadMs, periodMs = 0 } = testbed;
  if (spreadMs || waitMs + periodMs <= clearLead * waitMs) return false;
  const waitMsAfter = (laterMs: number): number => {
    const [requestMs, faultMs] = [moment.requestMs + laterMs, moment.faultMs + laterMs];
    return runTrial(testbed, fault, { ...moment, requestMs, faultMs }).waitMs;
  };
  const isDeadline =
    waitMs > 1.5 * periodMs && Math.abs(waitMs - periodMs - waitMsAfter(periodMs)) < periodMs / 2;
  return !isDeadline && dependsOnTime(waitMsAfter);
}

/** Adds what the longest wait of the median run does not show: that it is an ordinary one, one of several, or longer only because nobody asked. */
function withStalls(given: Shown, trials: readonly Trial[]): Shown {
  if (!hasValue(given)) return given;
  const { stalls, unaskedMs } = trials.find(({ waitMs }) => waitMs === given.value) as Trial;
  const outage = { ...given, low: Math.max(0, given.low - unaskedMs) };
  if (stalls.length === 1 || unaskedMs > 0) return outage;
  const totalMs = stalls.reduce((sum, [from, until]) => sum + (until ?? from) - from, 0);
  const remark =
    stalls.length === 0 ? 'no stall' : `${stalls.length} stalls, ${formatMs(totalMs)} in all`;
  return { ...outage, note: `${outage.note}; ${remark}` };
}

function faultsOf(testbed: Testbed, kind: 'crash' | 'partition'): readonly SingleFault[] {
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

/**
 * One long trial of each fault. A lease that counts ticks outlasts every timer, so if one shows a later and longer wait, all
 * trials are long. `suspect` is a trial in which requests fail between successes.
 */
function probeLongTrials(
  testbed: Testbed,
  faults: readonly SingleFault[],
): { readonly testbed: Testbed; readonly suspect?: Trial | undefined } {
  const moment = testbed.isOnce ? undefined : momentOf(testbed, testbed.seeds[0] ?? 1, 0, 0);
  if (moment === undefined) return { testbed };
  const { judge: _, fired: __, ...probe } = testbed;
  const graceMs = patienceMsOf(testbed);
  const longTrial = (fault: SingleFault) => runTrial({ ...probe, graceMs }, fault, moment);
  // A bounded model also stops without any fault, and more requests meet more jitter.
  const usualMs = Math.max(longTrial({ kind: 'crashed', nodes: [] }).waitMs, gapMsOf(testbed));
  const trials = faults.map(longTrial);
  const stopsLate = trials.some(
    ({ fault, waitMs }) => waitMs > 2 * Math.max(usualMs, runTrial(probe, fault, moment).waitMs),
  );
  const suspect =
    trials.find(({ isIntermittent }) => isIntermittent) ??
    (trials.some(({ hasAbort }) => hasAbort) ? faults : [])
      .map((fault) => runCloseTrial(probe, fault, moment))
      .find(({ isIntermittent }) => isIntermittent);
  return {
    testbed: stopsLate ? { ...testbed, graceMs } : testbed,
    suspect,
  };
}

/** The fewest runs whose range is a 95 % interval of the median. */
const minTrials = 6;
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
function runAtAllPhases(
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

const runOf = (testbed: Testbed, { options, endMs }: Trial) => traced(testbed, options, endMs + 1);

/** A median would hide the runs without an end, so one of them replaces it. */
function medianOf(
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
