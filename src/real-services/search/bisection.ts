/** A binary search over items whose evaluation is a whole run. */

/** A result for each item. The items between two results with the same key are not evaluated, and get the first. */
export function bisected<T, R>(
  items: readonly T[],
  evaluate: (item: T) => R,
  keyOf: (result: R) => unknown,
): R[] {
  const between = (low: number, first: R, high: number, last: R): R[] => {
    if (high === low + 1 || keyOf(first) === keyOf(last)) return Array(high - low - 1).fill(first);
    const middle = (low + high) >> 1;
    const result = evaluate(items[middle] as T);
    return [...between(low, first, middle, result), result, ...between(middle, result, high, last)];
  };
  if (items.length <= 2) return items.map(evaluate);
  const [first, last] = [evaluate(items[0] as T), evaluate(items.at(-1) as T)];
  return [first, ...between(0, first, items.length - 1, last), last];
}
