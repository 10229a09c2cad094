/** The charts of a benchmark: the latency distribution, latency against load, and service around a fault. */
import { type ChartSize, chart } from '../../reports/diagrams/charts.ts';
import { type Block, figure, heading } from '../../reports/page/document.ts';
import { breakIntoLines } from '../../reports/page/markup.ts';
import { colour } from '../../reports/page/palette.ts';
import { type Series, type SeriesChart, seriesChart } from '../series-chart.ts';
import { isMeasured, type MeasuredRow } from './columns.ts';
import { requestNameOf, situationOf } from './conditions.ts';
import { differencesOf, omissionsOf } from './differences.ts';
import { hasValue } from './figure.ts';
import type { FaultKind, Waits } from './measurement.ts';
import type { Comparison } from './ratios.ts';

interface Section extends Pick<SeriesChart, 'x' | 'y'> {
  readonly title: string;
  readonly seriesOf: (row: MeasuredRow) => Series;
  /** The requests that a line is about. */
  readonly requestOf: (row: MeasuredRow) => string;
  /** The sentences that the picture has after the experiment. */
  readonly remarks?: readonly string[];
  readonly caption: string;
}

export async function benchmarkCharts(comparison: Comparison): Promise<readonly Block[]> {
  const rows = comparison.rows.filter(isMeasured);
  const remarks = [...differencesOf(comparison), ...omissionsOf(comparison)];
  const percentiles = comparison.rates.length > 1 ? (['p50', 'p99'] as const) : [];
  const sections = [
    { ...distributionOf(rows), remarks },
    ...percentiles.map((name) => ({ ...againstLoad(rows, name), remarks })),
    serviceAround(rows, 'crash'),
    serviceAround(rows, 'partition'),
  ];
  const situation = situationOf(comparison);
  return (await Promise.all(sections.map((one) => blocksOf(one, rows, situation)))).flat();
}

/** A picture can be used without its page, so it states the experiment below its plot. */
async function blocksOf(
  { title, x, y, seriesOf, requestOf, remarks = [], caption }: Section,
  rows: readonly MeasuredRow[],
  situation: string,
): Promise<readonly Block[]> {
  const series = rows.map((row) => {
    const isViolated = row.verdict === 'violated';
    return {
      name: `${row.system}${isViolated ? ' (violated)' : ''}`,
      isDashed: isViolated,
      ...seriesOf(row),
    };
  });
  if (series.every(({ line = [] }) => line.length === 0)) return [];
  const requests = `Measured: ${rows.map((row) => `${requestOf(row)} of ${row.system}`).join(', ')}.`;
  const footnote = [situation, requests, ...remarks].join(' ');
  const specAt = ({ width }: ChartSize) => ({
    ...seriesChart({ x, y, series, height: 220 }),
    title: {
      text: breakIntoLines(footnote, 11, width - 20) as string[],
      orient: 'bottom' as const,
      fontSize: 11,
      fontWeight: 'normal' as const,
      color: colour('faint'),
    },
  });
  return [heading(title), figure([await chart(specAt, title)], caption)];
}

function distributionOf(rows: readonly MeasuredRow[]): Section {
  const latenciesMs = rows.flatMap(({ distribution }) => distribution.map(({ ms }) => ms));
  return {
    title: 'Latency distribution',
    x: { title: 'percentile' },
    y: latencyAxis('latency', latenciesMs),
    seriesOf: ({ distribution }) => ({
      line: distribution.map(({ percent, ms }) => ({ x: percent, y: ms })),
    }),
    requestOf: requestNameOf,
    caption: 'The requests of the table. A line ends early if some get no response.',
  };
}

function againstLoad(rows: readonly MeasuredRow[], name: 'p50' | 'p99'): Section {
  const marksOf = ({ load }: MeasuredRow) =>
    load
      .flatMap(({ perSecond: x, [`${name}Ms` as const]: ms }) =>
        hasValue(ms) ? { x, y: ms.value, low: ms.low, high: ms.high } : [],
      )
      .sort((a, b) => a.x - b.x);
  const omitted = rows.flatMap(({ system, load }) => {
    const missing = load.flatMap(({ perSecond, [`${name}Ms` as const]: ms }) =>
      hasValue(ms) ? [] : `${perSecond}/s (${ms.reason})`,
    );
    return missing.length === 0 ? [] : ` ${system} has no point at ${missing.join(', ')}.`;
  });
  const rates = rows.flatMap(({ load }) => load.map(({ perSecond }) => perSecond));
  return {
    title: `Latency against load: ${name}`,
    x: { title: 'offered requests per second', domain: [0, 1.02 * Math.max(...rates)] },
    y: latencyAxis(
      `${name} latency`,
      rows.flatMap(marksOf).map(({ y }) => y),
    ),
    seriesOf: (row) => ({ marks: marksOf(row), line: marksOf(row).map(({ x, y }) => ({ x, y })) }),
    requestOf: requestNameOf,
    caption: `Poisson arrivals, timed from the arrival. Bars are 95\u00a0% intervals. Nodes have no CPU limit, unless a fault adds one.${omitted.join('')}`,
  };
}

function latencyAxis(name: string, valuesMs: readonly number[]): SeriesChart['y'] {
  const fastestMs = Math.min(...valuesMs);
  return {
    title: `${name} (ms)`,
    isLogarithmic: fastestMs > 0 && Math.max(...valuesMs) > 10 * fastestMs,
  };
}

function serviceAround(rows: readonly MeasuredRow[], fault: FaultKind): Section {
  const timesMs = rows.flatMap(({ waits }) => waits[fault].flat(2).map((ms) => ms ?? 0));
  const endMs = 1.15 * Math.max(1000, ...timesMs);
  const oneShot = rows.some(({ isOnce }) => isOnce)
    ? ' A one-shot system counts as served once it has settled.'
    : '';
  return {
    title: `Service around the worst ${fault}`,
    x: { title: `time since the ${fault} (ms)` },
    y: { title: 'runs in which the client is served (%)', domain: [0, 100] },
    seriesOf: ({ waits }) => ({ line: serviceLine(waits[fault], -endMs / 10, endMs) }),
    requestOf: ({ operation }) => operation,
    caption: `A client is not served during its outage, its longest wait for a success.${oneShot} The fault is never repaired, and these runs have no load, loss or other fault.`,
  };
}

function serviceLine(waits: Waits, fromMs: number, endMs: number) {
  if (waits.length === 0) return [];
  const changesMs = waits.flat(2).flatMap((ms) => (ms !== null && ms > fromMs ? ms : []));
  const timesMs = [fromMs, ...changesMs, endMs].sort((a, b) => a - b);
  return timesMs.flatMap((x, index) => {
    const served = waits.filter((stalls) =>
      stalls.every(([from, until]) => x < from || x >= (until ?? Infinity)),
    );
    const y = (100 * served.length) / waits.length;
    return [
      { x, y },
      { x: timesMs[index + 1] ?? x, y },
    ];
  });
}
