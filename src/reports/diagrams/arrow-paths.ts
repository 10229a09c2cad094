/**
 * Routes the arrows of a space-time diagram around its labels. An arrow is straight if it can be. Otherwise it follows
 * the gutter between two lanes, which has no text. The layout keeps the way to and from a gutter free.
 */
import type { Picture } from './picture.ts';
import type { Arrow } from './picture-parts.ts';
import { boxWidth, type Layout } from './space-time-layout.ts';
import { departureOffset, stackOf } from './vertical-layout.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
}

interface Rectangle {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

const clearance = 2.5;

/** The corners of the arrow, from its sender to its receiver. `slot` keeps arrows in one gutter apart. */
export function pathOf(
  { from, to }: Arrow,
  slot: number,
  { rows }: Picture,
  layout: Layout,
): readonly Point[] {
  const { laneX, rowY, gutterX } = layout;
  const offset = from.row === to.row ? 0 : departureOffset(rows[from.row]?.cells[from.lane]);
  const start = { x: laneX[from.lane] ?? 0, y: (rowY[from.row] ?? 0) + offset };
  const end = { x: laneX[to.lane] ?? 0, y: rowY[to.row] ?? 0 };
  const [first, last] = [Math.min(from.lane, to.lane), Math.max(from.lane, to.lane)];
  const labels: Rectangle[] = [];
  for (const [row, { cells }] of rows.slice(0, to.row).entries()) {
    if ((layout.rowEnd[row] ?? 0) + clearance < start.y) continue;
    for (let lane = first; lane <= last; lane++)
      for (const { box, top, bottom } of stackOf(cells[lane])) {
        const [x, y, reach] = [laneX[lane] ?? 0, rowY[row] ?? 0, boxWidth(box) / 2 + clearance];
        labels.push({
          left: x - reach,
          right: x + reach,
          top: y + top - clearance,
          bottom: y + bottom + clearance,
        });
      }
  }
  const isFree = (a: Point, b: Point): boolean => !labels.some((label) => crosses(a, b, label));
  if (isFree(start, end)) return [start, end];
  const heights = heightsBetween(start.y, end.y);
  const detours = gutterX.slice(first, last).flatMap((middle) => {
    const bends = heights.map((y) => ({ x: middle + 4 * ((slot % 3) - 1), y }));
    const exits = bends.filter((bend) => isFree(bend, end));
    return bends
      .filter((bend) => isFree(start, bend))
      .flatMap((entry) =>
        exits
          .filter(({ y }) => y >= entry.y)
          .map((exit) => (exit === entry ? [start, entry, end] : [start, entry, exit, end])),
      );
  });
  return detours.reduce(
    (best, path) => (lengthOf(path) < lengthOf(best) ? path : best),
    detours[0] ?? [start, end],
  );
}

/** The heights at which an arrow may bend: evenly spread, and closer together near its ends. */
function heightsBetween(top: number, bottom: number): readonly number[] {
  const even = Array.from({ length: 11 }, (_, index) => top + ((bottom - top) * (index + 1)) / 12);
  const near = [0, 6, 14, 30, 60].filter((distance) => distance <= bottom - top);
  return [...even, ...near.flatMap((distance) => [top + distance, bottom - distance])];
}

const lengthOf = (path: readonly Point[]): number =>
  path.reduce(
    (sum, { x, y }, index) =>
      sum + Math.hypot(x - (path[index - 1]?.x ?? x), y - (path[index - 1]?.y ?? y)),
    0,
  );

/** Whether the segment enters the rectangle: its bounding box does, and the corners lie on both sides of its line. */
function crosses(a: Point, b: Point, { left, right, top, bottom }: Rectangle): boolean {
  if (Math.max(a.x, b.x) <= left || Math.min(a.x, b.x) >= right) return false;
  if (Math.max(a.y, b.y) <= top || Math.min(a.y, b.y) >= bottom) return false;
  const sides = [left, right].flatMap((x) =>
    [top, bottom].map((y) => (b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x)),
  );
  return Math.min(...sides) < 0 && Math.max(...sides) > 0;
}
