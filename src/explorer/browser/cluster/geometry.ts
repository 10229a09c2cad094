/** Points and lines: where a message is on its link, and the outline of a group of nodes. */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export type Segment = readonly [Point, Point];

export const nodeHeight = 46;

export const interpolate = (a: Point, b: Point, fraction: number): Point => ({
  x: a.x + (b.x - a.x) * fraction,
  y: a.y + (b.y - a.y) * fraction,
});

/** The point `distance` to the right of `at`, looking from `a` towards `b`. */
export function offsetFromLine(at: Point, a: Point, b: Point, distance: number): Point {
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  return {
    x: at.x - ((b.y - a.y) * distance) / length,
    y: at.y + ((b.x - a.x) * distance) / length,
  };
}

/**
 * The position of a message that has covered the fraction `fraction` of its path. It travels between the edges of the two
 * nodes, on the right-hand side of the link.
 */
export function pointOnLink(nodeWidth: number, a: Point, b: Point, fraction: number): Point {
  const insetFraction = Math.min(
    0.4,
    (nodeWidth / 2 + 6) / Math.abs(b.x - a.x),
    (nodeHeight / 2 + 6) / Math.abs(b.y - a.y),
  );
  return offsetFromLine(
    interpolate(a, b, insetFraction + fraction * (1 - 2 * insetFraction)),
    a,
    b,
    7,
  );
}

/** Positive if `c` is to the right of the line from `a` to `b`. */
const turn = (a: Point, b: Point, c: Point): number =>
  (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x);

/** The fraction of the path at which it crosses the wall; undefined if it does not. */
export function crossing([from, to]: Segment, [a, b]: Segment): number | undefined {
  const [before, after] = [turn(a, b, from), turn(a, b, to)];
  const isCrossing = before * after < 0 && turn(from, to, a) * turn(from, to, b) <= 0;
  return isCrossing ? before / (before - after) : undefined;
}

/** Andrew's monotone chain. */
export function convexHull(points: readonly Point[]): readonly Point[] {
  const sorted = points.toSorted((a, b) => a.x - b.x || a.y - b.y);
  return [sorted, sorted.toReversed()].flatMap((chain) => {
    const hull: Point[] = [];
    for (const point of chain) {
      while (hull.length > 1 && turn(hull.at(-2) as Point, hull.at(-1) as Point, point) <= 0)
        hull.pop();
      hull.push(point);
    }
    return hull.slice(0, -1);
  });
}
