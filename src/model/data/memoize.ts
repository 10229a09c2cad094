/** Memoisation and incremental evaluation for functions of immutable objects. */
import { knownCommonPrefix, minTrackedLength } from './list-versions.ts';

/** Memoises a function by the identity of its argument. A result is kept as long as the argument lives. */
export function memoize<A extends object, R>(compute: (one: A) => R): (one: A) => R {
  const cache = new WeakMap<A, R>();
  return (one) => {
    const before = cache.get(one);
    if (before !== undefined || cache.has(one)) return before as R;
    const found = compute(one);
    cache.set(one, found);
    return found;
  };
}

/** Memoises a function by the identity of its two arguments. */
export function memoizePair<A extends object, B extends object, R>(
  compute: (one: A, other: B) => R,
): (one: A, other: B) => R {
  const memoizedByFirst = memoize((one: A) => memoize((other: B) => compute(one, other)));
  return (one, other) => memoizedByFirst(one)(other);
}

/** Memoises the latest call. `compute` runs again only if some element differs by identity. */
export function memoizeLast<T, R>(
  compute: (inputs: readonly T[]) => R,
): (inputs: readonly T[]) => R {
  let last: { readonly inputs: readonly T[]; readonly result: R } | undefined;
  return (inputs) => {
    if (
      last?.inputs.length !== inputs.length ||
      commonPrefixLength(last.inputs, inputs) < inputs.length
    )
      last = { inputs, result: compute(inputs) };
    return last.result;
  };
}

/** An incremental fold. If an array extends the previous one, the fold resumes from the previous result. */
export function incrementalFold<T, S>(
  init: () => S,
  step: (accumulated: S, one: T) => S,
): (list: readonly T[]) => S {
  const latest = new WeakMap<object, { readonly list: readonly T[]; readonly result: S }>();
  const fold = (list: readonly T[]): S => {
    const first = list[0];
    if (typeof first !== 'object' || first === null) return list.reduce(step, init());
    const last = latest.get(first);
    if (last?.list === list) return last.result;
    const resumes = last !== undefined && commonPrefixLength(last.list, list) === last.list.length;
    let result = resumes ? last.result : init();
    for (let index = resumes ? last.list.length : 0; index < list.length; index++)
      result = step(result, list[index] as T);
    latest.set(first, { list, result });
    return result;
  };
  // Memoise only short lists, which a search revisits. Caching long ones would only add garbage collection work.
  const memoized = memoize(fold);
  return (list) => (list.length < minResumedLength ? memoized(list) : fold(list));
}

const minResumedLength = 16;

const lastLists = new WeakMap<object, readonly unknown[]>();

/** Returns the previous array if it has the same elements, so that results memoised for it are reused. */
export function reusedIfEqual<T>(list: readonly T[]): readonly T[] {
  const [first] = list;
  if (typeof first !== 'object' || first === null) return list;
  const last = lastLists.get(first) as readonly T[] | undefined;
  if (last?.length === list.length && commonPrefixLength(last, list) === list.length) return last;
  lastLists.set(first, list);
  return list;
}

/**
 * Incrementally checks a predicate at every index of a growing value, such as the logs of servers. `holdsAt` must not
 * read later indexes. `sameBelow` returns the first index at which two values may differ; earlier ones are not checked
 * again.
 */
export function incrementalInvariant<T>(
  lengthOf: (one: T) => number,
  sameBelow: (before: T, after: T) => number,
  holdsAt: (one: T, index: number) => boolean,
): (one: T) => boolean {
  let last: T | undefined;
  return (one) => {
    if (one === last) return true;
    const length = lengthOf(one);
    for (let index = last === undefined ? 0 : sameBelow(last, one); index < length; index++)
      if (!holdsAt(one, index)) return false;
    last = one;
    return true;
  };
}

/** Arrays by name, such as the log of each server. */
export type Lists<T> = Readonly<Record<string, readonly T[]>>;

type AnyLists = Lists<unknown> | readonly (readonly unknown[])[];

export function maxLength(lists: AnyLists): number {
  let length = 0;
  for (const list of Object.values(lists)) length = Math.max(length, list.length);
  return length;
}

/** The lowest index at which any of the arrays has changed. */
export function firstChangedIndex<L extends AnyLists>(before: L, after: L): number {
  let index = Number.POSITIVE_INFINITY;
  if (before === after) return index;
  for (const name of Object.keys(after)) {
    const one = (before as Lists<unknown>)[name] ?? [];
    const other = (after as Lists<unknown>)[name] ?? [];
    if (one !== other) index = Math.min(index, commonPrefixLength(one, other));
  }
  return index;
}

/** The length of the common prefix, comparing elements by `===`. */
export function commonPrefixLength(before: readonly unknown[], after: readonly unknown[]): number {
  if (before === after) return after.length;
  const maxPrefix = Math.min(before.length, after.length);
  let length =
    maxPrefix < minTrackedLength - 1 ? 0 : Math.min(maxPrefix, knownCommonPrefix(before, after));
  const isLongScan = maxPrefix - length > maxFrozenScan;
  const one = isLongScan ? unfrozen(before) : before;
  const other = isLongScan ? unfrozen(after) : after;
  while (length < maxPrefix && one[length] === other[length]) length++;
  return length;
}

/** V8 reads frozen arrays so slowly that, for more elements than this, copying them first is faster. */
const maxFrozenScan = 16;

const unfrozen = (list: readonly unknown[]): readonly unknown[] =>
  Object.isFrozen(list) ? [...list] : list;
