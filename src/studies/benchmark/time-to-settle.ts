/** For a system with one request: the time from the worst crash or partition until it is settled. */
import { formatMs } from '../protocols/protocol-cells.ts';
import { momentOf, type Trial } from './fault-trial.ts';
import { hasValue, type Shown, violatedIn } from './figure.ts';
import { doesMajorityDecide } from './majority.ts';
import { trialsAfterSends } from './send-points.ts';
import { dependsOnTime } from './single-request.ts';
import { clearLead } from './steady-state.ts';
import { patienceMsOf, type Testbed } from './testbed.ts';
import { runTrial } from './trial-pace.ts';
import {
  areTooFew,
  faultsOf,
  isEndless,
  medianOf,
  minTrials,
  noResponse,
  runAtAllPhases,
  runOf,
} from './worst-faults.ts';

export interface Settling {
  /** For a system with one request: the time until it is settled. */
  readonly settled: Shown;
  /** The longest such time. */
  readonly longestMs?: number | undefined;
  /** Whether that time comes from one phase of a periodic timer. */
  readonly isOnePhase?: boolean;
}

export const longestText = (ms: number): string => `up to ${formatMs(ms)}`;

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

/** `fatal` has the nodes of a fault after which the system never settles. */
export function timeToSettle(
  given: Testbed,
  kind: 'crash' | 'partition',
): Settling & { readonly fatal?: readonly string[] | undefined } {
  const reason = whyNeverSettled(given);
  if (reason) return { settled: { reason } };
  let isViolated = false;
  const testbed: Testbed = {
    ...given,
    judge(verdicts, rerun) {
      isViolated ||= verdicts.some(({ verdict }) => verdict === 'violated');
      given.judge?.(verdicts, rerun);
    },
  };
  const faults = faultsOf(testbed, kind);
  const { worst, atLeader } = runAtAllPhases(testbed, faults);
  if (areTooFew(testbed, worst)) return { settled: { reason: noResponse } };
  // These trials are no sample of the time, so they replace the median only if one blocks.
  const rare: Trial[] = [];
  if (!worst.some(isEndless))
    for (const trial of trialsAfterSends(testbed, faults, (worst[0] as Trial).moment)) {
      rare.push(trial);
      if (isEndless(trial)) break;
    }
  worst.push(...rare.filter(isEndless));
  const fatal = worst.find(isEndless)?.fault.nodes;
  const blocks =
    fatal && kind === 'partition' && doesMajorityDecide(testbed, faults, worst, minTrials)
      ? 'majority decides, the isolated site blocks'
      : `blocks for ${formatMs(patienceMsOf(testbed))} or more`;
  const wait = medianOf(testbed, worst, ({ waitMs }) => waitMs, blocks);
  // Nodes that disagree are settled too.
  const unsafe = new Set(isViolated ? [...worst, ...atLeader, ...rare] : [])
    .values()
    .map((trial) => runOf(testbed, trial))
    .find(violatedIn);
  const settled = { ...wait, ...(unsafe && { run: unsafe }) };
  if (!hasValue(wait)) return { settled, fatal };
  const longestMs = Math.max(...[...worst, ...rare].map(({ waitMs }) => waitMs));
  const median = worst.find(({ waitMs }) => waitMs === wait.value);
  return {
    settled: { ...settled, note: `${wait.note}; ${longestText(longestMs)}` },
    longestMs,
    isOnePhase: median !== undefined && settlesAtOnePhase(testbed, median),
  };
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
