/** Draws a history: a bar from the invocation to the response of each operation, with its linearization point. */
import {
  describeOperation,
  type HistoryResult,
  isPending,
  type Operation,
} from 'counterpoint/histories';
import { chart, verdict } from './show.ts';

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
  const band = { field: 'client', type: 'nominal', title: null } as const;
  const x = { type: 'quantitative', axis: { labels: false, ticks: false, grid: false } } as const;
  return chart(
    {
      height: { step: 46 },
      layer: [
        {
          data: { values: bars },
          mark: { type: 'bar', height: 10, yOffset: 8, cornerRadius: 3 },
          encoding: {
            x: {
              ...x,
              field: 'from',
              title: 'time: from invocation to response',
              scale: { zero: false, nice: false, padding: 14 },
            },
            x2: { field: 'to' },
            y: band,
            color: {
              condition: { test: 'datum.isBlocked', value: 'var(--cp-red)' },
              value: 'var(--cp-slate)',
            },
            opacity: { condition: { test: 'datum.isPending', value: 0.35 }, value: 0.7 },
          },
        },
        {
          data: { values: bars },
          mark: { type: 'text', align: 'left', yOffset: -7, fontSize: 12 },
          encoding: { x: { ...x, field: 'from' }, y: band, text: { field: 'what' } },
        },
        {
          data: { values: linearizationPoints(result) },
          mark: { type: 'point', filled: true, size: 60, yOffset: 8, color: 'var(--cp-blue)' },
          encoding: { x: { ...x, field: 'at' }, y: band },
        },
      ],
    },
    name,
    widthFor(bars),
  );
}

interface Bar {
  readonly client: string;
  readonly from: number;
  readonly to: number;
  readonly what: string;
}

/** The least chart width at which no label overlaps the label of the same client's next operation. */
function widthFor(bars: readonly Bar[]): number {
  const timeSpan =
    Math.max(...bars.map(({ to }) => to)) - Math.min(...bars.map(({ from }) => from));
  const minWidths = bars.map(({ client, from, what }) => {
    const laterBars = bars.filter((bar) => bar.client === client && bar.from > from);
    const gap = Math.min(...laterBars.map((item) => item.from - from));
    return (timeSpan * 7 * (what.length + 2)) / gap;
  });
  const axisWidth = 80;
  return Math.ceil(Math.min(4000, axisWidth + Math.max(0, ...minWidths)));
}

/** The checker's verdict on a history, with the reason. `successReason` is the reason shown if it holds. */
export function judgement(
  { verdict: verdictName, explanation }: HistoryResult,
  successReason: string,
): HTMLElement {
  const paragraph = document.createElement('p');
  paragraph.append(
    'The checker says: ',
    verdict(verdictName),
    `. ${explanation?.sentence ?? successReason}`,
  );
  return paragraph;
}

const isSameOperation = (a: Operation, b: Operation): boolean =>
  a.process === b.process && a.invoked === b.invoked;

/** A linearization point for each operation, in the order that was found; none if there is no such order. */
function linearizationPoints({ verdict, partitions }: HistoryResult): readonly object[] {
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
