/** The charts of the page on latency. A protocol has one colour and one shape in all of them. */
import type { TopLevelSpec } from 'vega-lite';
import { lineLabels } from '../../reports/diagrams/charts.ts';
import { colour } from '../../reports/page/palette.ts';
import { withInterval } from '../interval-text.ts';
import { latencyBars } from '../protocols/latency-bars.ts';
import type { DelayRow, LossRow, PlacementRow, ThroughputRow } from './measure-latency.ts';
import { binMs, failureDurationMs, type OutageRow } from './measure-outage.ts';
import type { RegionRow } from './measure-regions.ts';

const protocolStyles: Readonly<
  Record<string, readonly [colour: string, shape: string, label?: string]>
> = {
  'Two-phase commit': [colour('slate'), 'square', '2PC'],
  'Three-phase commit': [colour('violet'), 'diamond', '3PC'],
  Paxos: [colour('pink'), 'triangle-up'],
  'Multi-Paxos': [colour('teal'), 'cross'],
  Raft: [colour('blue'), 'circle'],
  'Multi-Paxos, group commit': [colour('green'), 'triangle-right'],
  'Raft, group commit': [colour('amber'), 'triangle-down'],
};

const labelOf = (protocol: string): string => protocolStyles[protocol]?.[2] ?? protocol;

/** A simulated value with its interval, and the value of the line at the same x. */
interface Point {
  readonly protocol: string;
  readonly x: number;
  readonly line: number;
  readonly found: number;
  readonly low: number;
  readonly high: number;
}

interface Axes {
  readonly x: { readonly title: string; readonly axis?: object; readonly scale?: object };
  readonly y: { readonly title: string; readonly scale?: object };
  /** Whether the line only connects the points, instead of showing a formula. */
  readonly isDashed?: boolean;
}

/** One line for each protocol, labelled at its end, with the simulated points and their intervals. */
function protocolLines(points: readonly Point[], axes: Axes) {
  const ends = [...new Map(points.map((point) => [point.protocol, point])).values()];
  const domain = ends.map(({ protocol }) => protocol);
  const channel = (part: 0 | 1) =>
    ({
      field: 'protocol',
      type: 'nominal',
      legend: null,
      scale: { domain, range: domain.map((name) => protocolStyles[name]?.[part] ?? '') },
    }) as const;
  const [color, shape] = [channel(0), channel(1)];
  const x = { field: 'x', type: 'quantitative', axis: { tickCount: 5 }, ...axes.x } as const;
  const y = (field: string) => ({ field, type: 'quantitative', ...axes.y }) as const;
  const stroke = axes.isDashed ? { strokeWidth: 1, strokeDash: [3, 3] } : { strokeWidth: 1.5 };
  const labels = ends.map(({ protocol, x: endX, line }) => ({
    text: labelOf(protocol),
    x: endX,
    y: line,
    colour: protocolStyles[protocol]?.[0] ?? colour('ink'),
  }));
  return {
    data: { values: points },
    height: 230,
    layer: [
      { mark: { type: 'line', ...stroke }, encoding: { x, y: y('line'), color } },
      {
        mark: { type: 'rule', strokeWidth: 1.6 },
        encoding: { x, y: y('low'), y2: { field: 'high' }, color },
      },
      {
        mark: { type: 'point', filled: true, size: 45, opacity: 1 },
        encoding: { x, y: y('found'), color, shape },
      },
      lineLabels(labels, 90),
    ],
  } as TopLevelSpec;
}

const interval = (
  estimate: { mean: number; low: number | null; high: number | null },
  scale = 1,
) => ({
  found: scale * estimate.mean,
  // Clamp at 0, since neither a latency nor a throughput can be negative.
  low: scale * Math.max(0, estimate.low ?? estimate.mean),
  high: scale * (estimate.high ?? estimate.mean),
});

const latencyAxis = { title: 'latency (ms)' };

/** The median latency of each protocol in each placement. */
export function regionChart(rows: readonly RegionRow[]): TopLevelSpec {
  const bars = rows.map(({ protocol, regions, p50Ms }) => ({
    group: regions.join(', '),
    label: `${protocol}: ${withInterval(p50Ms.value, p50Ms, 'ms')}`,
    ms: p50Ms.value,
    untilMs: p50Ms.high,
  }));
  return latencyBars(bars, 'median latency (ms)');
}

/** The chart of latency by message delay. Points are simulated; lines are the formulas. */
export function delayChart(rows: readonly DelayRow[]): TopLevelSpec {
  const points = rows.flatMap(({ protocol, delayMs, expectedMs, foundMs: mean }) =>
    mean === null
      ? []
      : [{ protocol, x: delayMs, line: expectedMs, ...interval({ mean, low: null, high: null }) }],
  );
  return protocolLines(points, { x: { title: 'message delay (ms)' }, y: latencyAxis });
}

/** The chart of latency by cluster size for one placement. Points are simulated; lines are the formula. */
export function placementChart(
  rows: readonly PlacementRow[],
  placement: PlacementRow['place'],
): TopLevelSpec {
  const points = rows
    .filter((row) => row.place === placement)
    .map(({ protocol, nodes, expectedMs, foundMs }) => ({
      protocol,
      x: nodes,
      line: expectedMs,
      ...interval(foundMs),
    }));
  const values = [...new Set(points.map(({ x }) => x))];
  const x = {
    title: 'nodes',
    axis: { values, format: 'd' },
    scale: { zero: false, nice: false, padding: 10 },
  };
  return { title: placement, ...protocolLines(points, { x, y: latencyAxis }) };
}

/**
 * The chart of operations that finish without a timeout, by message loss. Points are simulated; lines are the formula.
 */
export function lossChart(rows: readonly LossRow[]): TopLevelSpec {
  const points = rows.map(({ protocol, loss, expected, inTime }) => ({
    protocol,
    x: 100 * loss,
    line: 100 * expected,
    ...interval({ ...inTime, mean: inTime.share }, 100),
  }));
  return protocolLines(points, {
    x: { title: 'lost messages (%)' },
    y: { title: 'finished without a timeout (%)', scale: { domainMin: 0, domainMax: 100 } },
  });
}

/** Responses per second, by the number of clients or by message loss. */
export function throughputChart(
  rows: readonly ThroughputRow[],
  axis: 'clients' | 'loss',
): TopLevelSpec {
  const points = rows.map(({ protocol, clients, loss, perSecond }) => ({
    protocol,
    x: axis === 'clients' ? clients : 100 * loss,
    line: perSecond.mean,
    ...interval(perSecond),
  }));
  return protocolLines(points, {
    x: { title: axis === 'clients' ? 'clients' : 'lost messages (%)' },
    y: { title: 'responses per second' },
    isDashed: true,
  });
}

/** The chart of successful requests over time, with one row of bars per protocol. The band marks the failure. */
export function outageChart(rows: readonly OutageRow[], outage: OutageRow['outage']): TopLevelSpec {
  const outageRows = rows.filter((row) => row.outage === outage);
  const values = outageRows.flatMap(({ protocol, answered }) =>
    answered.map(({ fromMs, share }) => ({
      protocol,
      fromMs,
      toMs: fromMs + binMs,
      answered: 100 * share.mean,
    })),
  );
  const x = (field: string) =>
    ({
      field,
      type: 'quantitative',
      title: 'time since the failure (ms)',
      scale: { nice: false },
    }) as const;
  return {
    title: outage === 'crash' ? 'leader down' : 'leader partitioned',
    data: { values },
    facet: {
      row: {
        field: 'protocol',
        type: 'nominal',
        sort: outageRows.map(({ protocol }) => protocol),
        title: null,
        header: { labelAnchor: 'start', labelOrient: 'top', labelPadding: 2 },
      },
    },
    spacing: 4,
    spec: {
      height: 36,
      layer: [
        {
          data: { values: [{ failsMs: 0, repairedMs: failureDurationMs }] },
          mark: { type: 'rect', color: colour('band') },
          encoding: { x: x('failsMs'), x2: { field: 'repairedMs' } },
        },
        {
          mark: { type: 'rect', color: colour('blue') },
          encoding: {
            x: x('fromMs'),
            x2: { field: 'toMs' },
            y: { field: 'answered', type: 'quantitative', title: null, axis: null },
            y2: { datum: 0 },
          },
        },
      ],
    },
  } as unknown as TopLevelSpec;
}
