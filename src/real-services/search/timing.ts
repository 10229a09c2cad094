/** The times of a search, as a trial run without disturbances suggests them. */
import { calibratedPace } from '../judge/outlook.ts';
import { slowGrowth } from '../judge/pace.ts';
import type { Timing } from './plan.ts';
import type { PlannedRun, Subject } from './runner.ts';

export const leastMs = { firstOperation: 100, long: 3000 };
const longestGapMs = 1000;

export function timingOf(
  { points, bursts, outlook, operatedAtMs }: PlannedRun,
  subject: Subject,
): Timing {
  const { operations, execution, testBed } = subject;
  const first = points.find((point) => point.kind === 'quiescent' && point.cause === 'operation');
  const firstOperationMs = Math.floor(first?.atMs ?? 0);
  const spanMs = operatedAtMs - firstOperationMs;
  const overlaps = operations.length > 1 && spanMs >= operations.length;
  // A deadline in the data counts as a timer, but no fault should last until a clean-up.
  const { settleWithinMs, timersUpToMs } = execution;
  const limitMs = Math.max(settleWithinMs, outlook.cleanUps.length > 0 ? 0 : timersUpToMs);
  const deadlinesMs = bursts.silencesMs
    .filter((ms) => ms <= (1 + slowGrowth) * limitMs)
    .map((ms) => Math.ceil(1.1 * Math.min(ms, limitMs)));
  const lengths = [...testBed.log.timers.lengths].filter((ms) => ms <= timersUpToMs);
  return {
    firstOperationMs,
    gapMs: overlaps ? Math.min(longestGapMs, Math.ceil(2 * spanMs)) : 1,
    pace: calibratedPace(outlook),
    longMs: lengths.reduce(
      (most, ms) => Math.max(most, Math.ceil(ms) + 1000),
      Math.max(leastMs.long, ...deadlinesMs),
    ),
  };
}
