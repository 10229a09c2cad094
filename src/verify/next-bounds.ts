/** Chooses the next of the rising bounds: the cheapest whose lower neighbours are all proved. */

const axes = ['timeouts', 'operations', 'crashes'] as const;
export type Bounds = Readonly<Record<(typeof axes)[number], number>>;

export interface Proof {
  /** The bounds of the search, with Infinity for each that cut no step. */
  readonly covers: Bounds;
  readonly work: number;
}

/** Each step multiplies the states, so only a very small protocol comes to the end of this list. */
const counts = [0, 1, 2, 3, 4, 6, 8, 16];

export const isWithin = (inner: Bounds, outer: Bounds): boolean =>
  axes.every((axis) => inner[axis] <= outer[axis]);

/** `declared` has Infinity for a bound that the user has not set. Nothing is tried at or beyond bounds that have `failed`. */
export function nextBounds(
  declared: Bounds,
  proofs: readonly Proof[],
  failed: readonly Bounds[],
): Bounds | undefined {
  const valuesOf = (axis: keyof Bounds): readonly number[] =>
    [
      ...counts.slice(axis === 'operations' ? 1 : 0).filter((count) => count < declared[axis]),
      declared[axis],
    ].filter(Number.isFinite);
  const proofOf = (bounds: Bounds) => proofs.find(({ covers }) => isWithin(bounds, covers));
  const costOf = (bounds: Bounds): number =>
    Math.max(
      ...axes.map((axis) => {
        const lower = valuesOf(axis).findLast((count) => count < bounds[axis]);
        return lower === undefined ? 0 : (proofOf({ ...bounds, [axis]: lower })?.work ?? Infinity);
      }),
    );
  return valuesOf('crashes')
    .flatMap((crashes) =>
      valuesOf('operations').flatMap((operations) =>
        valuesOf('timeouts').map((timeouts) => ({ timeouts, operations, crashes })),
      ),
    )
    .filter((bounds) => !proofOf(bounds) && !failed.some((least) => isWithin(least, bounds)))
    .filter((bounds) => costOf(bounds) < Infinity)
    .sort((a, b) => costOf(a) - costOf(b))[0];
}
