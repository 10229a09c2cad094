/** The charts of a benchmark: the latency distribution, latency against load, and service around a fault. */
import { chart } from '../../reports/diagrams/charts.ts';
import { type Block, figure, heading } from '../../reports/page/document.ts';
import { type Series, type SeriesChart, seriesChart } from '../series-chart.ts';
import type { MeasuredRow } from './columns.ts';
import { hasValue } from './figure.ts';

export async function benchmarkCharts(rows: readonly MeasuredRow[]): Promise<readonly Block[]> {
  const section = async (
    title: string,
    axes: Pick<SeriesChart, 'x' | 'y'>,
    seriesOf: (row: MeasuredRow) => Series,
    caption: string,
  ): Promise<readonly Block[]> => {
    const series = rows.map((row) => {
      const isViolated = row.verdict === 'violated';
      return {
        name: `${row.system}${isViolated ? ' (violated)' : ''}`,
        isDashed: isViolated,
        ...seriesOf(row),
      };
    });
    if (series.every(({ line = [] }) => line.length === 0)) return [];
    const picture = await chart(seriesChart({ ...axes, series, height: 220 }), title);
    return [heading(title), figure([picture], caption)];
  };
  const latenciesMs = rows.flatMap(({ distribution }) => distribution.map(({ ms }) => ms));
  const fastestMs = Math.min(...latenciesMs);
  const topMs =
    2 *
    Math.max(
      ...rows.flatMap(({ load }) => load.map(({ p50Ms }) => (hasValue(p50Ms) ? p50Ms.high : 0))),
    );
  const omitted = rows.flatMap(({ system, load }) => {
    const missing = load.flatMap(({ perSecond, p50Ms }) =>
      hasValue(p50Ms) ? [] : `${perSecond}/s (${p50Ms.reason})`,
    );
    return missing.length === 0 ? [] : ` ${system} has no point at ${missing.join(', ')}.`;
  });
  const notes = rows.flatMap(({ system, load }) => {
    const texts = [...new Set(load.flatMap(({ p50Ms }) => p50Ms.note ?? []))].map((note) => {
      const rates = load.filter(({ p50Ms }) => p50Ms.note === note).map((one) => one.perSecond);
      return `at ${rates.join(', ')}/s: ${note}`;
    });
    return texts.length === 0 ? [] : ` ${system} ${texts.join('; ')}.`;
  });
  const service = (fault: 'crash' | 'partition') => {
    const timesMs = rows.flatMap(({ waits }) => waits[fault].flat(2).map((ms) => ms ?? 0));
    const endMs = 1.15 * Math.max(1000, ...timesMs);
    return section(
      `Service around the worst ${fault}`,
      {
        x: { title: `time since the ${fault} (ms)` },
        y: { title: 'runs in which the client is served (%)', domain: [0, 100] },
      },
      ({ waits }) => ({
        line: serviceLine(waits[fault], -endMs / 10, endMs),
      }),
      'A client is not served during a stall: a wait for a success that exceeds the usual latency by two slow round trips. The fault is never repaired.',
    );
  };
  const sections = await Promise.all([
    section(
      'Latency distribution',
      {
        x: { title: 'percentile' },
        y: {
          title: 'latency (ms)',
          isLogarithmic: fastestMs > 0 && Math.max(...latenciesMs) > 10 * fastestMs,
        },
      },
      ({ distribution }) => ({
        line: distribution.map(({ percent, ms }) => ({ x: percent, y: ms })),
      }),
      'The requests of the table. A line ends early if some get no response.',
    ),
    section(
      'Latency against offered load',
      { x: { title: 'offered requests per second' }, y: { title: 'median latency (ms)' } },
      ({ load }) => {
        const marks = load.flatMap(({ perSecond: x, p50Ms }) =>
          hasValue(p50Ms) ? { ...p50Ms, x, y: p50Ms.value } : [],
        );
        const limit = load.find(({ servedPerSecond }) => servedPerSecond)?.servedPerSecond ?? 0;
        const last = marks.at(-1);
        const rise = last && limit > last.x ? [last.y, topMs].map((y) => ({ x: limit, y })) : [];
        return { marks, line: [...marks.map(({ x, y }) => ({ x, y })), ...rise] };
      },
      `Poisson arrivals, timed from the arrival. Past its last mark, a line is a lower bound, which turns vertical at the rate that the overloaded system serves. Nodes have no CPU limit, unless a fault adds one.${[...notes, ...omitted].join('')}`,
    ),
    service('crash'),
    service('partition'),
  ]);
  return sections.flat();
}

function serviceLine(waits: MeasuredRow['waits']['crash'], fromMs: number, endMs: number) {
  if (waits.length === 0) return [];
  const timesMs = [fromMs, ...waits.flat(2).flatMap((ms) => ms ?? []), endMs].sort((a, b) => a - b);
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
