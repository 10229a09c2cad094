/**
 * A lease runs out only after a fault, so no undisturbed run shows how long a delay must be to
 * outlast it. If a fault at a message leads to late work, that message is therefore also held until
 * this work has taken over: its sender is slow instead of dead.
 */
import type { Bursts } from './bursts.ts';
import { commitsNothing } from './coverage.ts';
import { keysOfWork, mayWrite } from './names.ts';
import { deviate, type Job, type Plan, type Point, type Rules, type Step } from './plan.ts';

/** Later work is more likely a nightly job than the end of a lease. */
export const longestLeaseMs = 3_600_000;

/** The run has one short fault. `known` is the work that would have come late without it. */
export function slowHolders(
  { plan, points, bursts }: { plan: Plan; points: readonly Point[]; bursts: Bursts },
  known: readonly string[],
  { timing: { longMs }, allSchedules }: Rules,
): Job[] {
  const at = plan.deviations.at(-1)?.at ?? -1;
  const point = points[at];
  if (point?.kind !== 'message') return [];
  const untilMs = Math.floor(point.atMs) + longMs;
  const seen = new Set(known);
  for (const work of periodicWork(points, at, untilMs)) seen.delete(work);
  const firstOfBursts = new Map<number, { readonly work: string; readonly rank: number }>();
  let burst = 0;
  for (const [index, { kind, atMs }] of points.entries()) {
    if (kind === 'quiescent') burst++;
    // A jump may have doubled the time.
    if (atMs <= untilMs || atMs > untilMs + 2 * longestLeaseMs) continue;
    for (const [rank, work] of keysOfWork(points, index).entries()) {
      if (seen.has(work)) continue;
      seen.add(work);
      // New code is the better sign, since a new key may be a random one.
      if (!bursts.isIdle[index] && rank < (firstOfBursts.get(burst)?.rank ?? Infinity))
        firstOfBursts.set(burst, { work, rank });
    }
  }
  const undisturbed = { ...plan, deviations: plan.deviations.slice(0, -1) };
  // The fault stands for those at the statements before it, which were left out.
  const held = [at];
  for (let last = at; !allSchedules && commitsNothing(points, last - 1); last -= 2)
    held.push(last - 1);
  return [...firstOfBursts.values()].flatMap(({ work: outlasts }) =>
    held.map((index) => ({
      stage: 'late message',
      plan: deviate(undisturbed, index, points[index] as Point, {
        kind: 'hold',
        untilMs,
        outlasts,
      }),
      kind: outlasts,
      isPromising: true,
    })),
  );
}

/** The keys of a write that next occurs after `untilMs`. That round takes over, although it needs no fault. */
function periodicWork(points: readonly Point[], at: number, untilMs: number): string[] {
  const request = commitsNothing(points, at - 1) ? at - 1 : at;
  if ((points[request] as Step).isCommit) return [];
  return keysOfWork(points, request).filter((work) => {
    const next = points.findIndex(
      (_, index) => index > at && keysOfWork(points, index).includes(work),
    );
    return mayWrite(points, next) && (points[next] as Point).atMs > untilMs;
  });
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
