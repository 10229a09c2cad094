/**
 * What predicates remember from one state of a long run to the next. Checks, reports, purity checks and the last
 * evaluation of a run have no caches, so they evaluate each predicate in full.
 */
import { isCheckingPurity } from '../machine/purity.ts';

let current: WeakMap<object, unknown> | undefined;

export function withRunCaches<A, R>(
  caches: typeof current,
  evaluate: (input: A) => R,
  input: A,
): R {
  const outer = current;
  current = caches;
  try {
    return evaluate(input);
  } finally {
    current = outer;
  }
}

/** What `create` has returned for this run; undefined if nothing may be cached. */
export function runCache<T>(create: () => T): T | undefined {
  if (current === undefined || isCheckingPurity()) return undefined;
  if (!current.has(create)) current.set(create, create());
  return current.get(create) as T;
}
