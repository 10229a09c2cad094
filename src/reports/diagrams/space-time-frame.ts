/** Draws the frame of a space-time diagram: title, time axis, partitions, node names, legend and tooltips. */
import { element, escapeHtml, textWidth } from '../page/markup.ts';
import { colour } from '../page/palette.ts';
import type { Picture } from './picture.ts';
import { fontSize } from './picture-labels.ts';
import type { Row } from './picture-parts.ts';
import { axisWidth, type Layout, legendLines, titleLineHeight } from './space-time-layout.ts';
import { svgText } from './svg-text.ts';
import { lineHeight, pauseHeight } from './vertical-layout.ts';

export function titleOf({ titleLines }: Layout): readonly string[] {
  return titleLines.map((line, index) =>
    svgText(
      line.text,
      12,
      20 + index * titleLineHeight,
      'start',
      line.isViolation ? 'violation' : 'title',
    ),
  );
}

/** The shaded band that marks a period in which network links are cut. */
export function bandOf({ fromRow, toRow }: Picture['cuts'][number], layout: Layout): string {
  const { rowY, width, bottom } = layout;
  const top = rowY[fromRow] ?? 0;
  return element('rect', {
    x: axisWidth,
    y: top,
    width: width - axisWidth - 6,
    rx: 4,
    height: (rowY[toRow] ?? bottom) - top,
    fill: colour('band'),
    stroke: colour('red'),
    'stroke-dasharray': '5 4',
  });
}

/** Rounds the time to one decimal if it is too wide for the axis. */
function axisLabel(time: string): string {
  if (textWidth(time, fontSize) <= axisWidth - 16) return time;
  return time.replace(/\d+\.\d+/, (time) => String(Math.round(Number(time) * 10) / 10));
}

/** The time axis: a label and a grid line for each row, skipping labels that would overlap. */
export function axisOf(rows: readonly Row[], { rowY, laneX, width }: Layout): readonly string[] {
  let lastLabelY = 0;
  return rows.flatMap(({ kind, when }, index) => {
    const y = rowY[index] ?? 0;
    if (kind === 'repeated' || when === '' || y < lastLabelY + 13) return [];
    lastLabelY = y;
    const line = { x1: axisWidth - 10, x2: laneX.at(-1) ?? width, y1: y, y2: y };
    return [
      svgText(axisLabel(when), axisWidth - 16, y + 4, 'end', 'faint'),
      element('line', { ...line, stroke: colour('line'), 'stroke-dasharray': '2 4' }),
    ];
  });
}

/** An omitted idle period, drawn as a break in the diagram. */
export function pauseOf({ y, words }: Layout['pauses'][number], { width }: Layout): string {
  const left = axisWidth - 14;
  const teeth = Math.floor((width - 4 - left) / 16);
  const edge = 'l8 4 8-4'.repeat(teeth).replaceAll('-4l', '-4 ');
  const returnPath = 'l-8 4-8-4'.repeat(teeth).replaceAll('-4l', '-4');
  const bottomY = y + pauseHeight - 4;
  const line = { fill: 'none', stroke: colour('line') };
  return [
    element('path', { d: `M${left} ${y}${edge}V${bottomY}${returnPath}z`, class: 'paper' }),
    element('path', { ...line, d: `M${left} ${y}${edge}M${left} ${bottomY}${edge}` }),
    svgText(words, axisWidth + (width - axisWidth) / 2, y + 15, 'middle', 'faint'),
  ].join('');
}

/** The node names, drawn on top so that a page can keep them visible while it scrolls. */
export function headsOf({ lanes }: Picture, { laneX, headY, width }: Layout): string {
  return element(
    'g',
    { class: 'heads' },
    [
      element('rect', { x: 0, y: headY - 2, width, height: 24, class: 'paper' }),
      ...lanes.map((lane, index) => svgText(lane, laneX[index] ?? 0, headY + 14, 'middle', 'head')),
    ].join(''),
  );
}

export function legendOf(picture: Picture, layout: Layout): readonly string[] {
  const { width, bottom } = layout;
  return legendLines(picture, layout, width).map((line, index) =>
    svgText(line, 12, bottom + 18 + index * lineHeight, 'start', 'faint'),
  );
}

/**
 * The hit area of a row, with the description of its events. SVG viewers show the description as a tooltip, and the
 * page's slider steps through these areas.
 */
export function momentOf({ rows }: Picture, index: number, layout: Layout): string {
  const { rowY, rowEnd, width, bottom } = layout;
  const { when, sentences, banners, states } = rows[index] as Row;
  const y = rowY[index] ?? 0;
  const before = rows[index - 1]?.states;
  const area = { x: 0, y, width, height: Math.max(1, (rowY[index + 1] ?? bottom) - y) };
  const tooltip = [...sentences, ...banners].join(' ').replaceAll('->', '→');
  return element(
    'rect',
    {
      ...area,
      class: 'moment',
      fill: 'none',
      'pointer-events': 'all',
      'data-when': when,
      'data-end': rowEnd[index],
      'data-states':
        before !== undefined && before.join('\n') === states.join('\n')
          ? undefined
          : JSON.stringify(states),
    },
    tooltip === '' ? '' : element('title', {}, escapeHtml(tooltip)),
  );
}
