/** Draws the nodes, links and messages as clickable SVG elements. */
import type { ClusterAction, Flight, Frame, Links, NodePanel } from '../../cluster/protocol.ts';
import { svg } from '../dom.ts';
import { crossing, interpolate, offsetFromLine, type Point, pointOnLink } from './geometry.ts';
import { labelOffsets } from './message-labels.ts';
import { NodeShape } from './node-shape.ts';
import { type Ring, ringOf } from './ring.ts';

const line = (a: Point, b: Point, className: string): SVGElement =>
  svg('line', { x1: a.x, y1: a.y, x2: b.x, y2: b.y, class: className });

/** With more used links than this, intact links are hidden unless hovered or focused. */
const maxLinks = 28;
/** With more cut links than this, they are only dashed, and get no barrier each. */
const maxBarriers = 12;
const maxMessages = 200;
const maxLabels = 12;

export class Stage {
  readonly element = svg('svg', {
    class: 'stage',
    role: 'group',
    'aria-label': 'Nodes, links and messages',
  });
  #ring: Ring;
  readonly #nodes = new Map<string, NodeShape>();
  readonly #links: { readonly a: string; readonly b: string; readonly group: SVGElement }[] = [];
  readonly #linkLayer = svg('g', {});
  readonly #siteLayer = svg('g', {});
  readonly #partitionLayer = svg('g', {});
  readonly #messageLayer = svg('g', {});
  readonly #messages = new Map<string, SVGElement>();
  readonly #dispatch: (action: ClusterAction) => void;
  #frame: Frame | undefined;
  #used: Links = [];

  constructor(panels: readonly NodePanel[], dispatch: (action: ClusterAction) => void) {
    this.#dispatch = dispatch;
    this.#ring = ringOf(panels, []);
    const ids = panels.map(({ id }) => id);
    const links = this.#linkLayer;
    const nodes = svg('g', {});
    for (const [index, a] of ids.entries()) {
      nodes.append(this.#node(a));
      for (const b of ids.slice(index + 1)) links.append(this.#link(a, b));
    }
    this.element.append(this.#siteLayer, links, this.#partitionLayer, nodes, this.#messageLayer);
  }

  /** Sets the links that carry messages. Any other link shows only while it is cut, hovered or focused. */
  setUsedLinks(nodes: readonly NodePanel[], used: Links): void {
    if (this.#frame !== undefined && String(used) === String(this.#used)) return;
    this.#used = used;
    this.#frame = undefined;
    this.#linkLayer.classList.toggle('many', used.length > maxLinks);
    // The drawing keeps its size when a partition rearranges the nodes.
    const { width, height } = ringOf(nodes, [], used).bounds;
    this.element.style.aspectRatio = `${width} / ${Math.max(height, ringOf(nodes, []).bounds.height)}`;
    // Where two links overlap, a click hits the used one.
    for (const { a, b, group } of this.#links)
      if (this.#isUsed(a, b) && !group.matches(':focus')) this.#linkLayer.append(group);
  }

  #isUsed(a: string, b: string): boolean {
    return this.#used.some((link) => link.includes(a) && link.includes(b));
  }

  /** Draws the frame at time `atUs`. With `isStatic`, there is no animation between steps. */
  draw(frame: Frame, flights: readonly Flight[], atUs: number, isStatic: boolean): void {
    if (frame !== this.#frame) {
      const haveCutsChanged = String(frame.cuts) !== String(this.#frame?.cuts);
      this.#frame = frame;
      for (const node of frame.nodes) this.#nodes.get(node.id)?.draw(node);
      if (haveCutsChanged) this.#arrange(frame);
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

  #button(attributes: Parameters<typeof svg>[1], action: () => ClusterAction): SVGElement {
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
    const group = this.#button({ 'data-node': id }, () => ({
      type: this.#frame?.nodes.find((node) => node.id === id)?.isUp ? 'crash' : 'restart',
      node: id,
    }));
    this.#nodes.set(id, new NodeShape(group, this.#ring.nodeWidth));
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

  /** Groups the nodes by site and by side of a partition. */
  #arrange({ nodes, cuts }: Frame): void {
    this.#ring = ringOf(nodes, cuts, this.#used);
    const { bounds, positions, sites, walls } = this.#ring;
    this.element.setAttribute(
      'viewBox',
      `${bounds.x} ${bounds.y} ${bounds.width} ${bounds.height}`,
    );
    this.element.classList.toggle('partitioned', walls.length > 0);
    for (const [id, { x, y }] of positions)
      this.#nodes.get(id)?.group.style.setProperty('transform', `translate(${x}px,${y}px)`);
    this.#siteLayer.replaceChildren(
      ...sites.flatMap(({ name, label, outline }) => [
        svg('polygon', { class: 'site', points: outline.map(({ x, y }) => `${x},${y}`).join(' ') }),
        svg('text', { class: 'site-name', ...label }, name),
      ]),
    );
    this.#partitionLayer.replaceChildren(...walls.map((wall) => line(...wall, 'wall')));
    this.#drawLinks(walls.length === 0 && cuts.length <= maxBarriers);
  }

  #drawLinks(hasBarriers: boolean): void {
    for (const { a, b, group } of this.#links) {
      const [start, end] = [this.#positionOf(a), this.#positionOf(b)];
      const [forward, backward] = [this.#isCut(a, b), this.#isCut(b, a)];
      const isCut = forward || backward;
      const label = `${isCut ? 'Heal' : 'Cut'} the link between ${a} and ${b}`;
      group.setAttribute('class', isCut ? 'link cut' : 'link');
      group.classList.toggle('unused', !this.#isUsed(a, b));
      group.replaceChildren(
        svg('title', {}, label),
        line(start, end, 'target'),
        line(start, end, 'wire'),
      );
      if (!isCut || (!hasBarriers && forward === backward)) continue;
      // If a link is cut in only one direction, draw the barrier only on the side on which those messages travel.
      const middle = interpolate(start, end, 0.5);
      const edge = (distance: number): Point => offsetFromLine(middle, start, end, distance);
      group.append(line(edge(forward ? 14 : 0), edge(backward ? -14 : 0), 'wall'));
    }
  }

  /** Draws a countdown bar on each node, which shows the time until its next timer fires. */
  #drawTimers({ timers }: Frame, atUs: number): void {
    for (const [id, shape] of this.#nodes) {
      const nodeTimers = timers.filter(({ process }) => process.split('/')[0] === id);
      const [next] = nodeTimers.toSorted((a, b) => a.dueUs - b.dueUs);
      const remainingFraction =
        next === undefined ? 0 : (next.dueUs - atUs) / (next.dueUs - next.armedUs || 1);
      shape.drawTimer(Math.min(1, Math.max(0, remainingFraction)));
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
    const messages = flights.map((flight) => {
      const element = this.#messages.get(keyOf(flight)) ?? this.#message(flight);
      this.#messages.set(keyOf(flight), element);
      const progress = isStatic ? 0.4 : progressOf(flight, atUs);
      const path = [this.#positionOf(flight.from), this.#positionOf(flight.to)] as const;
      const wall = Math.min(0.5, ...this.#ring.walls.map((ray) => crossing(path, ray) ?? 1));
      const isStopped = this.#isCut(flight.from, flight.to) && progress >= wall - 0.1;
      const position = pointOnLink(
        this.#ring.nodeWidth,
        ...path,
        isStopped ? wall - 0.1 : progress,
      );
      const degrees = (Math.atan2(path[1].y - path[0].y, path[1].x - path[0].x) * 180) / Math.PI;
      element.querySelector('path')?.setAttribute('transform', `rotate(${degrees.toFixed()})`);
      element.setAttribute(
        'transform',
        `translate(${position.x.toFixed(1)} ${position.y.toFixed(1)})`,
      );
      element.classList.toggle('stopped', isStopped);
      return { ...position, label: flight.label, element };
    });
    const offsets = flights.length > maxLabels ? [] : labelOffsets(messages, this.#ring);
    for (const [index, { element }] of messages.entries()) {
      element.querySelector('text')?.setAttribute('y', String(offsets[index] ?? 0));
      element.classList.toggle('unlabelled', offsets[index] === undefined);
    }
  }

  #message({ id, from, to, label, details, canDrop }: Flight): SVGElement {
    const group = canDrop
      ? this.#button({ class: 'message' }, () => ({ type: 'drop', message: id }))
      : svg('g', { class: 'message', role: 'img' });
    const description = `${canDrop ? 'Drop ' : ''}${details} from ${from} to ${to}`;
    group.append(
      svg('title', {}, description),
      svg('circle', { r: 14, class: 'target' }),
      svg('path', { d: 'M8 0L-6 6L-3 0L-6-6z' }),
      svg('text', {}, label),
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
