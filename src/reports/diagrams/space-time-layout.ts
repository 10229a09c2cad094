/** The geometry of space-time diagrams: rows by time, and lanes as close together as their labels allow. */
import { breakIntoLines, textWidth } from '../page/markup.ts';
import type { Picture } from './picture.ts';
import { fontSize } from './picture-labels.ts';
import type { Arrival, Segment } from './picture-parts.ts';
import {
  isTimed,
  labelsHeight,
  layoutRows,
  lineHeight,
  type RowStart,
  stackHeight,
  type VerticalLayout,
} from './vertical-layout.ts';

export const axisWidth = 72;
export const titleLineHeight = 18;
const headHeight = 26;
const minLaneDistance = 76;
const minWidth = 340;
const textGap = 6;

/** The position of each part, in px. */
export interface Layout extends VerticalLayout {
  readonly width: number;
  readonly height: number;
  /** The middle of each lane. */
  readonly laneX: readonly number[];
  readonly headY: number;
  readonly titleLines: readonly { readonly text: string; readonly isViolation: boolean }[];
  readonly banners: readonly (readonly string[])[];
  /** Whether distances between rows are proportional to time. */
  readonly isToScale: boolean;
}

/** Lays out a picture. `from` aligns it with another diagram: `from.row` then starts at `from.y` or below. */
export function layoutOf(picture: Picture, title: string | undefined, from?: RowStart): Layout {
  const { lanes, rows, violation } = picture;
  // Lane positions depend on the vertical layout, which depends on text wrapping. To break the cycle, titles and
  // banners wrap at the minimum width of the diagram.
  const requiredWidth = Math.max(minWidth, axisWidth + 20 + lanes.length * minLaneDistance);
  const linesOf = (text: string | undefined, isViolation: boolean) =>
    text === undefined
      ? []
      : breakIntoLines(text, 13, requiredWidth - 24).map((line) => ({ text: line, isViolation }));
  const titleLines = [...linesOf(title, false), ...linesOf(violation, true)];
  const headY = titleLines.length * titleLineHeight + (titleLines.length > 0 ? 14 : 6);
  const banners = rows.map((row) =>
    row.banners.flatMap((text) =>
      breakIntoLines(text, fontSize * 1.06, requiredWidth - axisWidth - 24),
    ),
  );
  const verticalLayout = layoutRows(
    rows,
    banners.map(({ length }) => length),
    headY + headHeight,
    from,
  );
  const { laneX, right } = placeLanes(picture, verticalLayout);
  const width = Math.max(requiredWidth, right);
  const height =
    verticalLayout.bottom + legendLines(picture, verticalLayout, width).length * lineHeight + 16;
  return {
    ...verticalLayout,
    width,
    height,
    laneX,
    headY,
    titleLines,
    banners,
    isToScale: isTimed(rows),
  };
}

/** The space that a label takes: its vertical range, and how far it extends to one side of its lane. */
interface Extent {
  readonly top: number;
  readonly bottom: number;
  readonly reach: number;
}

function placeLanes(
  picture: Picture,
  verticalLayout: VerticalLayout,
): { laneX: readonly number[]; right: number } {
  const maxReach = (extents: readonly Extent[]): number =>
    Math.max(36, ...extents.map(({ reach }) => reach));
  let x = axisWidth - 8;
  let previous: readonly Extent[] = [];
  const laneX = picture.lanes.map((_, lane) => {
    const left = extentsOf(picture, verticalLayout, lane, 'left');
    let distance = maxReach(left);
    if (lane > 0)
      distance = Math.max(minLaneDistance, Math.max(distance, maxReach(previous)) + textGap);
    for (const previousExtent of previous)
      for (const extent of left)
        if (previousExtent.top < extent.bottom && extent.top < previousExtent.bottom)
          distance = Math.max(distance, previousExtent.reach + extent.reach + textGap);
    previous = extentsOf(picture, verticalLayout, lane, 'right');
    x += distance;
    return x;
  });
  return { laneX, right: x + maxReach(previous) + 8 };
}

function extentsOf(
  { lanes, rows }: Picture,
  { boxesY }: VerticalLayout,
  lane: number,
  side: Arrival['side'],
): readonly Extent[] {
  const extents: Extent[] = [{ top: -2, bottom: -1, reach: textWidth(lanes[lane] ?? '', 13) / 2 }];
  for (const [row, { cells }] of rows.entries()) {
    const { boxes = [], arrivals = [] } = cells[lane] ?? {};
    let top = boxesY[row]?.[lane] ?? 0;
    const labels = arrivals.filter((arrival) => arrival.side === side);
    if (labels.length > 0) {
      const reach = Math.max(
        ...labels.map((arrival) => labelOffset(arrival) + linesWidth(labelLines(arrival))),
      );
      extents.push({ top: top - 9 - labelsHeight(labels), bottom: top - 7, reach });
    }
    for (const box of boxes) {
      const bottom = top + stackHeight([box]);
      extents.push({ top, bottom, reach: linesWidth(box.lines) / 2 + 6 });
      top = bottom;
    }
  }
  return extents;
}

export const linesWidth = (lines: readonly string[]): number =>
  Math.max(0, ...lines.map((line) => textWidth(line, fontSize)));

/** The distance of a message label from its lane. It is larger for a lost message, to leave room for the cross. */
export const labelOffset = ({ isLost }: Arrival): number => (isLost ? 26 : 12);

export function labelLines({ lines, count }: Arrival): readonly string[] {
  return count === 1 ? lines : lines.with(0, `${lines[0]} ×${count}`);
}

/** The lines of the legend below a diagram. It explains only the symbols that occur. */
export function legendLines(
  { rows, segments, arrows }: Picture,
  { rowY, boxesY }: VerticalLayout,
  width: number,
): readonly string[] {
  /** Whether a write's segment is visible. The boxes of its row cover it unless it extends below them. */
  const isVisible = ({ lane, fromRow, toRow }: Segment): boolean => {
    const boxes = rows[fromRow]?.cells[lane]?.boxes ?? [];
    return (rowY[toRow] ?? 0) > (boxesY[fromRow]?.[lane] ?? 0) + stackHeight(boxes) + 6;
  };
  const hasSegment = (kind: Segment['kind']): boolean =>
    segments.some((segment) => segment.kind === kind);
  const sentences = [
    isTimed(rows)
      ? 'Time runs downwards, to scale; torn edges leave time out.'
      : 'Each row is a step; distances are not times.',
    segments.some((segment) => segment.kind === 'writing' && isVisible(segment)) &&
      'Hatched: a forced write is in progress.',
    hasSegment('timer') && 'Thin line beside a node: its timer runs.',
    hasSegment('down') && 'Red band: the node is down.',
    arrows.some(({ end }) => end === 'lost') && 'Red cross: the message is lost.',
    arrows.some(({ end }) => end === 'in flight') && 'Dashed line: the message is still in flight.',
  ];
  return breakIntoLines(sentences.filter(Boolean).join(' '), fontSize, width - 24);
}
