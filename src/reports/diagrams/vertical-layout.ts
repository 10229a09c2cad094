/**
 * The vertical positions of the rows of a space-time diagram. Timed rows share one linear scale. Labels that would
 * overlap move down, and long idle periods are omitted and labelled.
 */
import { ms } from '../story/words.ts';
import type { Arrival, Box, Cell, Row } from './picture-parts.ts';

const boxGap = 3;
export const lineHeight = 14;
/** The gap between untimed rows, in px. It keeps the lane's state colour and any pending write visible. */
const untimedRowGap = 26;
/** The maximum height of an idle period, in px. A taller one is omitted, unless another scale makes it fit. */
const maxIdleHeight = 100;
export const pauseHeight = 22;

export const boxHeight = ({ lines }: Box): number => lines.length * lineHeight + 4;

/** The height of a stack of boxes, each followed by a gap. */
export const stackHeight = (boxes: readonly Box[]): number =>
  boxes.reduce((sum, box) => sum + boxHeight(box) + boxGap, 0);

export const labelsHeight = (arrivals: readonly Arrival[]): number =>
  arrivals.reduce((sum, { lines }) => sum + lines.length * lineHeight, 0);

export interface VerticalLayout {
  /** The y coordinate of each row, where messages arrive. In a timed diagram they also leave there. */
  readonly rowY: readonly number[];
  readonly rowTop: readonly number[];
  /** Where the boxes of each cell begin, by row and lane. */
  readonly boxesY: readonly (readonly number[])[];
  /** Where the banners of each row begin. */
  readonly bannerY: readonly number[];
  /** The bottom of all text in a row. */
  readonly rowEnd: readonly number[];
  /** The omitted idle periods. */
  readonly pauses: readonly { readonly y: number; readonly words: string }[];
  readonly bottom: number;
  /** Pixels per millisecond; undefined for rows without times. */
  readonly scale: number | undefined;
}

/** An alignment constraint: `row` starts at `y` or below, in a diagram with the given scale. */
export interface RowStart extends Pick<VerticalLayout, 'scale'> {
  readonly row: number;
  readonly y: number;
}

/** Whether the event rows have timestamps. A counterexample from the model checker has only step numbers. */
export function isTimed(rows: readonly Row[]): boolean {
  const moments = rows.filter(({ kind }) => kind === 'moment');
  return moments.length > 0 && moments.every(({ atUs }) => atUs !== undefined);
}

/** Computes the vertical layout of the rows. `bannerLineCounts` has one entry per row. */
export function layoutRows(
  rows: readonly Row[],
  bannerLineCounts: readonly number[],
  top: number,
  from?: RowStart,
): VerticalLayout {
  if (from !== undefined || !isTimed(rows))
    return placeRows(rows, bannerLineCounts, top, from?.scale, from);
  const candidates = scalesFor(rows).map((scale) => placeRows(rows, bannerLineCounts, top, scale));
  return candidates.reduce((best, next) => (next.cost < best.cost ? next : best));
}

/**
 * Candidate scales, in px per ms. Each makes one of the time gaps between consecutive rows tall enough for a row's
 * labels.
 */
function scalesFor(rows: readonly Row[]): readonly number[] {
  const times = rows.flatMap(({ atUs }) => atUs ?? []);
  const gapsMs = times
    .map((atUs, index) => (atUs - (times[index - 1] ?? 0)) / 1000)
    .filter((gapMs) => gapMs > 0)
    .sort((a, b) => a - b);
  if (gapsMs.length === 0) return [1];
  const quantiles = Array.from({ length: 13 }, (_, index) => index / 12);
  const sampledGapsMs = quantiles.map(
    (quantile) => gapsMs[Math.round(quantile * (gapsMs.length - 1))] as number,
  );
  return [...new Set(sampledGapsMs)].flatMap((gapMs) => [32 / gapMs, 50 / gapMs, 74 / gapMs]);
}

function placeRows(
  rows: readonly Row[],
  bannerLineCounts: readonly number[],
  top: number,
  scale: number | undefined,
  from?: RowStart,
): VerticalLayout & { readonly cost: number } {
  const laneBottoms = (rows[0]?.cells ?? []).map(() => top);
  const rowY: number[] = [];
  const rowTop: number[] = [];
  const boxesY: (readonly number[])[] = [];
  const bannerY: number[] = [];
  const rowEnd: number[] = [];
  const pauses: { y: number; words: string }[] = [];
  let totalShift = 0;
  let previousRow: { readonly y: number; readonly atUs: number } | undefined;
  for (const [index, { kind, cells, atUs }] of rows.entries()) {
    const height = (bannerLineCounts[index] ?? 0) * lineHeight;
    if (index === from?.row) {
      laneBottoms.fill(Math.max(from.y, ...laneBottoms));
      previousRow = undefined;
    }
    const maxBottom = Math.max(...laneBottoms);
    rowTop.push(maxBottom);
    if (kind === 'repeated') {
      rowY.push(maxBottom + 12 + height / 2);
      bannerY.push(maxBottom + 8);
      boxesY.push(cells.map(() => maxBottom));
      laneBottoms.fill(maxBottom + height + 20);
      rowEnd.push(maxBottom + height + 18);
      previousRow = undefined;
      continue;
    }
    const labelHeight = Math.max(0, ...cells.map(({ arrivals }) => maxLabelsHeight(arrivals)));
    const minY = maxBottom + (labelHeight > 0 ? labelHeight + 5 : 0) + (kind === 'start' ? 6 : 10);
    let y = minY + (scale === undefined && kind === 'moment' && index > 1 ? untimedRowGap - 10 : 0);
    if (scale !== undefined && previousRow !== undefined && atUs !== undefined) {
      const scaledY = previousRow.y + ((atUs - previousRow.atUs) / 1000) * scale;
      if (scaledY > minY + maxIdleHeight) {
        pauses.push({
          y: maxBottom + 8,
          words: `${formatDuration(atUs - previousRow.atUs)} later`,
        });
        y = minY + pauseHeight + 8;
      } else y = kind === 'end' || atUs === 0 ? Math.max(scaledY, minY) : scaledY;
    }
    if (kind === 'end') y += height;
    rowY.push(y);
    // The banner with the run's outcome goes above the final states; a banner for a link change goes below its row.
    const bannerTop = kind === 'end' ? y - labelHeight - height - 6 : Math.max(y + 3, maxBottom);
    bannerY.push(bannerTop);
    if (height > 0 && kind !== 'end') laneBottoms.fill(bannerTop + height + 3);
    boxesY.push(
      cells.map((cell, lane) => {
        const { arrivals, boxes } = cell;
        const laneBottom = laneBottoms[lane] as number;
        if (arrivals.length === 0 && boxes.length === 0) return y + 5;
        const highest = arrivals.length === 0 ? y + 5 : y - 4 - maxLabelsHeight(arrivals);
        const shift = Math.max(0, laneBottom - highest);
        totalShift += shift;
        laneBottoms[lane] = y + 5 + shift + stackHeight(boxes);
        return y + 5 + shift;
      }),
    );
    rowEnd.push(
      Math.max(
        y + 5,
        ...cells.map((cell, lane) => (isEmpty(cell) ? 0 : (laneBottoms[lane] as number))),
      ),
    );
    previousRow = { y, atUs: atUs ?? 0 };
  }
  const bottom = Math.max(...laneBottoms, ...rowY) + 6;
  return {
    rowY,
    rowTop,
    boxesY,
    bannerY,
    rowEnd,
    pauses,
    bottom,
    scale,
    // The cost of this layout. Displaced labels cost more in a short run, which has room to keep them at their exact
    // times.
    cost: bottom + Math.max(3, 100 / rows.length) * totalShift + 24 * pauses.length,
  };
}

const isEmpty = ({ arrivals, boxes }: Cell): boolean => arrivals.length + boxes.length === 0;

function maxLabelsHeight(arrivals: Cell['arrivals']): number {
  const left = labelsHeight(arrivals.filter(({ side }) => side === 'left'));
  return Math.max(left, labelsHeight(arrivals) - left);
}

/** `130 ms`, `12 s`, `3 h`: a duration in the largest unit that is precise enough. */
function formatDuration(us: number): string {
  const [name, size] = (
    [
      ['days', 86_400_000_000],
      ['h', 3_600_000_000],
      ['min', 60_000_000],
      ['s', 1_000_000],
    ] as const
  ).find(([, unit]) => us >= 3 * unit) ?? ['ms', 1000];
  const value = us / size;
  return `${ms(value < 10 ? Math.round(value * 10) / 10 : Math.round(value))} ${name}`;
}
