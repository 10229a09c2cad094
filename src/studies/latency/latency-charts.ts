/** The charts of the page on latency. A protocol has one colour and one shape in all of them. */
import type { TopLevelSpec } from 'vega-lite';
import { colour } from '../../reports/page/palette.ts';
import type { DelayRow, LossRow, PlacementRow, ThroughputRow } from './measure-latency.ts';
import { binMs, failureDurationMs, type OutageRow } from './measure-outage.ts';

const protocolStyles = {
  'Two-phase commit': [colour('slate'), 'square'],
  'Three-phase commit': [colour('violet'), 'diamond'],
  Paxos: [colour('pink'), 'triangle-up'],
  'Multi-Paxos': [colour('teal'), 'cross'],
  Raft: [colour('blue'), 'circle'],
  'Raft, group commit': [colour('amber'), 'triangle-down'],
} as const satisfies Readonly<Record<string, readonly [string, string]>>;

function series(rows: readonly { readonly protocol: string }[]) {
  const visible = new Set(rows.map(({ protocol }) => protocol));
  const domain = Object.keys(protocolStyles).filter((name) =>
    visible.has(name),
  ) as (keyof typeof protocolStyles)[];
  const shared = { field: 'protocol', type: 'nominal', sort: null } as const;
  const channel = (part: 0 | 1) => ({
    ...shared,
    legend: { columns: 2, columnPadding: 14 },
    scale: { domain, range: domain.map((name) => protocolStyles[name][part]) },
  });
  return { color: channel(0), shape: channel(1), offset: { ...shared, sort: domain } } as const;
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

const shortNames: Readonly<Record<string, string>> = {
  'Two-phase commit': '2PC',
  'Three-phase commit': '3PC',
};

/**
 * The chart of latency by message delay. Points are simulated; lines are the formulas. Protocols with equal latencies
 * share a line and its label.
 */
export function delayChart(rows: readonly DelayRow[]): TopLevelSpec {
  const lastMs = Math.max(...rows.map(({ delayMs }) => delayMs));
  const last = rows.filter(({ delayMs }) => delayMs === lastMs);
  const ends = [...new Set(last.map(({ expectedMs }) => expectedMs))].sort((a, b) => b - a);
  const lines = ends.map((endMs) =>
    last.filter(({ expectedMs }) => expectedMs === endMs).map(({ protocol }) => protocol),
  );
  const labels = lines.map((names) => names.map((name) => shortNames[name] ?? name).join(', '));
  const values = rows.map((row) => ({
    ...row,
    line: labels[lines.findIndex((names) => names.includes(row.protocol))],
  }));
  const x = { field: 'delayMs', type: 'quantitative', title: 'message delay (ms)' } as const;
  const y = (field: string) => ({ field, type: 'quantitative', title: 'latency (ms)' }) as const;
  const color = {
    field: 'line',
    type: 'nominal',
    legend: null,
    scale: { domain: labels, range: [colour('violet'), colour('slate'), colour('blue')] },
  } as const;
  // The last label goes below its line and the others above, so that the labels of close lines do not overlap.
  const label = (index: number) => ({
    data: { values: [{ delayMs: lastMs, expectedMs: ends[index], line: labels[index] }] },
    mark: { type: 'text', align: 'left', dx: 8, dy: index === ends.length - 1 ? 8 : -6 } as const,
    encoding: { x, y: y('expectedMs'), text: { field: 'line' }, color },
  });
  return {
    data: { values },
    width: 210,
    height: 230,
    layer: [
      { mark: { type: 'line', strokeWidth: 1.5 }, encoding: { x, y: y('expectedMs'), color } },
      {
        mark: { type: 'point', filled: true, size: 40, opacity: 1 },
        encoding: { x, y: y('foundMs'), color },
      },
      ...ends.map((_, index) => label(index)),
    ],
  };
}

/** The chart of latency by cluster size for one placement. Points are simulated; short lines are the formula. */
export function placementChart(
  rows: readonly PlacementRow[],
  placement: PlacementRow['place'],
): TopLevelSpec {
  const { color, shape, offset } = series(rows);
  const values = rows
    .filter((row) => row.place === placement)
    .map(({ protocol, nodes, expectedMs, foundMs }) => ({
      protocol,
      nodes,
      expectedMs,
      ...interval(foundMs),
    }));
  const x = { field: 'nodes', type: 'ordinal', title: 'nodes', axis: { labelAngle: 0 } } as const;
  const y = (field: string) =>
    ({
      field,
      type: 'quantitative',
      title: 'latency (ms)',
      scale: { zero: true, nice: true },
    }) as const;
  return {
    title: placement,
    data: { values },
    width: 300,
    height: 230,
    layer: [
      {
        mark: { type: 'tick', thickness: 1.5, width: 12, opacity: 0.7 },
        encoding: { x, y: y('expectedMs'), xOffset: offset, color },
      },
      {
        mark: { type: 'rule', strokeWidth: 1.6 },
        encoding: { x, y: y('low'), y2: { field: 'high' }, xOffset: offset, color },
      },
      {
        mark: { type: 'point', filled: true, size: 45, opacity: 1 },
        encoding: { x, y: y('found'), xOffset: offset, color, shape },
      },
    ],
  } as TopLevelSpec;
}

/**
 * The chart of operations that finish without a timeout, by message loss. Points are simulated; lines are the formula.
 */
export function lossChart(rows: readonly LossRow[]): TopLevelSpec {
  const { color, shape } = series(rows);
  // Multi-Paxos and Raft have the same formula, so their marks are offset horizontally to avoid overlap.
  const shift = { 'Multi-Paxos': -0.25, Raft: 0.25 } as Readonly<Record<string, number>>;
  const values = rows.map(({ protocol, loss, expected, inTime }) => ({
    protocol,
    lost: 100 * loss + (shift[protocol] ?? 0),
    expected: 100 * expected,
    ...interval({ ...inTime, mean: inTime.share }, 100),
  }));
  const x = { field: 'lost', type: 'quantitative', title: 'lost messages (%)' } as const;
  const y = (field: string) =>
    ({
      field,
      type: 'quantitative',
      title: 'finished without a timeout (%)',
      scale: { domainMin: 0, domainMax: 100 },
    }) as const;
  return {
    data: { values },
    width: 300,
    height: 230,
    layer: [
      { mark: { type: 'line', strokeWidth: 1.5 }, encoding: { x, y: y('expected'), color } },
      {
        mark: { type: 'rule', strokeWidth: 1.6 },
        encoding: { x, y: y('low'), y2: { field: 'high' }, color },
      },
      {
        mark: { type: 'point', filled: true, size: 45, opacity: 1 },
        encoding: { x, y: y('found'), color, shape },
      },
    ],
  };
}

/** Responses per second, by the number of clients or by message loss. */
export function throughputChart(
  rows: readonly ThroughputRow[],
  axis: 'clients' | 'loss',
): TopLevelSpec {
  const { color, shape } = series(rows);
  const values = rows.map(({ protocol, clients, loss, perSecond }) => ({
    protocol,
    clients,
    loss: 100 * loss,
    ...interval(perSecond),
  }));
  const x = {
    field: axis,
    type: 'quantitative',
    title: axis === 'clients' ? 'clients' : 'lost messages (%)',
  } as const;
  const y = (field: string) =>
    ({
      field,
      type: 'quantitative',
      title: 'responses per second',
      scale: { zero: true, nice: true },
    }) as const;
  return {
    data: { values },
    width: 300,
    height: 230,
    layer: [
      {
        mark: { type: 'line', strokeWidth: 1, strokeDash: [3, 3] },
        encoding: { x, y: y('found'), color },
      },
      {
        mark: { type: 'rule', strokeWidth: 1.6 },
        encoding: { x, y: y('low'), y2: { field: 'high' }, color },
      },
      {
        mark: { type: 'point', filled: true, size: 45, opacity: 1 },
        encoding: { x, y: y('found'), color, shape },
      },
    ],
  };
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
      width: 330,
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
