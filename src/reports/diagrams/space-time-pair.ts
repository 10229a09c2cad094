/** Two space-time diagrams of runs with a common prefix, aligned at the first step that differs. */
import { element } from '../page/markup.ts';
import { colour } from '../page/palette.ts';
import type { TraceSource } from '../story/story.ts';
import { pictureOf } from './picture.ts';
import { renderPicture, type SpaceTimeOptions } from './space-time.ts';
import { axisWidth, type Layout, layoutOf } from './space-time-layout.ts';

/** Draws two runs as aligned SVG diagrams. `commonLength` is the number of steps in their common prefix. */
export function spaceTimePair(
  runs: readonly [TraceSource, TraceSource],
  commonLength: number,
  options: Omit<SpaceTimeOptions, 'title'> & { readonly titles: readonly [string, string] },
): readonly [string, string] {
  const pictures = runs.map((run) => pictureOf(run, options.rows ?? 40, commonLength));
  const splitRows = pictures.map(({ split, rows }) => split ?? rows.length - 1);
  const unaligned = pictures.map((picture, index) => layoutOf(picture, options.titles[index]));
  const y = Math.max(
    ...unaligned.map(({ rowTop }, index) => rowTop[splitRows[index] as number] ?? 0),
  );
  const [firstSvg, secondSvg] = pictures.map((picture, index) => {
    const title = options.titles[index] as string;
    const { scale } = unaligned[index] as Layout;
    const layout = layoutOf(picture, title, { row: splitRows[index] as number, y, scale });
    const line = element('line', {
      x1: axisWidth - 10,
      x2: layout.width - 6,
      y1: y - 4,
      y2: y - 4,
      stroke: colour('violet'),
      'stroke-width': 3,
      class: 'difference',
    });
    return renderPicture(picture, layout, { ...options, title }, line);
  });
  return [firstSvg as string, secondSvg as string];
}
