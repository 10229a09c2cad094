/**
 * The plans with a long pause before one operation. Without them, all operations would be over before a killed program
 * is back, a lock has expired, or a poller has begun.
 */
import type { Action, Plan, Point, Timing } from './plan.ts';

/** The order, once for each operation that may come late. */
export const pausedPlans = (order: readonly number[], timing: Timing): Plan[] =>
  order.map((_, position) => ({
    order,
    gapMs: timing.gapMs,
    pause: { position, untilMs: timing.firstOperationMs + position * timing.gapMs + timing.longMs },
    deviations: [],
  }));

/** When the operation at a position of the order begins. */
export const startMsOf = ({ gapMs, pause }: Plan, position: number, firstOperationMs: number) =>
  pause === undefined || position < pause.position
    ? firstOperationMs + position * gapMs
    : pause.untilMs + (position - pause.position) * gapMs;

/** Whether the point has come since the operation before the pause. Those of earlier operations have their own pause. */
export function precedesPause({ pause, gapMs }: Plan, { atMs }: Point, timing: Timing): boolean {
  if (pause === undefined) return false;
  const sinceMs = pause.position && timing.firstOperationMs + (pause.position - 1) * gapMs;
  return atMs >= sinceMs && atMs < pause.untilMs;
}

/**
 * The holds that let the operation after the pause overtake a point. In a preemption it begins at once, which only the
 * work of timers needs. After a late message it begins at its time, when the timers have fired.
 */
export function overtakings(plan: Plan, { atMs }: Point, { firstOperationMs }: Timing) {
  const { position, untilMs } = plan.pause as NonNullable<Plan['pause']>;
  const overtakenAt = (startMs: number) => ({
    plan: { ...plan, pause: { position, untilMs: startMs } },
    hold: { kind: 'hold', untilMs: startMs + plan.gapMs } satisfies Action,
  });
  const isInPause = position === 0 || atMs >= firstOperationMs + position * plan.gapMs;
  return [
    ...(isInPause ? [{ stage: 'preemption', ...overtakenAt(Math.floor(atMs) + 1) } as const] : []),
    ...(position > 0 ? [{ stage: 'late message', ...overtakenAt(untilMs) } as const] : []),
  ];
}
