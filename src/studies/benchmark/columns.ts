/** The table of a benchmark as plain text, for the page and the terminal. */
import type { Verdict } from '../../model/system/property.ts';
import type { Deployment } from '../protocols/deployment.ts';
import { quantileCell, type TableCell } from '../protocols/protocol-cells.ts';
import type { FigureName, Measurement } from './benchmark.ts';
import { type Figure, hasValue } from './figure.ts';

export type BenchmarkRow = {
  readonly system: string;
  /** The worst verdict of the checker, the fuzzer and the runs. */
  readonly verdict: Verdict;
  /** What the verdict rests on. */
  readonly evidence: string;
  /** The parameters of `--set` that the system does not have. */
  readonly lacks: readonly string[];
} & (Measurement | { readonly reason: string });

export type MeasuredRow = BenchmarkRow & Measurement;

export interface BenchmarkData {
  readonly deployment: Deployment;
  /** The argument of `--faults`. */
  readonly faults: string | null;
  /** The worst verdict comes first. */
  readonly rows: readonly BenchmarkRow[];
}

export const isMeasured = (row: BenchmarkRow): row is MeasuredRow => 'figures' in row;

export interface FigureColumn {
  readonly name: FigureName;
  readonly group: string;
  readonly head: string;
}

/** Systems with one request have a column of their own, since an outage needs further requests. */
export function columnsOf(rows: readonly BenchmarkRow[]): readonly FigureColumn[] {
  const measured = rows.filter(isMeasured);
  if (measured.length === 0) return [];
  const afterFault = [
    ...(measured.some(({ isOnce }) => !isOnce) ? (['Failover', 'Outage'] as const) : []),
    ...(measured.some(({ isOnce }) => isOnce) ? (['Settled'] as const) : []),
  ];
  return [
    { name: 'p50Ms', group: 'latency', head: 'p50' },
    { name: 'p99Ms', group: 'latency', head: 'p99' },
    { name: 'messages', group: 'per operation', head: 'messages' },
    { name: 'fsyncs', group: 'per operation', head: 'fsyncs' },
    { name: 'abortRate', group: 'per operation', head: 'aborts' },
    ...(['crash', 'partition'] as const).flatMap((fault) =>
      afterFault.map((time) => ({
        name: `${fault}${time}Ms` as const,
        group: `worst ${fault}`,
        head: time.toLowerCase(),
      })),
    ),
  ];
}

export const cellOf = (row: BenchmarkRow, name: FigureName): TableCell =>
  isMeasured(row) ? figureCell(row.figures[name], name) : { value: 'not measured', tone: 'note' };

export function figureCell(figure: Figure, name: FigureName): TableCell {
  const notes = [figure.note];
  if (!hasValue(figure))
    return { value: figure.reason, notes, tone: figure.note ? 'unknown' : 'note' };
  if (name.endsWith('Ms')) return { ...quantileCell(figure), notes };
  const [scale, unit] = name === 'abortRate' ? [100, '\u00a0%'] : [1, ''];
  const [value, low, high] = [figure.value, figure.low, figure.high].map((number) =>
    Number((scale * number).toFixed(scale * number < 0.1 ? 2 : 1)),
  );
  return { value: `${value}${unit}`, interval: low === high ? undefined : `${low}–${high}`, notes };
}
