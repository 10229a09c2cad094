/**
 * The requests that a program abandons without a fault, in a `race`, an `all` or a cancellation.
 * A service cancels only those that are blocked or queued. The others are owed: their loss is a fault.
 */
import type { Call } from '../model.ts';
import { isUnderWay } from './attempts.ts';
import { type CallerState, hasKeptResponse, requestKey } from './caller-state.ts';
import type { CallerRules } from './caller-steps.ts';
import { hasUnlimitedAttempts } from './policies.ts';
import { abandons, type CallerStep } from './step.ts';

/** The calls that the step abandons before their effect. */
export const abandonedBy = (from: CallerState, step: CallerStep): readonly Call[] =>
  from.open
    .filter((open) => abandons(step, open) && isUnderWay(open) && !hasKeptResponse(open))
    .flatMap(({ call }) => (call.isReadOnly || call.isLocal ? [] : call));

const lateIn = ({ late }: CallerState, call: Call) =>
  late.find((one) => requestKey(one.call) === requestKey(call));

export const isOwed = (state: CallerState, call: Call): boolean =>
  lateIn(state, call)?.isOwed === true;

const owedCopies = (state: CallerState, call: Call): number =>
  isOwed(state, call) ? (lateIn(state, call)?.copies ?? 0) : 0;

/** Equal late requests share one clock, so time does not limit their number. A further one counts as a timeout. */
const maxFreeCopies = 3;

/** With declared durations: the step with its owed requests marked. A request that `mustArrive` does not select can still be lost for free. */
export function withOwedRequests(
  from: CallerState,
  step: CallerStep,
  mustArrive: (call: Call) => boolean,
  isExact: boolean,
): readonly CallerStep[] {
  const calls = abandonedBy(from, step);
  const [first, second] = calls;
  if (first === undefined) return [step];
  const copies = Math.max(...calls.map((call) => lateIn(from, call)?.copies ?? 0));
  const free = (): CallerStep => {
    const late = step.next.late.map((one) =>
      one.copies === 1 + owedCopies(from, one.call) &&
      calls.includes(one.call) &&
      mustArrive(one.call)
        ? { ...one, isOwed: true }
        : one,
    );
    return { ...step, cost: undefined, next: { ...step.next, late } };
  };
  if (step.cost) {
    // A worker drops its requests or pays for them; see `advance`. But it can go on while a service is at work.
    // A replay gives that work only its least time.
    const atWork = calls.filter((call) => call.minServiceMs || (call.takesTime && !isExact));
    if (copies >= maxFreeCopies || atWork.length === 0 || step.type === 'timeout') return [step];
    if (step.type !== 'wake') return [step, free()];
    return [step, ...atWork.map((call) => ({ ...free(), unlessBlocked: call }))];
  }
  if (copies > 0) return [step];
  if (step.type !== 'wake') return [free()];
  const isDropped = !second && !lateIn(step.next, first) && mustArrive(first);
  return [isDropped ? { ...step, ifBlocked: first } : free()];
}

/**
 * Without durations: the rules for a witness that loses no abandoned request. A late request has fairness, and a worker drops
 * only one that is blocked. Its step waits for the request otherwise, which starves nothing, since that call's attempts end.
 */
export function withoutFreeLosses(rules: CallerRules): CallerRules {
  function ifNothingIsLost(from: CallerState, step: CallerStep): CallerStep {
    const [call, second] = abandonedBy(from, step);
    if (!call || second || step.cost || step.whileBlocked || step.ifBlocked) return step;
    const isDropped = !lateIn(step.next, call) && !hasUnlimitedAttempts(call.policies);
    return isDropped ? { ...step, ifBlocked: call } : step;
  }
  const expected = (step: CallerStep): CallerStep =>
    step.type === 'late' ? { ...step, isExpected: true } : step;
  return {
    ...rules,
    localSteps: (from) => [...rules.localSteps(from)].map((step) => ifNothingIsLost(from, step)),
    arrivals: (from) =>
      rules
        .arrivals(from)
        .map((one) =>
          one.isAbandoned ? { ...one, steps: (result) => one.steps(result).map(expected) } : one,
        ),
  };
}
