/** The search tries long delays and outages early, since they find the most. A shorter one often fails too, and is likelier. */
import { type Deviation, lastStartMs, type Plan, shortOutageMs, type Timing } from './plan.ts';

const delaysMs = [100, 1000, 10_000];

/** The plans whose last disturbance is shorter, mildest first. To change an earlier one would move the points after it. */
export function milderPlans(plan: Plan, { firstOperationMs }: Timing): Plan[] {
  const last = plan.deviations.at(-1);
  const endingWith = (deviation: Deviation): Plan => ({
    ...plan,
    deviations: plan.deviations.with(-1, deviation),
  });
  if (last !== undefined && 'forMs' in last && last.forMs > shortOutageMs)
    return [endingWith({ ...last, forMs: shortOutageMs })];
  if (last?.kind !== 'hold' || last.outlasts !== undefined) return [];
  const fromMs = Math.floor(last.atMs);
  const preemptedUntilMs = Math.max(fromMs, lastStartMs(plan, firstOperationMs)) + plan.gapMs;
  return [preemptedUntilMs, ...delaysMs.map((ms) => fromMs + ms)]
    .filter((untilMs) => untilMs < last.untilMs)
    .sort((a, b) => a - b)
    .map((untilMs) => endingWith({ ...last, untilMs }));
}

/** Whether its only disturbance holds a point while later operations run, and no longer. */
export function isPreemption(plan: Plan, { firstOperationMs }: Timing): boolean {
  const [only, ...others] = plan.deviations.filter(({ kind }) => kind !== 'choose');
  if (only?.kind !== 'hold' || others.length > 0 || plan.pause !== undefined) return false;
  const lastMs = lastStartMs(plan, firstOperationMs);
  return only.atMs >= firstOperationMs && only.atMs < lastMs && only.untilMs <= lastMs + plan.gapMs;
}
