/** Delta debugging (Zeller and Hildebrandt 2002): shrinks a failing sequence by removing ever smaller chunks of it. */

/**
 * Returns a failing case from which no single item can be removed. `without` removes `count` items at `from`, and
 * returns the case that remains, which may lose further items, or undefined if that case no longer fails.
 */
export function deltaDebug<Case>(
  failing: Case,
  lengthOf: (candidate: Case) => number,
  without: (current: Case, from: number, count: number) => Case | undefined,
): Case {
  let shortest = failing;
  for (let chunkSize = Math.ceil(lengthOf(shortest) / 2); chunkSize >= 1;) {
    let isShorter = false;
    for (let from = 0; from < lengthOf(shortest);) {
      const candidate = without(shortest, from, chunkSize);
      if (candidate !== undefined && lengthOf(candidate) < lengthOf(shortest)) {
        shortest = candidate;
        isShorter = true;
      } else from += chunkSize;
    }
    // After a late item is removed, an earlier one may no longer be needed.
    if (chunkSize > 1) chunkSize = Math.ceil(chunkSize / 2);
    else if (!isShorter) break;
  }
  return shortest;
}
