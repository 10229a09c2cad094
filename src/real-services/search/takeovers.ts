/**
 * A lease runs out only after a fault, so no undisturbed run shows how long a delay must be to
 * outlast it. If a fault at a message leads to late work, that message is therefore also held until
 * this work has taken over: its sender is slow instead of dead.
 */
import type { Bursts } from './bursts.ts';
import { keyOfWork } from './names.ts';
import { deviate, type Job, type Plan, type Point, type Step, type Timing } from './plan.ts';

/** Later work is more likely a nightly job than the end of a lease. */
export const longestLeaseMs = 3_600_000;

/** The run has one short fault. `known` is the work that would have come late without it. */
export function slowHolders(
  { plan, points, bursts }: { plan: Plan; points: readonly Point[]; bursts: Bursts },
  known: readonly string[],
  { longMs }: Timing,
): Job[] {
  const at = plan.deviations.at(-1)?.at ?? -1;
  const point = points[at];
  if (point?.kind !== 'message') return [];
  const untilMs = Math.floor(point.atMs) + longMs;
  const seen = new Set(known);
  if (isPeriodic(points, at, untilMs)) seen.delete(keyOfWork(points, at) ?? '');
  const firstOfBursts = new Map<number, string>();
  let burst = 0;
  for (const [index, { kind, atMs }] of points.entries()) {
    if (kind === 'quiescent') burst++;
    if (atMs <= untilMs) continue;
    // A jump may have doubled the time.
    const work = atMs <= untilMs + 2 * longestLeaseMs ? keyOfWork(points, index) : undefined;
    if (work === undefined || seen.has(work)) continue;
    seen.add(work);
    if (!bursts.isIdle[index] && !firstOfBursts.has(burst)) firstOfBursts.set(burst, work);
  }
  const undisturbed = { ...plan, deviations: plan.deviations.slice(0, -1) };
  return [...firstOfBursts.values()].map((outlasts) => ({
    stage: 'late message',
    plan: deviate(undisturbed, at, point, { kind: 'hold', untilMs, outlasts }),
    kind: outlasts,
    isPromising: true,
  }));
}

/** Whether the point is a write that next occurs after `untilMs`. That round takes over, although it needs no fault. */
function isPeriodic(points: readonly Point[], at: number, untilMs: number): boolean {
  const { isWrite, isCommit } = points[at] as Step;
  if (!isWrite || isCommit) return false;
  const work = keyOfWork(points, at);
  const next = points.find((_, index) => index > at && keyOfWork(points, index) === work);
  return next !== undefined && next.atMs > untilMs;
}

export const awaitsTakeover = ({ deviations }: Plan): boolean =>
  deviations.some((each) => each.kind === 'hold' && each.outlasts !== undefined);

/**
 * Whether nothing has taken over, so that the message was late without a bound. A takeover that
 * still needs a jump when its run is confirmed is due to a delayed heartbeat.
 */
export function isMoot(plan: Plan, points: readonly Point[], isConfirmation: boolean): boolean {
  if (!awaitsTakeover(plan)) return false;
  return !points.some(
    ({ isTakeover, followsJump }) => isTakeover && !(isConfirmation && followsJump),
  );
}
