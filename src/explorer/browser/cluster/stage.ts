/** Draws the nodes, links and messages as clickable SVG elements. */
import type { ClusterAction, Flight, Frame, NodePanel } from '../../cluster/protocol.ts';
import {
  interpolate,
  nodeHeight,
  offsetFromLine,
  type Point,
  partitionLine,
  pointOnLink,
  type Ring,
  ringOf,
} from './geometry.ts';

type Attributes = Readonly<Record<string, string | number>>;

function svg(
  tag: string,
  attributes: Attributes,
  ...children: readonly (Node | string)[]
): SVGElement {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children);
  return element;
}

const line = (a: Point, b: Point, className: string): SVGElement =>
  svg('line', { x1: a.x, y1: a.y, x2: b.x, y2: b.y, class: className });

/** With more nodes than this, intact links are hidden unless hovered or focused. */
const maxNodesWithLinks = 8;
const maxMessages = 200;
const maxLabels = 12;

export class Stage {
  readonly element = svg('svg', {
    class: 'stage',
    role: 'group',
    'aria-label': 'Nodes, links and messages',
  });
  readonly #ring: Ring;
  readonly #nodes = new Map<
    string,
    { readonly group: SVGElement; timer?: SVGElement; key?: string }
  >();
  readonly #links: { readonly a: string; readonly b: string; readonly group: SVGElement }[] = [];
  readonly #partitionLayer = svg('g', {});
  readonly #messageLayer = svg('g', {});
  readonly #messages = new Map<string, SVGElement>();
  readonly #dispatch: (action: ClusterAction) => void;
  #frame: Frame | undefined;

  constructor(ids: readonly string[], dispatch: (action: ClusterAction) => void) {
    this.#dispatch = dispatch;
    this.#ring = ringOf(ids);
    const { width, height } = this.#ring;
    this.element.setAttribute('viewBox', `0 0 ${width} ${height}`);
    const links = svg('g', { class: ids.length > maxNodesWithLinks ? 'many' : '' });
    const nodes = svg('g', {});
    for (const [index, a] of ids.entries()) {
      nodes.append(this.#node(a));
      for (const b of ids.slice(index + 1)) links.append(this.#link(a, b));
    }
    this.element.append(links, this.#partitionLayer, nodes, this.#messageLayer);
  }

  /** Draws the frame at time `atUs`. With `isStatic`, there is no animation between steps. */
  draw(frame: Frame, flights: readonly Flight[], atUs: number, isStatic: boolean): void {
    if (frame !== this.#frame) {
      const haveCutsChanged = String(frame.cuts) !== String(this.#frame?.cuts);
      this.#frame = frame;
      for (const node of frame.nodes) this.#drawNode(node);
      if (haveCutsChanged) this.#drawLinks();
    }
    this.#drawTimers(frame, isStatic ? frame.atUs : atUs);
    this.#drawMessages(
      flights.filter(({ from, to }) => from !== to).slice(0, maxMessages),
      atUs,
      isStatic,
    );
  }

  #positionOf(id: string): Point {
    return this.#ring.positions.get(id) ?? { x: 0, y: 0 };
  }

  #isCut(from: string, to: string): boolean {
    return this.#frame?.cuts.some(([a, b]) => a === from && b === to) === true;
  }

  #button(attributes: Attributes, action: () => ClusterAction): SVGElement {
    const group = svg('g', { ...attributes, role: 'button', tabindex: 0 });
    // Messages react to pointerdown, because a moving message may have left the pointer before the click completes.
    const pressEvent = attributes.class === 'message' ? 'pointerdown' : 'click';
    group.addEventListener(pressEvent, () => this.#dispatch(action()));
    group.addEventListener('keydown', (event) => {
      if (event.key !== 'Enter' && event.key !== ' ') return;
      event.preventDefault();
      event.stopPropagation();
      this.#dispatch(action());
    });
    return group;
  }

  #node(id: string): SVGElement {
    const { x, y } = this.#positionOf(id);
    const group = this.#button({ 'data-node': id, transform: `translate(${x} ${y})` }, () => ({
      type: this.#frame?.nodes.find((node) => node.id === id)?.isUp ? 'crash' : 'restart',
      node: id,
    }));
    this.#nodes.set(id, { group });
    return group;
  }

  #link(a: string, b: string): SVGElement {
    const group = this.#button({ 'data-link': `${a} ${b}` }, () => ({
      type: this.#isCut(a, b) || this.#isCut(b, a) ? 'heal' : 'cut',
      links: [
        [a, b],
        [b, a],
      ],
    }));
    this.#links.push({ a, b, group });
    return group;
  }

  #drawNode({ id, isUp, state, hue, badge }: NodePanel): void {
    const node = this.#nodes.get(id);
    const key = JSON.stringify([isUp, state, hue, badge]);
    if (node === undefined || node.key === key) return;
    node.key = key;
    const { nodeWidth: width } = this.#ring;
    const maxCharacters = Math.floor(width / 6.8);
    const hasRoom = id.length + badge.length + 2 < maxCharacters;
    const label = `${isUp ? 'Crash' : 'Restart'} ${id}`;
    node.group.setAttribute('class', `node ${isUp ? hue : 'red down'}`);
    node.group.setAttribute('data-state', state);
    node.group.setAttribute('aria-label', label);
    const box = { x: -width / 2, y: -nodeHeight / 2, width, height: nodeHeight, rx: 9 };
    node.timer = svg('rect', {
      class: 'timer',
      x: 8 - width / 2,
      y: nodeHeight / 2 - 6,
      height: 3,
      width: 0,
    });
    node.group.replaceChildren(
      svg('title', {}, `${id}: ${[state, badge].filter(Boolean).join(', ')}. ${label}`),
      svg('rect', { ...box, class: 'paper' }),
      svg('rect', { ...box, class: 'box' }),
      svg(
        'text',
        { y: -6, class: 'name' },
        truncate(id, maxCharacters),
        hasRoom && badge ? svg('tspan', { dx: 6 }, badge) : '',
      ),
      svg(
        'text',
        { y: 11 },
        truncate(
          state.length > maxCharacters ? (state.split('.').at(-1) ?? '') : state,
          maxCharacters,
        ),
      ),
      node.timer,
    );
  }

  #drawLinks(): void {
    const partition = partitionLine(this.#ring, (a, b) => this.#isCut(a, b));
    this.#partitionLayer.replaceChildren(
      ...(partition === undefined ? [] : [line(...partition, 'wall')]),
    );
    for (const { a, b, group } of this.#links) {
      const [start, end] = [this.#positionOf(a), this.#positionOf(b)];
      const [forward, backward] = [this.#isCut(a, b), this.#isCut(b, a)];
      const isCut = forward || backward;
      const label = `${isCut ? 'Heal' : 'Cut'} the link between ${a} and ${b}`;
      group.setAttribute('class', isCut ? 'link cut' : 'link');
      group.setAttribute('aria-label', label);
      group.replaceChildren(
        svg('title', {}, label),
        line(start, end, 'target'),
        line(start, end, 'wire'),
      );
      if (!isCut || partition !== undefined) continue;
      // If a link is cut in only one direction, draw the barrier only on the side on which those messages travel.
      const middle = interpolate(start, end, 0.5);
      const edge = (distance: number): Point => offsetFromLine(middle, start, end, distance);
      group.append(line(edge(forward ? 14 : 0), edge(backward ? -14 : 0), 'wall'));
    }
  }

  /** Draws a countdown bar on each node, which shows the time until its next timer fires. */
  #drawTimers({ timers }: Frame, atUs: number): void {
    for (const [id, { timer: bar }] of this.#nodes) {
      const nodeTimers = timers.filter(({ process }) => process.split('/')[0] === id);
      const [next] = nodeTimers.toSorted((a, b) => a.dueUs - b.dueUs);
      const remainingFraction =
        next === undefined ? 0 : (next.dueUs - atUs) / (next.dueUs - next.armedUs || 1);
      const width = Math.min(1, Math.max(0, remainingFraction)) * (this.#ring.nodeWidth - 16);
      bar?.setAttribute('width', width.toFixed(1));
    }
  }

  #drawMessages(flights: readonly Flight[], atUs: number, isStatic: boolean): void {
    const keyOf = ({ id, details, to }: Flight): string => `${id} ${to} ${details}`;
    const visibleKeys = new Set(flights.map(keyOf));
    for (const [key, element] of this.#messages) {
      if (visibleKeys.has(key)) continue;
      if (element.matches(':focus')) this.element.closest<HTMLElement>('.view')?.focus();
      element.remove();
      this.#messages.delete(key);
    }
    this.#messageLayer.classList.toggle('unlabelled', flights.length > maxLabels);
    const labelPositions: Point[] = [];
    for (const flight of flights) {
      const element = this.#messages.get(keyOf(flight)) ?? this.#message(flight);
      this.#messages.set(keyOf(flight), element);
      const progress = isStatic ? 0.4 : progressOf(flight, atUs);
      const isStopped = this.#isCut(flight.from, flight.to) && progress >= 0.4;
      const position = pointOnLink(
        this.#ring,
        this.#positionOf(flight.from),
        this.#positionOf(flight.to),
        isStopped ? 0.4 : progress,
      );
      const isCovered = labelPositions.some(
        ({ x, y }) => Math.abs(x - position.x) < 70 && Math.abs(y - position.y) < 14,
      );
      if (!isCovered) labelPositions.push(position);
      element.setAttribute(
        'transform',
        `translate(${position.x.toFixed(1)} ${position.y.toFixed(1)})`,
      );
      element.classList.toggle('stopped', isStopped);
      element.classList.toggle('unlabelled', isCovered);
    }
  }

  #message({ id, from, to, label, details, canDrop }: Flight): SVGElement {
    const group = canDrop
      ? this.#button({ class: 'message' }, () => ({ type: 'drop', message: id }))
      : svg('g', { class: 'message', role: 'img' });
    const description = `${canDrop ? 'Drop ' : ''}${details} from ${from} to ${to}`;
    const [a, b] = [this.#positionOf(from), this.#positionOf(to)];
    const degrees = (Math.atan2(b.y - a.y, b.x - a.x) * 180) / Math.PI;
    group.setAttribute('aria-label', description);
    group.append(
      svg('title', {}, description),
      svg('circle', { r: 14, class: 'target' }),
      svg('path', { d: 'M8 0L-6 6L-3 0L-6-6z', transform: `rotate(${degrees})` }),
      svg('text', { y: -11 }, label),
    );
    this.#messageLayer.append(group);
    return group;
  }
}

/**
 * The fraction of its path that a message has covered. Without a known arrival time, it slows down and stops midway.
 */
function progressOf({ sent, ended, isStranded }: Flight, atUs: number): number {
  const ageUs = Math.max(0, atUs - sent.atUs);
  if (isStranded || ended === undefined) return 0.45 - 0.3 * Math.exp(-ageUs / 10_000);
  return Math.min(1, ageUs / (ended.atUs - sent.atUs || 1));
}

const truncate = (text: string, maxCharacters: number): string =>
  text.length <= maxCharacters ? text : `${text.slice(0, maxCharacters - 1)}…`;
