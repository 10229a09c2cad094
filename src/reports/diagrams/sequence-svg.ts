/** Draws the sequence diagram of a trace as SVG, for pages that have no Mermaid. */
import { breakIntoLines, element, escapeHtml, textWidth } from '../page/markup.ts';
import { colour } from '../page/palette.ts';
import type { Sequence, SequenceItem } from '../trace/sequence.ts';

const fontSize = 13;
const lineHeight = 17;
const headHeight = 30;

const laneWidths = { least: 112, most: 300 };

/** The diagram is `preferredWidth` wide, unless its lanes would then be too narrow or needlessly wide. */
export function sequenceSvg(
  { participants, items }: Sequence,
  label: string,
  preferredWidth: number,
): string {
  const count = Math.max(1, participants.length);
  const laneWidth = Math.max(
    Math.min(Math.max(preferredWidth / count, laneWidths.least), laneWidths.most),
    ...participants.map((name) => textWidth(name, fontSize) + 32),
  );
  const width = Math.ceil(count * laneWidth);
  const xOf = (lane: string) => (participants.indexOf(lane) + 0.5) * laneWidth;
  const shapes: string[] = [];
  let [y, loopTop] = [headHeight + 12, 0];
  for (const item of items) {
    if (item.kind === 'loop') loopTop = y;
    if (item.kind === 'end') shapes.push(box(2, loopTop, width - 4, y - loopTop, 'none', 'amber'));
    const { shape, height } = draw(item, y, { width, laneWidth, xOf });
    shapes.push(shape);
    y += height + 8;
  }
  const lanes = participants.map((name) => {
    const [x, size] = [xOf(name), textWidth(name, fontSize) + 24];
    return [
      element('path', { d: `M${x} ${headHeight}V${y}`, stroke: colour('line') }),
      box(x - size / 2, 1, size, headHeight - 1, colour('paper'), 'slate'),
      text([name], x, 7, 'ink'),
    ].join('');
  });
  const frame = { viewBox: `0 0 ${width} ${y}`, width, height: y };
  return element(
    'svg',
    { ...frame, role: 'img', 'aria-label': label, 'font-size': fontSize, 'text-anchor': 'middle' },
    [...lanes, ...shapes].join(''),
  );
}

interface Layout {
  readonly width: number;
  readonly laneWidth: number;
  xOf(lane: string): number;
}

function draw(item: SequenceItem, top: number, { width, laneWidth, xOf }: Layout) {
  if (item.kind === 'note') {
    const [lane] = item.over;
    const x = lane === undefined ? width / 2 : xOf(lane);
    const room = Math.min(lane === undefined ? width : 2 * laneWidth, 2 * x, 2 * (width - x));
    const lines = linesOf(item.text, room - 20);
    const size = Math.max(...lines.map((line) => textWidth(line, fontSize))) + 16;
    const height = lines.length * lineHeight + 8;
    const border = lane === undefined ? 'slate' : 'line';
    const shape = box(x - size / 2, top, size, height, colour('band'), border);
    return { shape: shape + text(lines, x, top + 4, 'ink'), height };
  }
  if (item.kind !== 'arrow')
    return item.kind === 'loop'
      ? { shape: text([`repeats ${item.text}`], width / 2, top + 4, 'amber'), height: lineHeight }
      : { shape: '', height: 0 };
  // A call of a lane to itself comes from beside it.
  const [to, isOwn] = [xOf(item.to), item.from === item.to];
  const from = isOwn ? to - laneWidth / 3 : xOf(item.from);
  const lines = linesOf(item.text, (isOwn ? laneWidth / 2 : Math.abs(to - from)) - 16);
  const y = top + lines.length * lineHeight + 3;
  const back = from < to ? -7 : 7;
  const stroke = colour(item.isLost ? 'red' : item.isReply ? 'faint' : 'ink');
  const tip = item.isLost
    ? `M${to + 2 * back} ${y - 5}l${-back} 10m${back} 0l${-back} -10`
    : `M${to + back} ${y - 4}L${to} ${y}l${back} 4`;
  const line = `M${from} ${y}H${item.isLost ? to + 1.5 * back : to}`;
  const shape = [
    text(lines, (from + to) / 2, top, item.isReply ? 'faint' : 'ink', true),
    element('path', { d: line, stroke, 'stroke-dasharray': item.isReply ? '5 3' : undefined }),
    element('path', { d: tip, stroke, fill: 'none', 'stroke-width': 1.5 }),
  ].join('');
  return { shape, height: y - top + 2 };
}

/** A word that is wider than a line, such as an identifier, is broken anywhere. */
function linesOf(content: string, widthPx: number): readonly string[] {
  return content
    .split('\n')
    .flatMap((line) => breakIntoLines(line, fontSize, widthPx))
    .flatMap((line) => {
      // The width of a text is an upper estimate, and a label may touch a lifeline.
      if (textWidth(line, fontSize) <= 1.2 * widthPx) return line;
      const parts = [''];
      for (const character of line)
        if (textWidth(parts.at(-1) + character, fontSize) > widthPx) parts.push(character);
        else parts[parts.length - 1] += character;
      return parts;
    });
}

function box(x: number, y: number, width: number, height: number, fill: string, border: Colour) {
  return element('rect', { x, y, width, height, rx: 6, fill, stroke: colour(border) });
}

type Colour = Parameters<typeof colour>[0];

/** The halo hides a lifeline behind the text. */
function text(lines: readonly string[], x: number, top: number, fill: Colour, hasHalo = false) {
  const halo = hasHalo && { stroke: colour('paper'), 'stroke-width': 5, 'paint-order': 'stroke' };
  return lines
    .map((line, at) => {
      const place = { x, y: top + (at + 1) * lineHeight - 4 };
      return element('text', { ...place, fill: colour(fill), ...halo }, escapeHtml(line));
    })
    .join('');
}
