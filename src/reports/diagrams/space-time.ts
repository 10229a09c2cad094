/**
 * Space-time diagrams as standalone SVG: a lane for each node, time downwards, arrows for messages (Lamport
 * 1978).
 */
import { validateOptions } from '../../model/data/fields.ts';
import { element } from '../page/markup.ts';
import { type Hue, paletteCss } from '../page/palette.ts';
import { portableSvg } from '../page/portable-svg.ts';
import type { TraceSource } from '../story/story.ts';
import { pathOf } from './arrow-paths.ts';
import { type Picture, pictureOf } from './picture.ts';
import { fontSize } from './picture-labels.ts';
import { arrowOf, rowOf, segmentOf } from './space-time-events.ts';
import {
  axisOf,
  bandOf,
  headsOf,
  legendOf,
  momentOf,
  pauseOf,
  titleOf,
} from './space-time-frame.ts';
import { type Layout, layoutOf } from './space-time-layout.ts';
import { huesOf } from './state-hues.ts';

export interface SpaceTimeOptions {
  /** The title above the lanes, which is also the accessible name. */
  readonly title?: string;
  /** The colours of states by name. Other states get colours in the order in which they appear. */
  readonly hues?: Readonly<Record<string, Hue>>;
  /**
   * The maximum number of rows drawn, after repetitions are collapsed. The diagram notes how much is omitted. Default:
   * 40.
   */
  readonly rows?: number;
}

export const spaceTimeOptionNames = { title: true, hues: true, rows: true } as const;

/**
 * The space-time diagram of a run that kept its trace, or of a replay.
 *
 *     spaceTimeSvg(run(system, { seed: 1, scenario: 'coordinator-crash', trace: true }))
 */
export function spaceTimeSvg(source: TraceSource, options: SpaceTimeOptions = {}): string {
  validateOptions('spaceTimeSvg', options, spaceTimeOptionNames);
  const picture = pictureOf(source, options.rows ?? 40);
  const name = `Space-time diagram of ${source.system}`;
  return renderPicture(picture, layoutOf(picture, options.title), { name, ...options });
}

/**
 * The y coordinate of each row in the diagram from {@link spaceTimeSvg}, with the number of steps up to and including
 * that row.
 */
export function momentPositions(
  source: TraceSource,
  { rows = 40, title }: SpaceTimeOptions = {},
): readonly { readonly y: number; readonly decisions: number }[] {
  const picture = pictureOf(source, rows);
  const { rowY } = layoutOf(picture, title);
  return picture.rows.map(({ decisions }, index) => ({ y: rowY[index] ?? 0, decisions }));
}

/** Renders the picture as SVG. `extraMarkup` is drawn above the arrows and beneath the labels. */
export function renderPicture(
  picture: Picture,
  layout: Layout,
  options: SpaceTimeOptions & { readonly name?: string },
  extraMarkup = '',
): string {
  const hueOf = huesOf(picture, options.hues ?? {});
  const { width, height } = layout;
  const svg = element(
    'svg',
    {
      xmlns: 'http://www.w3.org/2000/svg',
      viewBox: `0 0 ${Math.ceil(width)} ${Math.ceil(height)}`,
      width: Math.ceil(width),
      height: Math.ceil(height),
      class: 'space-time',
      role: 'img',
      'aria-label': options.title ?? options.name,
    },
    [
      element('style', {}, styles),
      element('rect', { width: '100%', height: '100%', class: 'paper' }),
      ...titleOf(layout),
      ...picture.cuts.map((cut) => bandOf(cut, layout)),
      ...axisOf(picture.rows, layout),
      ...picture.segments.map((segment) => segmentOf(segment, layout, hueOf)),
      ...layout.pauses.map((pause) => pauseOf(pause, layout)),
      ...picture.arrows.flatMap((arrow, index) =>
        arrowOf(arrow, pathOf(arrow, index, picture, layout)),
      ),
      extraMarkup,
      ...picture.rows.flatMap((row, index) => rowOf(row, index, layout, hueOf)),
      ...legendOf(picture, layout),
      ...picture.rows.map((_, index) => momentOf(picture, index, layout)),
      headsOf(picture, layout),
    ].join(''),
  );
  return portableSvg(svg);
}

const styles = [
  paletteCss('.space-time'),
  '.space-time{max-width:100%;height:auto}',
  `.space-time text{font:${fontSize}px ui-sans-serif,system-ui,-apple-system,"Segoe UI",Roboto,"DejaVu Sans",sans-serif;fill:var(--cp-ink)}`,
  '.space-time .paper{fill:var(--cp-paper)}.space-time .faint{fill:var(--cp-faint)}.space-time .red{fill:var(--cp-red)}',
  '.space-time .head,.space-time .title,.space-time .banner{font-weight:600}',
  '.space-time .violation{font-weight:600;fill:var(--cp-red)}',
].join('');
