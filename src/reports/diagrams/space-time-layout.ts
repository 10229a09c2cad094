/** The geometry of space-time diagrams: rows by time, and lanes as close together as their labels allow. */
import { breakIntoLines, textWidth } from '../page/markup.ts';
import type { Picture } from './picture.ts';
import { fontSize } from './picture-labels.ts';
import type { Box, Segment } from './picture-parts.ts';
import {
  isTimed,
  layoutRows,
  lineHeight,
  type RowStart,
  stackOf,
  type VerticalLayout,
} from './vertical-layout.ts';

export const axisWidth = 72;
export const titleLineHeight = 18;
const headHeight = 26;
const minLaneWidth = 72;
const minWidth = 340;
/** The strip without text between two lanes, through which arrows pass the labels. */
const gutterWidth = 14;

/** The position of each part, in px. */
export interface Layout extends VerticalLayout {
  readonly width: number;
  readonly height: number;
  /** The middle of each lane. */
  readonly laneX: readonly number[];
  /** The middle of the gutter to the right of each lane. */
  readonly gutterX: readonly number[];
  readonly headY: number;
  readonly titleLines: readonly { readonly text: string; readonly isViolation: boolean }[];
  readonly banners: readonly (readonly string[])[];
}

/** Lays out a picture. `from` aligns it with another diagram: `from.row` then starts at `from.y` or below. */
export function layoutOf(picture: Picture, title: string | undefined, from?: RowStart): Layout {
  const { rows, violation } = picture;
  const { laneX, gutterX } = placeLanes(picture);
  const width = Math.max(minWidth, gutterX.at(-1) ?? 0);
  const linesOf = (text: string | undefined, isViolation: boolean) =>
    text === undefined
      ? []
      : breakIntoLines(text, 13, width - 24).map((line) => ({ text: line, isViolation }));
  const titleLines = [...linesOf(title, false), ...linesOf(violation, true)];
  const headY = titleLines.length * titleLineHeight + (titleLines.length > 0 ? 14 : 6);
  const banners = rows.map((row) =>
    row.banners.flatMap((text) => breakIntoLines(text, fontSize * 1.06, width - axisWidth - 24)),
  );
  const verticalLayout = layoutRows(
    picture,
    banners.map(({ length }) => length),
    headY + headHeight,
    from,
  );
  const height =
    verticalLayout.bottom + legendLines(picture, verticalLayout, width).length * lineHeight + 16;
  return {
    ...verticalLayout,
    width,
    height,
    laneX,
    gutterX,
    headY,
    titleLines,
    banners,
  };
}

/** Each lane is as wide as its widest label. */
function placeLanes({ lanes, rows }: Picture): Pick<Layout, 'laneX' | 'gutterX'> {
  const laneX: number[] = [];
  const gutterX: number[] = [];
  let left = axisWidth - 2;
  for (const [lane, name] of lanes.entries()) {
    let width = Math.max(minLaneWidth, textWidth(name, 13));
    for (const { cells } of rows)
      for (const { box } of stackOf(cells[lane])) width = Math.max(width, boxWidth(box));
    laneX.push(left + width / 2);
    gutterX.push(left + width + gutterWidth / 2);
    left += width + gutterWidth;
  }
  return { laneX, gutterX };
}

/** The boxes with a border. */
const paddings: Partial<Record<Box['kind'], number>> = {
  state: 12,
  crash: 10,
  cut: 8,
  restart: 10,
  conflict: 10,
};

export const boxWidth = ({ kind, lines }: Box): number =>
  Math.max(0, ...lines.map((line) => textWidth(line, fontSize))) + (paddings[kind] ?? 2);

/** The lines of the legend below a diagram. It explains only the symbols that occur. */
export function legendLines(
  { rows, segments, arrows }: Picture,
  { rowY }: VerticalLayout,
  width: number,
): readonly string[] {
  /** Whether a write's segment is visible. The boxes of its row cover it unless it extends below them. */
  const isVisible = ({ lane, fromRow, toRow }: Segment): boolean => {
    const height = stackOf(rows[fromRow]?.cells[lane]).at(-1)?.bottom ?? 0;
    return (rowY[toRow] ?? 0) > (rowY[fromRow] ?? 0) + height + 6;
  };
  const hasSegment = (kind: Segment['kind']): boolean =>
    segments.some((segment) => segment.kind === kind);
  const sentences = [
    isTimed(rows)
      ? 'Time runs downwards, to scale on the axis; torn edges leave time out.'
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
