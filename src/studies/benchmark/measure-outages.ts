/** The worst single crash or partition of a testbed: the failover, and the outage that a client sees. */
import { quantile } from '../../statistics/order-statistics.ts';
import { formatMs } from '../protocols/protocol-cells.ts';
import { momentOf, type SingleFault, type Trial } from './fault-trial.ts';
import { hasValue, type Shown } from './figure.ts';
import { ascending } from './steady-state.ts';
import { gapMsOf, patienceMsOf, type Testbed } from './testbed.ts';
import { type Settling, timeToSettle } from './time-to-settle.ts';
import { runCloseTrial, runTrial } from './trial-pace.ts';
import {
  areTooFew,
  faultsOf,
  isEndless,
  medianOf,
  minTrials,
  noResponse,
  runAtAllPhases,
} from './worst-faults.ts';

export interface Outages extends Settling {
  readonly failover: Shown;
  readonly outage: Shown;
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

export function noOutages(reason: string): Outages {
  return { failover: { reason }, outage: { reason }, settled: { reason }, waits: [] };
}

/** If clients have keys of their own, the outage is that of the one which waits longest. */
export function measureOutages(testbed: Testbed, kind: 'crash' | 'partition'): Outages {
  if (testbed.isOnce)
    return { ...noOutages('one request per run'), ...timeToSettle(testbed, kind) };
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

function outagesOf(given: Testbed, kind: 'crash' | 'partition'): Outages {
  const { system, leader } = given;
  const faults = faultsOf(given, kind);
  const { testbed, suspect } = probeLongTrials(given, faults);
  const { worst, atLeader } = runAtAllPhases(testbed, faults);
  if (areTooFew(testbed, worst)) return noOutages(noResponse);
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
  const wait = medianOf(testbed, worst, ({ waitMs }) => waitMs, `no service ${within}`);
  const median = worst.find(({ waitMs }) => waitMs === (hasValue(wait) ? wait.value : Infinity));
  const fatal = worst.find(isEndless)?.fault.nodes;
  if (stallsAnyway(testbed, median))
    return { ...noOutages('stalls without any fault too'), failover: failover() };
  const recurring = worst.filter(({ isIntermittent }) => isIntermittent);
  // One run can meet a stray timeout, but the long trials are the only ones that reach a small shard.
  const intermittent = suspect ?? (2 * recurring.length >= worst.length ? recurring[0] : undefined);
  const outage = withStalls(wait, worst);
  const sparseMs = quantile(worst.map((one) => one.sparseMs ?? one.waitMs).sort(ascending), 0.5);
  const isPaced = 1.5 * sparseMs < quantile(worst.map(({ waitMs }) => waitMs).sort(ascending), 0.5);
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

/**
 * One long trial of each fault. A lease that counts ticks outlasts every timer, so if one shows a later and longer wait, all
 * trials are long. `suspect` is a trial in which requests fail between successes.
 */
function probeLongTrials(
  testbed: Testbed,
  faults: readonly SingleFault[],
): { readonly testbed: Testbed; readonly suspect?: Trial | undefined } {
  const moment = momentOf(testbed, testbed.seeds[0] ?? 1, 0, 0);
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
