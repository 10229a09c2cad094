/** Draws the events of a space-time diagram: lanes, message arrows, and the boxes of states and log records. */
import { element } from '../page/markup.ts';
import { colour, type Hue } from '../page/palette.ts';
import type { Point } from './arrow-paths.ts';
import type { Arrow, Box, Row, Segment } from './picture-parts.ts';
import { tornBand } from './space-time-frame.ts';
import { axisWidth, boxWidth, type Layout } from './space-time-layout.ts';
import type { HueOf } from './state-hues.ts';
import { round, svgText } from './svg-text.ts';
import { lineHeight, stackOf } from './vertical-layout.ts';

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

export function arrowOf({ end, isRepeat }: Arrow, path: readonly Point[]): readonly string[] {
  const [last, target] = path.slice(-2) as [Point, Point];
  const length = Math.hypot(target.x - last.x, target.y - last.y) || 1;
  const [ux, uy] = [(target.x - last.x) / length, (target.y - last.y) / length];
  const endGap = end === 'delivered' ? 3 : 18;
  const [x2, y2] = [target.x - ux * endGap, target.y - uy * endGap];
  const tone = end === 'lost' ? colour('red') : colour('ink');
  const corners = [...path.slice(0, -1), { x: x2, y: y2 }];
  const line = element('path', {
    d: `M${corners.map(({ x, y }) => `${round(x)},${round(y)}`).join('L')}`,
    class: 'arrow',
    fill: 'none',
    stroke: tone,
    'stroke-width': 1.3,
    'stroke-linejoin': 'round',
    'stroke-dasharray': end === 'in flight' ? '4 4' : undefined,
    opacity: isRepeat === true ? 0.3 : undefined,
  });
  const pointAt = (along: number, across: number): string =>
    `${round(x2 + ux * along - uy * across)},${round(y2 + uy * along + ux * across)}`;
  if (end === 'lost') {
    const d = `M${pointAt(-4, -4)}L${pointAt(4, 4)}M${pointAt(-4, 4)}L${pointAt(4, -4)}`;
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

export function rowOf(row: Row, index: number, layout: Layout, hueOf: HueOf): readonly string[] {
  const { laneX, rowY, bannerY, width } = layout;
  const banners = layout.banners[index] ?? [];
  const top = bannerY[index] ?? 0;
  const bannerX = axisWidth + (width - axisWidth) / 2;
  const elements: string[] = [];
  if (row.kind === 'repeated')
    elements.push(tornBand(top - 6, banners.length * lineHeight + 14, width));
  for (const [line, banner] of banners.entries())
    elements.push(svgText(banner, bannerX, top + 12 + line * lineHeight, 'middle', 'banner'));
  for (const [lane, cell] of row.cells.entries())
    for (const { box, top: offset, bottom } of stackOf(cell))
      elements.push(
        ...boxOf(box, laneX[lane] ?? 0, (rowY[index] ?? 0) + offset, bottom - offset, hueOf),
      );
  return elements;
}

const boxHues: Partial<Record<Box['kind'], Hue>> = {
  crash: 'red',
  cut: 'red',
  conflict: 'red',
  restart: 'green',
};

const textClasses: Partial<Record<Box['kind'], string>> = {
  lost: 'red',
  note: 'faint',
  disk: 'faint',
  force: 'faint',
};

function boxOf(box: Box, x: number, y: number, height: number, hueOf: HueOf): readonly string[] {
  const isState = box.kind === 'state';
  const hue = isState ? hueOf(box.state) : boxHues[box.kind];
  const width = boxWidth(box);
  const rect = {
    x: x - width / 2,
    y,
    width,
    height,
    rx: isState ? 9 : 3,
    fill: colour('paper'),
  };
  const lines = box.lines.map((line, index) =>
    svgText(line, x, y + 13 + index * lineHeight, 'middle', textClasses[box.kind]),
  );
  // Plain text also hides the bit of the lane between itself and the next label.
  if (hue === undefined)
    return [element('rect', { ...rect, height: height + 2.5, rx: undefined }), ...lines];
  return [
    element('rect', { ...rect, stroke: colour(hue), 'stroke-width': isState ? 1.5 : 2.5 }),
    element('rect', { ...rect, fill: colour(hue), 'fill-opacity': 0.16 }),
    ...lines,
  ];
}
