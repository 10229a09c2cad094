/** Draws the events of a space-time diagram: lanes, message arrows, and the boxes of states and log records. */
import { element, textWidth } from '../page/markup.ts';
import { colour, type Hue } from '../page/palette.ts';
import type { Picture } from './picture.ts';
import { fontSize } from './picture-labels.ts';
import type { Arrow, Box, Cell, Row, Segment } from './picture-parts.ts';
import {
  axisWidth,
  type Layout,
  labelLines,
  labelOffset,
  linesWidth,
} from './space-time-layout.ts';
import type { HueOf } from './state-hues.ts';
import { round, svgText } from './svg-text.ts';
import { boxHeight, labelsHeight, lineHeight, stackHeight } from './vertical-layout.ts';

export function segmentOf(
  { lane, fromRow, toRow, kind, state, slot = 0 }: Segment,
  { laneX, rowY }: Layout,
  hueOf: HueOf,
): string {
  const x = laneX[lane] ?? 0;
  const [y1, y2] = [rowY[fromRow] ?? 0, rowY[toRow] ?? 0];
  const line = { x1: x, x2: x, y1, y2 };
  switch (kind) {
    case 'down': {
      const band = { x: x - 24, y: y1, width: 48, height: y2 - y1, fill: colour('red') };
      return [
        element('rect', { ...band, 'fill-opacity': 0.13 }),
        element('line', { ...line, stroke: colour('red'), 'stroke-dasharray': '1 6' }),
      ].join('');
    }
    case 'writing':
      return element('line', {
        ...line,
        stroke: colour('ink'),
        'stroke-width': 14,
        'stroke-opacity': 0.35,
        'stroke-dasharray': '2 2',
      });
    case 'timer': {
      const timerX = x + 11 + 5 * slot;
      const points = `${x + 3},${y1 + 2} ${timerX},${y1 + 2} ${timerX},${y2} ${x + 3},${y2}`;
      return element('polyline', { points, fill: 'none', stroke: colour('faint') });
    }
    default:
      return element('line', { ...line, stroke: colour(hueOf(state)), 'stroke-width': 5 });
  }
}

/**
 * The y coordinate at which a message leaves its sender. A timed diagram uses the y of the row. In an untimed one, the
 * arrow starts below the sender's boxes in that row, but above a crash box.
 */
function departureY({ lane, row }: Arrow['from'], { rows }: Picture, layout: Layout): number {
  const { rowY, boxesY, isToScale } = layout;
  const boxes = rows[row]?.cells[lane]?.boxes ?? [];
  if (isToScale || boxes.length === 0) return rowY[row] ?? 0;
  const crashIndex = boxes.findIndex(({ kind }) => kind === 'crash');
  const countBeforeCrash = crashIndex < 0 ? boxes.length : crashIndex;
  return (boxesY[row]?.[lane] ?? 0) + stackHeight(boxes.slice(0, countBeforeCrash));
}

export function arrowOf(arrow: Arrow, picture: Picture, layout: Layout): readonly string[] {
  const { from, to, end } = arrow;
  const { laneX, rowY } = layout;
  const y1 = from.row === to.row ? (rowY[to.row] ?? 0) : departureY(from, picture, layout);
  const x1 = laneX[from.lane] ?? 0;
  const [targetX, targetY] = [laneX[to.lane] ?? 0, rowY[to.row] ?? 0];
  const length = Math.hypot(targetX - x1, targetY - y1) || 1;
  const [ux, uy] = [(targetX - x1) / length, (targetY - y1) / length];
  const endGap = end === 'delivered' ? 4 : 16;
  const [x2, y2] = [targetX - ux * endGap, targetY - uy * endGap];
  const tone = end === 'lost' ? colour('red') : colour('ink');
  const line = element('line', {
    x1,
    y1,
    x2,
    y2,
    stroke: tone,
    'stroke-width': 1.4,
    'stroke-dasharray': end === 'in flight' ? '4 4' : undefined,
    opacity: arrow.isRepeat === true ? 0.3 : undefined,
  });
  const pointAt = (along: number, across: number): string =>
    `${round(x2 + ux * along - uy * across)},${round(y2 + uy * along + ux * across)}`;
  if (end === 'lost') {
    const d = `M${pointAt(-5, -5)}L${pointAt(5, 5)}M${pointAt(-5, 5)}L${pointAt(5, -5)}`;
    return [
      line,
      element('path', { d, class: 'lost', stroke: tone, 'stroke-width': 2.2, fill: 'none' }),
    ];
  }
  if (end === 'in flight') return [line];
  return [
    line,
    element('polygon', {
      points: `${pointAt(0, 0)} ${pointAt(-9, 4)} ${pointAt(-9, -4)}`,
      fill: tone,
    }),
  ];
}

/** Callout lines that connect labels which were moved down to their actual position on the time axis. */
export function leaderLines({ laneX, rowY, boxesY }: Layout): readonly string[] {
  return boxesY.flatMap((cells, row) =>
    cells.flatMap((y2, lane) => {
      const [x, y1] = [laneX[lane] ?? 0, rowY[row] ?? 0];
      if (y2 - y1 < 16) return [];
      const line = element('line', { x1: x, x2: x, y1, y2, stroke: colour('ink') });
      return [line, element('circle', { cx: x, cy: y1, r: 3, fill: colour('ink') })];
    }),
  );
}

export function rowOf(row: Row, index: number, layout: Layout, hueOf: HueOf): readonly string[] {
  const { laneX, boxesY, bannerY, width } = layout;
  const banners = layout.banners[index] ?? [];
  const top = bannerY[index] ?? 0;
  const bannerX = axisWidth + (width - axisWidth) / 2;
  const elements: string[] = [];
  if (row.kind === 'repeated') {
    const band = { x: axisWidth, y: top - 2, width: width - axisWidth - 6 };
    const height = banners.length * lineHeight + 8;
    elements.push(element('rect', { ...band, height, class: 'paper' }));
  }
  for (const [line, banner] of banners.entries()) {
    const halfWidth = textWidth(banner, fontSize * 1.06) / 2 + 6;
    const background = { x: bannerX - halfWidth, y: top + line * lineHeight, width: 2 * halfWidth };
    elements.push(
      element('rect', { ...background, height: lineHeight + 2, class: 'paper' }),
      svgText(banner, bannerX, top + 12 + line * lineHeight, 'middle', 'banner'),
    );
  }
  for (const [lane, cell] of row.cells.entries())
    elements.push(...cellOf(cell, laneX[lane] ?? 0, boxesY[index]?.[lane] ?? 0, hueOf));
  return elements;
}

/** Draws one cell: message labels above `y` beside the lane, and boxes below `y` on the lane. */
function cellOf({ arrivals, boxes }: Cell, x: number, y: number, hueOf: HueOf): readonly string[] {
  const labels = arrivals.flatMap((arrival, index) => {
    const isLeft = arrival.side === 'left';
    const stacked = arrivals.slice(0, index + 1).filter(({ side }) => side === arrival.side);
    const top = y - 8 - labelsHeight(stacked);
    const edge = isLeft ? x - labelOffset(arrival) : x + labelOffset(arrival);
    return labelLines(arrival).flatMap((line, lineIndex) => {
      const [width, lineY] = [linesWidth([line]), top + lineIndex * lineHeight];
      const background = { x: isLeft ? edge - width : edge, y: lineY, width, height: lineHeight };
      return [
        element('rect', { ...background, class: 'paper', 'fill-opacity': 0.85 }),
        svgText(line, edge, lineY + 11, isLeft ? 'end' : 'start'),
      ];
    });
  });
  return [
    ...labels,
    ...boxes.flatMap((box, index) => boxOf(box, x, y + stackHeight(boxes.slice(0, index)), hueOf)),
  ];
}

const boxHues: Partial<Record<Box['kind'], Hue>> = {
  crash: 'red',
  conflict: 'red',
  restart: 'green',
};

function boxOf(box: Box, x: number, y: number, hueOf: HueOf): readonly string[] {
  const isState = box.kind === 'state';
  const hue = isState ? hueOf(box.state) : boxHues[box.kind];
  const width = linesWidth(box.lines) + 12;
  const rect = {
    x: x - width / 2,
    y,
    width,
    height: boxHeight(box),
    rx: isState ? 9 : 3,
    fill: colour('paper'),
  };
  const lines = box.lines.map((line, index) =>
    svgText(
      line,
      x,
      y + 13 + index * lineHeight,
      'middle',
      hue === undefined ? 'faint' : undefined,
    ),
  );
  if (hue === undefined) return [element('rect', rect), ...lines];
  return [
    element('rect', { ...rect, stroke: colour(hue), 'stroke-width': isState ? 1.5 : 2.5 }),
    element('rect', { ...rect, fill: colour(hue), 'fill-opacity': 0.16 }),
    ...lines,
  ];
}
