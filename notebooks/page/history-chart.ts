/** Draws a history: a bar from the invocation to the response of each operation, with its linearization point. */
import {
  describeOperation,
  type HistoryResult,
  isPending,
  type Operation,
} from 'counterpoint/histories';
import { element, escapeHtml, textWidth } from '../../src/reports/page/markup.ts';
import { colour, paletteCss } from '../../src/reports/page/palette.ts';
import { fitted, verdict } from './show.ts';

/**
 * The first operations of a history, one line per client. If the history is linearizable, a dot marks each operation's
 * linearization point. Otherwise the operation that cannot be linearized is red.
 */
export async function historyChart(
  operations: readonly Operation[],
  result: HistoryResult,
  name: string,
): Promise<HTMLElement> {
  const lastTime = Math.max(...operations.flatMap(({ invoked, returned = invoked }) => [returned]));
  const blocked = result.explanation?.blocked;
  const bars = operations.map((operation) => ({
    client: String(operation.process),
    from: operation.invoked,
    to: operation.returned ?? lastTime + 1,
    what: describeOperation(operation),
    isBlocked: blocked !== undefined && isSameOperation(operation, blocked),
    isPending: isPending(operation),
  }));
  const points = linearizationPoints(result);
  return fitted((width) => historySvg(bars, points, name, width), name, widthFor(bars));
}

interface Bar {
  readonly client: string;
  readonly from: number;
  readonly to: number;
  readonly what: string;
  readonly isBlocked: boolean;
  readonly isPending: boolean;
}

interface Point {
  readonly client: string;
  readonly at: number;
}

const rowHeight = 46;
const fontSize = 12;

/** Plain SVG, because Vega would double the script that the lesson needs for its first figure. */
function historySvg(bars: readonly Bar[], points: readonly Point[], name: string, width: number) {
  const clients = [...new Set(bars.map(({ client }) => client))].sort();
  const left = 12 + Math.max(0, ...clients.map((client) => textWidth(client, fontSize)));
  const start = Math.min(...bars.map(({ from }) => from));
  const span = Math.max(...bars.map(({ to }) => to)) - start || 1;
  // The scale leaves room for the last bar, and for the label that starts at each bar.
  const room = width - left - 16;
  const scale = Math.min(
    room / span,
    ...bars.map(({ from, what }) => Math.max(1, room - textWidth(what, fontSize)) / (from - start)),
  );
  const xOf = (time: number): number => left + 8 + (time - start) * scale;
  const yOf = (client: string): number => clients.indexOf(client) * rowHeight + 30;
  const bottom = clients.length * rowHeight + 4;
  const label = (x: number, y: number, text: string, anchor = 'start'): string =>
    element('text', { x, y, 'text-anchor': anchor, fill: colour('ink') }, escapeHtml(text));
  const marks = [
    element('path', {
      d: `M${Math.round(left)} 0V${bottom}H${width}`,
      fill: 'none',
      stroke: colour('line'),
    }),
    ...clients.map((client) => label(left - 8, yOf(client) + 4, client, 'end')),
    ...bars.flatMap(({ client, from, to, what, isBlocked, isPending }) => [
      element('rect', {
        x: xOf(from),
        y: yOf(client) - 5,
        width: Math.max(2, xOf(to) - xOf(from)),
        height: 10,
        rx: 3,
        fill: colour(isBlocked ? 'red' : 'slate'),
        opacity: isPending ? 0.3 : isBlocked ? 0.9 : 0.5,
      }),
      label(xOf(from), yOf(client) - 10, what),
    ]),
    ...points.map(({ client, at }) =>
      element('circle', {
        cx: xOf(at),
        cy: yOf(client),
        r: 5.5,
        fill: colour('blue'),
        stroke: colour('paper'),
      }),
    ),
    label((left + width) / 2, bottom + 18, 'time: from invocation to response', 'middle'),
  ];
  const height = bottom + 26;
  const size = { width, height, viewBox: `0 0 ${width} ${height}` };
  const font = { 'font-family': 'sans-serif', 'font-size': fontSize };
  const style = `<style>${paletteCss('.chart')}.chart{max-width:100%;height:auto}</style>`;
  const attributes = { class: 'chart', role: 'img', 'aria-label': name, ...size, ...font };
  return element('svg', attributes, style + marks.join(''));
}

/** The least chart width at which no label overlaps the label of the same client's next operation. */
function widthFor(bars: readonly Bar[]): number {
  const start = Math.min(...bars.map(({ from }) => from));
  const scales = bars.map(({ client, from, what }) => {
    const laterBars = bars.filter((bar) => bar.client === client && bar.from > from);
    return (textWidth(what, fontSize) + 8) / Math.min(...laterBars.map((bar) => bar.from - from));
  });
  const scale = Math.max(0, ...scales);
  const ends = bars.flatMap(({ from, to, what }) => [
    (to - start) * scale,
    (from - start) * scale + textWidth(what, fontSize) + 40,
  ]);
  const axisWidth = 80;
  return Math.ceil(Math.min(4000, axisWidth + Math.max(0, ...ends)));
}

/** The checker's verdict on a history, with the reason. `successReason` is the reason shown if it holds. */
export function judgement(
  { verdict: verdictName, explanation, exercised }: HistoryResult,
  successReason: string,
): HTMLElement {
  const reason = {
    holds: exercised
      ? successReason
      : 'That is vacuous: no operation is known to have taken effect.',
    violated: explanation?.sentence ?? 'No order explains every response.',
    unknown: 'The search ran out of budget.',
  }[verdictName];
  const paragraph = document.createElement('p');
  paragraph.append('The checker says: ', verdict(verdictName), `. ${reason}`);
  return paragraph;
}

const isSameOperation = (a: Operation, b: Operation): boolean =>
  a.process === b.process && a.invoked === b.invoked;

/** A linearization point for each operation, in the order that was found; none if there is no such order. */
function linearizationPoints({ verdict, partitions }: HistoryResult): readonly Point[] {
  if (verdict !== 'holds') return [];
  return partitions.flatMap(({ linearization }) => {
    let now = Number.NEGATIVE_INFINITY;
    return linearization.map(({ operation }, index) => {
      const { process, invoked, returned = invoked + 1 } = operation;
      // Place the point between the invocation (or the previous point) and the earliest remaining response.
      const laterResponseTimes = linearization
        .slice(index)
        .map(({ operation: later }) => later.returned ?? Number.POSITIVE_INFINITY);
      const from = Math.max(now, invoked);
      now = from + (Math.min(returned, ...laterResponseTimes) - from) / 3;
      return { client: String(process), at: now };
    });
  });
}
