/** Random choices from a seeded source of numbers. */

/** Returns the next number in [0, 1). */
export type Random = () => number;

/** A uniformly random item. */
export function pick<T>(list: readonly T[], random: Random): T {
  return list[Math.floor(random() * list.length)] as T;
}

/** Fisher-Yates shuffle. */
export function shuffled<T>(list: readonly T[], random: Random): readonly T[] {
  const order = [...list];
  for (let last = order.length - 1; last > 0; last--) {
    const swapIndex = Math.floor(random() * (last + 1));
    [order[last], order[swapIndex]] = [order[swapIndex] as T, order[last] as T];
  }
  return order;
}

/** A whole number from `min` to `max`, both included. */
export function integerBetween(min: number, max: number, random: Random): number {
  return min + Math.floor(random() * (max - min + 1));
}

/** An item, with a probability proportional to its weight. Undefined if the list is empty. */
export function pickWeighted<T extends { readonly weight: number }>(
  items: readonly T[],
  random: Random,
): T | undefined {
  let total = 0;
  for (const { weight } of items) total += weight;
  let remainingWeight = random() * total;
  for (const item of items) {
    remainingWeight -= item.weight;
    if (remainingWeight < 0) return item;
  }
  return items.at(-1);
}
