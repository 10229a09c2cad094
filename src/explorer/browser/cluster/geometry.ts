/**
 * Layout geometry: the positions of nodes on a ring, of messages between them, and of the line that marks a partition.
 */

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Ring {
  readonly width: number;
  readonly height: number;
  readonly nodeWidth: number;
  readonly positions: ReadonlyMap<string, Point>;
}

export const nodeHeight = 46;
const margin = 14;

/** Lays the nodes out on a ring. Up to six nodes fit the width of a phone at full size. */
export function ringOf(ids: readonly string[]): Ring {
  const longest = Math.max(...ids.map(({ length }) => length));
  const nodeWidth = Math.min(132, Math.max(100, longest * 8.5 + 14));
  const scale = Math.max(1, ids.length / 6.5);
  const [radiusX, radiusY] = [140 * scale, 135 * scale];
  const start = ids.length === 2 ? Math.PI : -Math.PI / 2;
  const points = ids.map((_, index) => {
    const angle = start + (2 * Math.PI * index) / ids.length;
    return { x: radiusX * Math.cos(angle), y: radiusY * Math.sin(angle) };
  });
  const top = Math.min(-30, ...points.map(({ y }) => y)) - nodeHeight / 2 - margin;
  const bottom = Math.max(30, ...points.map(({ y }) => y)) + nodeHeight / 2 + margin;
  const width = 2 * radiusX + nodeWidth + 8;
  const positions = points.map(
    ({ x, y }, index) => [ids[index] ?? '', { x: x + width / 2, y: y - top }] as const,
  );
  return { width, height: bottom - top, nodeWidth, positions: new Map(positions) };
}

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
export function pointOnLink({ nodeWidth }: Ring, a: Point, b: Point, fraction: number): Point {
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

/** The line that marks a partition. Undefined unless the cut links split the ring into exactly two arcs. */
export function partitionLine(
  { positions }: Ring,
  isCut: (from: string, to: string) => boolean,
): readonly [Point, Point] | undefined {
  const ids = [...positions.keys()];
  const side = (id: string): boolean => isCut(ids[0] ?? '', id);
  const isPartition = ids.every((a) => ids.every((b) => isCut(a, b) === (side(a) !== side(b))));
  const boundaryPoints = ids.flatMap((id, index) => {
    const next = ids[(index + 1) % ids.length] ?? '';
    const [a, b] = [positions.get(id), positions.get(next)];
    return a && b && side(id) !== side(next) ? [interpolate(a, b, 0.5)] : [];
  });
  const [start, end] = boundaryPoints;
  if (!isPartition || ids.length < 3 || boundaryPoints.length > 2 || !start || !end)
    return undefined;
  const overhang = 28 / Math.hypot(end.x - start.x, end.y - start.y);
  return [interpolate(start, end, -overhang), interpolate(start, end, 1 + overhang)];
}
