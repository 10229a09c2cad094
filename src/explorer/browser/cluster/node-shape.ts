/** The drawing of one node: its name and state, its badge, and its first list in miniature. */
import { truncateText } from '../../../reports/story/words.ts';
import type { NodePanel } from '../../cluster/protocol.ts';
import { svg } from '../dom.ts';
import { nodeHeight } from './geometry.ts';
import { cellClass } from './node-list.ts';

const characterWidth = 6.8;
const cellPitch = 8;

/** `action` says what a click does. The caller sets the width of `timer`. */
export function nodeShape(
  { id, state, badge, processes }: NodePanel,
  width: number,
  action: string,
) {
  const [left, top] = [-width / 2, -nodeHeight / 2];
  const maxCharacters = Math.floor(width / characterWidth);
  const box = { x: left, y: top, width, height: nodeHeight, rx: 9 };
  const timer = svg('rect', { class: 'timer', x: left + 8, y: -top - 6, height: 3, width: 0 });
  const shortState = state.length > maxCharacters ? (state.split('.').at(-1) ?? '') : state;
  const [, cells = []] =
    processes.flatMap(({ lists }) => lists).find(([, list]) => list.length > 0) ?? [];
  const parts = [
    svg('title', {}, `${id}: ${[state, badge].filter(Boolean).join(', ')}. ${action}`),
    svg('rect', { ...box, class: 'paper' }),
    svg('rect', { ...box, class: 'box' }),
    svg('text', { y: state === '' ? 4 : -3, class: 'name' }, truncateText(id, maxCharacters)),
    svg('text', { y: 12 }, truncateText(shortState, maxCharacters)),
    timer,
    ...(badge === '' ? [] : badgeShape(truncateText(badge, maxCharacters), -left + 4, top)),
    ...cells.slice(-Math.floor((width - 8) / cellPitch)).map((cell, index) =>
      svg('rect', {
        class: `mini ${cellClass(cell)}`,
        x: left + 5 + index * cellPitch,
        y: -top + 4,
        width: 5.5,
        height: 6,
        rx: 1,
      }),
    ),
  ];
  return { parts, timer };
}

function badgeShape(text: string, right: number, y: number): readonly SVGElement[] {
  const width = text.length * 6 + 10;
  return [
    svg('rect', { class: 'badge', x: right - width, y: y - 10, width, height: 15, rx: 7.5 }),
    svg('text', { class: 'badge-text', x: right - width / 2, y: y + 1.3 }, text),
  ];
}
