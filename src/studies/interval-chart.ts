/** A dot plot: one row for each case, with a mark for the mean and a line for its 95 % confidence interval. */
import type { TopLevelSpec } from 'vega-lite';
import { colour } from '../reports/page/palette.ts';
import type { Estimate } from '../statistics/estimate.ts';

export interface IntervalPoint {
  readonly row: string;
  /** The series name, which distinguishes several marks in one row. */
  readonly series?: string;
  readonly estimate: Pick<Estimate, 'mean' | 'low' | 'high'>;
}

export function intervalChart(
  points: readonly IntervalPoint[],
  title: string,
  scale = 1,
): TopLevelSpec {
  const values = points.map(({ row, series, estimate: { mean, low, high } }) => ({
    row,
    series,
    mean: scale * mean,
    low: scale * (low ?? mean),
    high: scale * (high ?? mean),
  }));
  const domain = [...new Set(points.flatMap(({ series }) => series ?? []))];
  const y = {
    field: 'row',
    type: 'nominal',
    sort: null,
    title: null,
    axis: { labelLimit: 210, grid: true, labelColor: colour('ink') },
  } as const;
  const x = (field: string) =>
    ({ field, type: 'quantitative', title, axis: { tickCount: 5 } }) as const;
  const series = { field: 'series', type: 'nominal', sort: null } as const;
  const withScale = (range: readonly string[]) => ({ ...series, scale: { domain, range } });
  const hasSeries = domain.length > 0;
  const colours = hasSeries
    ? {
        color: withScale([colour('violet'), colour('blue'), colour('teal')]),
        yOffset: { ...series, scale: { domain, paddingOuter: 0.6 } },
      }
    : { color: { value: colour('blue') } };
  const shapes = hasSeries ? { shape: withScale(['circle', 'square', 'diamond']) } : {};
  return {
    data: { values },
    width: 220,
    height: { step: hasSeries ? 10 : 30 },
    layer: [
      {
        data: { values: [{ zero: 0 }] },
        mark: { type: 'rule', color: colour('faint') },
        encoding: { x: x('zero') },
      },
      {
        mark: { type: 'rule', strokeWidth: 2 },
        encoding: { y, x: x('low'), x2: { field: 'high' }, ...colours },
      },
      {
        mark: { type: 'point', filled: true, size: 50, opacity: 1 },
        encoding: { y, x: x('mean'), ...colours, ...shapes },
      },
    ],
  } as TopLevelSpec;
}
