/** Statecharts as SVG: nested states and their transitions, laid out by ELK. */
import ELK, { type ElkNode } from 'elkjs/lib/elk.bundled.js';
import { element, escapeHtml, textWidth } from '../page/markup.ts';
import { colour, paletteCss } from '../page/palette.ts';
import { portableSvg } from '../page/portable-svg.ts';
import { shortLabels } from './short-labels.ts';

export interface ChartState {
  /** Unique in the chart. */
  readonly id: string;
  readonly name: string;
  /** A second line, such as the type of a state. */
  readonly note?: string;
  readonly children?: readonly ChartState[];
  /** The initial child state. */
  readonly initial?: string;
  /** Whether this is a parallel state, whose children are all active at once. */
  readonly isParallel?: boolean;
  /** A final state has a double border. `any` stands for each of its siblings, as the source of shared transitions. */
  readonly kind?: 'final' | 'any';
}

export interface ChartWay {
  readonly from: string;
  readonly to: string;
  readonly label?: string;
  /** Whether this is an error transition. */
  readonly isError?: boolean;
}

export interface Chart {
  readonly title: string;
  readonly states: readonly ChartState[];
  /** The initial state. */
  readonly initial?: string;
  readonly ways: readonly ChartWay[];
  /** States to highlight: the active ones, or those on a path. */
  readonly marked?: readonly string[];
  /** Puts each label on its arrow. Beside it, a wide label is as near to the next arrow. */
  readonly hasInlineLabels?: boolean;
  /** Reads labels as `EVENT [guard]`, moves long guards to footnotes, and lays states out from the initial one. */
  readonly isMachine?: boolean;
}

// The type declarations of `elkjs` describe its default export as a module, although it is a constructor.
const Layout = ELK as unknown as new () => { layout(graph: ElkNode): Promise<ElkNode> };

const fontSize = 13;
const smallFontSize = 11;

/** Lays out a statechart and renders it as SVG. The same chart always gives the same SVG. */
export async function statechart(chart: Chart): Promise<string> {
  return portableSvg(await inlineStatechart(chart));
}

/** A statechart that can take its colours from the page around it. */
export async function inlineStatechart(chart: Chart): Promise<string> {
  const ways = mergeTransitions(chart.ways);
  const short = chart.isMachine ? shortLabels(ways.map(({ label = '' }) => label)) : undefined;
  const drawn = {
    ...(short && { hasInlineLabels: true }),
    ...chart,
    ways: ways.map((way, index) => ({ ...way, label: short?.labels[index] ?? way.label ?? '' })),
  };
  return drawChart(drawn, await new Layout().layout(graphOf(drawn)), short?.footnotes ?? []);
}

/** ELK does not pass these on to nested states. */
const machineLayout = (arrows: number) => ({
  'elk.layered.cycleBreaking.strategy': 'DEPTH_FIRST',
  // Network simplex gives the narrower chart, but is slow on a large one.
  'elk.layered.nodePlacement.strategy': arrows > 40 ? 'BRANDES_KOEPF' : 'NETWORK_SIMPLEX',
  'elk.layered.spacing.nodeNodeBetweenLayers': '14',
});

function graphOf({ states, ways, initial, hasInlineLabels, isMachine }: Chart): ElkNode {
  const layout = isMachine ? machineLayout(ways.length) : {};
  const placement = hasInlineLabels && { layoutOptions: { 'elk.edgeLabels.inline': 'true' } };
  const starts = initialsOf(states, initial);
  const edges = [
    ...starts.map(({ id, to }) => ({ id: `e ${id}`, sources: [id], targets: [to] })),
    ...ways.map(({ from, to, label = '' }, index) => {
      const lines = label.split('\n');
      const width = Math.max(...lines.map((line) => textWidth(line, smallFontSize))) + 8;
      const labels =
        label === '' ? [] : [{ text: label, width, height: 15 * lines.length, ...placement }];
      return { id: `transition ${index}`, sources: [from], targets: [to], labels };
    }),
  ];
  return {
    id: 'chart',
    layoutOptions: {
      'elk.algorithm': 'layered',
      'elk.direction': 'DOWN',
      'elk.hierarchyHandling': 'INCLUDE_CHILDREN',
      'elk.edgeRouting': 'ORTHOGONAL',
      'elk.layered.spacing.nodeNodeBetweenLayers': '34',
      'elk.spacing.nodeNode': '34',
      'elk.json.edgeCoords': 'ROOT',
      'elk.json.shapeCoords': 'ROOT',
      'elk.randomSeed': '1',
      ...layout,
    },
    children: [
      ...starts.filter(({ parent }) => parent === undefined).map(initialDot),
      ...states.map((state) => nodeOf(state, starts, layout)),
    ],
    edges,
  };
}

interface Start {
  readonly id: string;
  readonly to: string;
  readonly parent: string | undefined;
}

function initialsOf(
  states: readonly ChartState[],
  initial: string | undefined,
  parent?: string,
): readonly Start[] {
  const starts =
    initial === undefined ? [] : [{ id: `start of ${parent ?? 'chart'}`, to: initial, parent }];
  return [
    ...starts,
    ...states.flatMap((state) => initialsOf(state.children ?? [], state.initial, state.id)),
  ];
}

const initialDot = ({ id }: Start): ElkNode => ({
  id,
  width: 12,
  height: 12,
  layoutOptions: { 'elk.layered.layering.layerConstraint': 'FIRST' },
});

function nodeOf(state: ChartState, starts: readonly Start[], layout: object): ElkNode {
  const { id, name, note = '', children = [] } = state;
  const width = Math.max(70, textWidth(name, fontSize) + 24, textWidth(note, smallFontSize) + 24);
  if (children.length === 0) return { id, width, height: note === '' ? 34 : 48 };
  const initialDots = starts.filter(({ parent }) => parent === id).map(initialDot);
  return {
    id,
    children: [...initialDots, ...children.map((child) => nodeOf(child, starts, layout))],
    layoutOptions: {
      ...layout,
      'elk.padding': `[top=${note === '' ? 38 : 52},left=16,bottom=16,right=16]`,
      'elk.nodeSize.constraints': 'MINIMUM_SIZE',
      // ELK lays a compound node out from left to right and then turns it, so width and height are swapped.
      'elk.nodeSize.minimum': `(60,${width})`,
    },
  };
}

/** Transitions between the same two states become one arrow with a multi-line label. */
function mergeTransitions(transitions: readonly ChartWay[]): readonly ChartWay[] {
  const byEnds = new Map<string, ChartWay>();
  for (const transition of transitions) {
    const key = `${transition.from}\n${transition.to}\n${transition.isError === true}`;
    const existing = byEnds.get(key);
    const labels = [existing?.label, transition.label].filter(
      (label) => label !== undefined && label !== '',
    );
    byEnds.set(key, { ...transition, label: [...new Set(labels)].join('\n') });
  }
  return [...byEnds.values()];
}

function drawChart(chart: Chart, root: ElkNode, footnotes: readonly string[]): string {
  const marked = new Set(chart.marked ?? []);
  const states = new Map<string, ChartState>();
  const indexState = (state: ChartState): void => {
    states.set(state.id, state);
    for (const child of state.children ?? []) indexState(child);
  };
  for (const state of chart.states) indexState(state);
  const boxes: string[] = [];
  const lines: string[] = [];
  const labels: string[] = [];
  const visit = (node: ElkNode): void => {
    const { id, x = 0, y = 0, width = 0, height = 0, children = [], edges = [] } = node;
    const state = states.get(id);
    if (state !== undefined) boxes.push(stateBox(state, { x, y, width, height }, marked.has(id)));
    else if (id !== 'chart')
      boxes.push(element('circle', { cx: x + 6, cy: y + 6, r: 5, fill: colour('ink') }));
    for (const child of children) visit(child);
    for (const edge of edges) {
      const transition = chart.ways[Number(/^transition (\d+)$/.exec(edge.id)?.[1] ?? -1)];
      for (const { startPoint, bendPoints = [], endPoint } of edge.sections ?? []) {
        const points = [startPoint, ...bendPoints, endPoint].map(
          (point) => `${point.x} ${point.y}`,
        );
        lines.push(
          element('path', {
            d: `M${points.join('L')}`,
            fill: 'none',
            stroke: colour(transition?.isError === true ? 'red' : 'faint'),
            'stroke-dasharray': transition?.isError === true ? '5 3' : undefined,
            'marker-end': 'url(#arrow)',
          }),
        );
      }
      if (chart.hasInlineLabels)
        for (const { x, y, width, height } of edge.labels ?? [])
          labels.push(element('rect', { x, y, width, height, rx: 4, fill: colour('paper') }));
      for (const { text = '', x: left = 0, y: top = 0 } of edge.labels ?? [])
        for (const [index, line] of text.split('\n').entries())
          labels.push(
            element(
              'text',
              {
                x: left + 4,
                y: top + 11 + 15 * index,
                'font-size': smallFontSize,
                fill: colour('blue'),
              },
              escapeHtml(line),
            ),
          );
    }
  };
  visit(root);
  const bottom = Math.ceil(root.height ?? 0);
  for (const [index, text] of footnotes.entries()) {
    const style = { 'font-size': smallFontSize, fill: colour('blue') };
    labels.push(element('text', { x: 12, y: bottom + 8 + 15 * index, ...style }, escapeHtml(text)));
  }
  const widths = footnotes.map((text) => textWidth(text, smallFontSize) + 24);
  const width = Math.ceil(Math.max(root.width ?? 0, ...widths));
  const height = bottom + 15 * footnotes.length;
  const arrow = `<defs><marker id="arrow" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto-start-reverse"><path d="M0 0L8 4L0 8z" fill="${colour('faint')}"/></marker></defs>`;
  return element(
    'svg',
    {
      xmlns: 'http://www.w3.org/2000/svg',
      viewBox: `0 0 ${width} ${height}`,
      width,
      height,
      role: 'img',
      'font-family': 'system-ui, "DejaVu Sans", sans-serif',
      'aria-label': chart.title,
      class: 'statechart',
    },
    `<title>${escapeHtml(chart.title)}</title><style>${paletteCss('.statechart')}</style>${arrow}${element('rect', { width, height, fill: colour('paper') })}${boxes.join('')}${lines.join('')}${labels.join('')}`,
  );
}

interface Area {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

function stateBox(state: ChartState, area: Area, isMarked: boolean): string {
  const { name, note, children = [], isParallel = false, kind } = state;
  const { x, y, width, height } = area;
  const isCompound = children.length > 0;
  const textAnchor = isCompound ? { x: x + 12 } : { x: x + width / 2, 'text-anchor': 'middle' };
  const rect = element('rect', {
    ...area,
    'data-state': state.id,
    rx: kind === 'any' ? height / 2 : 8,
    fill: colour(isMarked ? 'band' : 'paper'),
    stroke: colour(isMarked ? 'amber' : 'slate'),
    'stroke-width': isMarked ? 3 : 1.3,
    'stroke-dasharray': isParallel ? '6 4' : kind === 'any' ? '1 3' : undefined,
  });
  const text = (content: string, top: number, size: number, fill: 'ink' | 'faint'): string =>
    element(
      'text',
      { ...textAnchor, y: y + top, 'font-size': size, fill: colour(fill) },
      escapeHtml(content),
    );
  const inner = { x: x + 3, y: y + 3, width: width - 6, height: height - 6, rx: 5 };
  return [
    rect,
    text(name, 21, fontSize, 'ink'),
    note === undefined ? '' : text(note, 37, smallFontSize, 'faint'),
    kind === 'final' ? element('rect', { ...inner, fill: 'none', stroke: colour('slate') }) : '',
  ].join('');
}
