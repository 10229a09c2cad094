/** Draws the frame of a space-time diagram: title, time axis, partitions, node names, legend and tooltips. */
import { element, escapeHtml, textWidth } from '../page/markup.ts';
import { colour } from '../page/palette.ts';
import type { Picture } from './picture.ts';
import { fontSize } from './picture-labels.ts';
import type { Row } from './picture-parts.ts';
import { axisWidth, type Layout, legendLines, titleLineHeight } from './space-time-layout.ts';
import { round, svgText } from './svg-text.ts';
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

/** The time axis: a grid line for each row, which bends down if the row has moved, and the labels that have room. */
export function axisOf(
  rows: readonly Row[],
  { rowY, tickY, laneX, width }: Layout,
): readonly string[] {
  let lastLabelY = 0;
  return rows.flatMap(({ kind, when }, index) => {
    const [tick, y] = [tickY[index] ?? 0, rowY[index] ?? 0];
    if (kind === 'repeated' || when === '') return [];
    const d = `M${axisWidth - 13} ${round(tick)}h3L${axisWidth + 4} ${round(y)}H${round(laneX.at(-1) ?? width)}`;
    const line = element('path', {
      d,
      class: 'tick',
      fill: 'none',
      stroke: colour('line'),
      'stroke-dasharray': '2 3',
    });
    if (tick < lastLabelY + 13) return [line];
    lastLabelY = tick;
    return [svgText(axisLabel(when), axisWidth - 16, tick + 4, 'end', 'faint'), line];
  });
}

/** An omitted idle period, drawn as a break in the diagram. Its label is left of the first lane, where no arrow passes. */
export function pauseOf({ y, words }: Layout['pauses'][number], { width }: Layout): string {
  return tornBand(y, pauseHeight, width) + svgText(words, 12, y + 15, 'start', 'faint');
}

/** A band with torn edges, which stands for a part of the run that is left out. */
export function tornBand(y: number, height: number, width: number): string {
  const left = 6;
  const teeth = Math.floor((width - 4 - left) / 16);
  const edge = 'l8 4 8-4'.repeat(teeth).replaceAll('-4l', '-4 ');
  const returnPath = 'l-8 4-8-4'.repeat(teeth).replaceAll('-4l', '-4');
  const [top, bottom] = [round(y), round(y + height - 4)];
  const line = { fill: 'none', stroke: colour('line') };
  return [
    element('path', { d: `M${left} ${top}${edge}V${bottom}${returnPath}z`, class: 'paper' }),
    element('path', { ...line, d: `M${left} ${top}${edge}M${left} ${bottom}${edge}` }),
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
