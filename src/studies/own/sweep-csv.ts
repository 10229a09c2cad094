/** The result of a sweep as CSV: one line for each setting, and one for the confirmation. */
import { textCell } from '../../model/data/csv.ts';
import { metricNames } from '../../statistics/sweep/metrics.ts';
import type { Measured, SweepResult } from '../../statistics/sweep/result.ts';
import { standingOf } from './sweep-text.ts';

/** Shares are fractions, and a missing number is an empty cell. The column of a parameter is `set.NAME`. */
export function sweepCsv({ vary, settings, confirmation }: SweepResult): string {
  const names = Object.keys(vary);
  const head = [
    ...names.map((name) => textCell(`set.${name}`)),
    'result',
    'runs',
    ...metricNames.flatMap((name) => [name, `${name}.low`, `${name}.high`]),
    'violated',
  ];
  const line = ({ parameters, runs, metrics, violations }: Measured, result: string) => [
    ...names.map((name) => textCell(String(parameters[name]))),
    result,
    runs,
    ...metricNames.flatMap((name) =>
      [metrics[name]?.value, metrics[name]?.low, metrics[name]?.high].map((value) =>
        typeof value === 'number' ? Number(value.toPrecision(10)) : '',
      ),
    ),
    textCell(violations.map(({ property }) => property).join('; ')),
  ];
  const lines = [
    head,
    ...settings.map((setting) => line(setting, standingOf(setting))),
    ...(confirmation ? [line(confirmation, `fresh seeds: ${confirmation.outcome}`)] : []),
  ];
  return lines.map((cells) => `${cells.join(',')}\n`).join('');
}
