/** The drawing of one node: its name and state, its badge, and its first list in miniature. */
import { truncateText } from '../../../reports/story/words.ts';
import type { NodePanel } from '../../cluster/protocol.ts';
import { svg } from '../dom.ts';
import { nodeHeight } from './geometry.ts';
import { cellClass } from './node-list.ts';

const characterWidth = 6.8;
const cellPitch = 8;

/** The box is never replaced, since a click that began on it would be lost while the node changes. */
export class NodeShape {
  readonly group: SVGElement;
  readonly #width: number;
  readonly #title = svg('title', {});
  readonly #labels = svg('g', { class: 'labels' });
  readonly #timer: SVGElement;
  #key = '';

  constructor(group: SVGElement, width: number) {
    this.group = group;
    this.#width = width;
    const box = { x: -width / 2, y: -nodeHeight / 2, width, height: nodeHeight, rx: 9 };
    this.#timer = svg('rect', { class: 'timer', x: box.x + 8, y: -box.y - 6, height: 3, width: 0 });
    group.append(
      this.#title,
      svg('rect', { ...box, class: 'paper' }),
      svg('rect', { ...box, class: 'box' }),
      this.#timer,
      this.#labels,
    );
  }

  draw({ id, isUp, state, hue, badge, processes }: NodePanel): void {
    const [, list = []] =
      processes.flatMap(({ lists }) => lists).find(([, cells]) => cells.length > 0) ?? [];
    const cells = list.slice(-Math.floor((this.#width - 8) / cellPitch)).map(cellClass);
    const key = JSON.stringify([isUp, state, hue, badge, cells]);
    if (key === this.#key) return;
    this.#key = key;
    const [left, top] = [-this.#width / 2, -nodeHeight / 2];
    const maxCharacters = Math.floor(this.#width / characterWidth);
    const shortState = state.length > maxCharacters ? (state.split('.').at(-1) ?? '') : state;
    this.group.setAttribute('class', `node ${isUp ? hue : 'red down'}`);
    this.group.setAttribute('data-state', state);
    this.#title.textContent = `${id}: ${[state, badge].filter(Boolean).join(', ') || 'up'}. ${isUp ? 'Crash' : 'Restart'} ${id}`;
    this.#labels.replaceChildren(
      svg('text', { y: state === '' ? 4 : -3, class: 'name' }, truncateText(id, maxCharacters)),
      svg('text', { y: 12 }, truncateText(shortState, maxCharacters)),
      ...(badge === '' ? [] : badgeShape(truncateText(badge, maxCharacters), -left + 4, top)),
      ...cells.map((cell, index) =>
        svg('rect', {
          class: `mini ${cell}`,
          x: left + 5 + index * cellPitch,
          y: -top + 4,
          width: 5.5,
          height: 6,
          rx: 1,
        }),
      ),
    );
  }

  /** `fraction` is the part of the timer's duration that is left. */
  drawTimer(fraction: number): void {
    this.#timer.setAttribute('width', (fraction * (this.#width - 16)).toFixed(1));
  }
}

function badgeShape(text: string, right: number, y: number): readonly SVGElement[] {
  const width = text.length * 6 + 10;
  return [
    svg('rect', { class: 'badge', x: right - width, y: y - 10, width, height: 15, rx: 7.5 }),
    svg('text', { class: 'badge-text', x: right - width / 2, y: y + 1.3 }, text),
  ];
}
