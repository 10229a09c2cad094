/**
 * Shortens a trace's text by omitting fault-free moments (groups of simultaneous steps) from its middle. Faults, the
 * beginning and the end are always kept.
 */

/** The lines of one moment, or of several merged ones. */
export interface Block {
  readonly lines: readonly string[];
  readonly moments: number;
  /** Whether the block must be kept when the text is shortened. */
  readonly isNeeded: boolean;
}

/** A block, or the number of moments omitted in its place. */
export type BlockOrGap = Block | { readonly left: number };

/** Joins blocks that must be shown or omitted together. */
export function joinBlocks(blocks: readonly Block[]): Block {
  return {
    lines: blocks.flatMap(({ lines }) => lines),
    moments: countMoments(blocks),
    isNeeded: blocks.some(({ isNeeded }) => isNeeded),
  };
}

function countMoments(blocks: readonly Block[]): number {
  return blocks.reduce((sum, { moments }) => sum + moments, 0);
}

/** Keeps the required blocks and as many others as fit into `maxLines` lines, and replaces the rest with gaps. */
export function elideFaultFreeMoments(
  blocks: readonly Block[],
  maxLines: number,
): readonly BlockOrGap[] {
  const last = blocks.length - 1;
  const kept = new Set([0, last - 1, last].filter((index) => index >= 0));
  for (const [index, { isNeeded }] of blocks.entries()) if (isNeeded) kept.add(index);
  // Add the blocks nearest to a kept block first. Blocks that precede a fault or the end explain it, so they win a tie.
  const distances = distancesTo(kept, blocks.length);
  const distanceOf = (index: number): number => distances[index] as number;
  const candidates = [...blocks.keys()]
    .filter((index) => !kept.has(index))
    .sort((a, b) => distanceOf(a) - distanceOf(b) || b - a);
  for (const index of candidates) {
    kept.add(index);
    if (countLines(keptBlocks(blocks, kept)) <= maxLines) continue;
    kept.delete(index);
    break;
  }
  return keptBlocks(blocks, kept);
}

/** Each block's distance to the nearest kept block. On a tie, a block that precedes the kept one counts as nearer. */
function distancesTo(kept: ReadonlySet<number>, length: number): readonly number[] {
  const distances = new Array<number>(length).fill(Number.POSITIVE_INFINITY);
  for (let index = 0, distanceAfterKept = length; index < length; index++) {
    distanceAfterKept = kept.has(index) ? 0 : distanceAfterKept + 1;
    distances[index] = 2 * distanceAfterKept + 1;
  }
  for (let index = length - 1, distanceBeforeKept = length; index >= 0; index--) {
    distanceBeforeKept = kept.has(index) ? 0 : distanceBeforeKept + 1;
    distances[index] = Math.min(distances[index] as number, 2 * distanceBeforeKept);
  }
  return distances;
}

function keptBlocks(blocks: readonly Block[], kept: ReadonlySet<number>): readonly BlockOrGap[] {
  const result: BlockOrGap[] = [];
  for (let index = 0; index < blocks.length; index++) {
    const block = blocks[index] as Block;
    let end = index;
    while (end < blocks.length && !kept.has(end)) end++;
    const omitted = blocks.slice(index, end);
    // Do not omit a block of one line, since the note that replaces it would take a line too.
    if (omitted.length === 0 || (omitted.length === 1 && block.lines.length === 1))
      result.push(block);
    else {
      result.push({ left: countMoments(omitted) });
      index = end - 1;
    }
  }
  return result;
}

function countLines(result: readonly BlockOrGap[]): number {
  return result.reduce((sum, item) => sum + ('left' in item ? 1 : item.lines.length), 0);
}
