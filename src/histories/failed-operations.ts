/** Finds operations that the history records as failed, although a later response shows their effect. */
import { canonical } from '../model/data/plain-data.ts';
import { checkHistory } from './check-history.ts';
import type { Explanation } from './explanation.ts';
import type { FailedOperation } from './formats/events.ts';
import type { Model } from './model.ts';
import type { Operation } from './operation.ts';

/**
 * Budget in steps of the model, for all attempts together. It is small, since the result is a hint and not a
 * verdict.
 */
const maxSteps = 1_000_000;

/**
 * The failed operation that would explain the violation if it had taken effect; undefined if none would. A
 * client that gave up after a timeout cannot know whether it did, and should have recorded `:info`.
 */
export function seenDespiteFailure<State>(
  operations: readonly Operation[],
  failed: readonly FailedOperation[],
  model: Model<State>,
  { key, blocked }: Explanation,
): FailedOperation | undefined {
  const end = blocked.returned as number;
  const isRelevant = (one: Operation): boolean =>
    one.invoked <= end && (model.key === undefined || isSame(model.key(one), key));
  const candidates = failed.filter(
    ({ operation }) => model.refuse?.(operation) === undefined && isRelevant(operation),
  );
  if (candidates.length === 0) return undefined;
  const before = operations.filter(isRelevant).map((one) => historyUpTo(one, end));
  let left = maxSteps;
  const explains = (subset: readonly FailedOperation[]): boolean => {
    const all = [...before, ...subset.map(({ operation }) => operation)];
    const { verdict, steps } = checkHistory(all, model, { maxSteps: left });
    left -= steps;
    return verdict === 'holds';
  };
  if (!explains(candidates)) return undefined;
  // The latest failed operations are the most likely cause, so they are tried first.
  for (const one of candidates.toReversed()) {
    if (left <= 0) return undefined;
    if (explains([one])) return one;
  }
  return undefined;
}

/**
 * The operation as seen at time `end`. If it returned later, it becomes pending (so it need not take effect) but keeps
 * its output.
 */
function historyUpTo(operation: Operation, end: number): Operation {
  const { returned, ...call } = operation;
  return returned === undefined || returned <= end ? operation : call;
}

function isSame(one: Operation['key'], other: Operation['key']): boolean {
  return one === other || canonical(one) === canonical(other);
}
