/** Places the labels of messages in flight, so that they cover neither each other nor an arrow. */
import { nodeHeight, type Point } from './geometry.ts';
import type { Ring } from './ring.ts';

/** A rectangle around its centre. */
type Box = Point & { readonly width: number; readonly height: number };

/** An estimate that fits capitals, since measuring the text would force a layout in every frame. */
const characterWidth = 8.5;
const [above, below] = [-13, 21];

/** The baseline of each label, relative to its message; undefined if it has no room. */
export function labelOffsets(
  messages: readonly (Point & { readonly label: string })[],
  { positions, nodeWidth }: Ring,
): readonly (number | undefined)[] {
  // A node has a badge above it, and its log below.
  const nodes = [...positions.values()].map((point) => ({
    ...point,
    width: nodeWidth,
    height: nodeHeight + 16,
  }));
  const taken: Box[] = messages.map(({ x, y }) => ({ x, y, width: 8, height: 8 }));
  const shown = new Set<string>();
  return messages.map(({ x, y, label }, index) => {
    const free = [above, below]
      .map((offset) => ({
        offset,
        x,
        y: y + offset - 4,
        width: label.length * characterWidth,
        height: 17,
      }))
      .filter((box) => isClear(box, taken));
    // A label may cover a node only if no other message can show its text.
    const isLastChance =
      !shown.has(label) && messages.slice(index + 1).every((other) => other.label !== label);
    const place = free.find((box) => isClear(box, nodes)) ?? (isLastChance ? free[0] : undefined);
    if (place === undefined) return undefined;
    taken.push(place);
    shown.add(label);
    return place.offset;
  });
}

const isClear = (box: Box, others: readonly Box[]): boolean =>
  others.every(
    ({ x, y, width, height }) =>
      2 * Math.abs(x - box.x) >= width + box.width ||
      2 * Math.abs(y - box.y) >= height + box.height,
  );
