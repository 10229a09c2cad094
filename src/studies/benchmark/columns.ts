/** The table of a benchmark as plain text, for the page and the terminal. */
import type { Verdict } from '../../model/system/property.ts';
import type { Deployment } from '../protocols/deployment.ts';
import { quantileCell, type TableCell } from '../protocols/protocol-cells.ts';
import { type Figure, hasValue } from './figure.ts';
import type { FigureName, Measurement } from './measurement.ts';

/** What is known of a system before it is verified. */
export type FigureRow = {
  readonly system: string;
  /** The parameters of `--set` that the system does not have. */
  readonly lacks: readonly string[];
} & (Measurement | { readonly reason: string });

export type BenchmarkRow = FigureRow & {
  /** The worst verdict of the checker, the fuzzer and the runs. */
  readonly verdict: Verdict;
  /** What the verdict rests on. */
  readonly evidence: string;
  /** The presets under which runs hang because of an undeclared fault. */
  readonly hangs?: readonly {
    readonly preset: string;
    readonly hangs: number;
    readonly runs: number;
    readonly misses?: readonly string[];
    /** Further runs: those that only `settled` shows as stuck or, without it, those that hang for another reason. */
    readonly kind?: 'stuck' | 'unjudged';
  }[];
};

export type MeasuredRow = BenchmarkRow & Measurement;

export interface BenchmarkData<TRow = BenchmarkRow> {
  readonly deployment: Deployment;
  /** The argument of `--faults`. */
  readonly faults: string | null;
  /** The argument of `--workload`. */
  readonly workload?: string | undefined;
  /** The worst verdict comes first. */
  readonly rows: readonly TRow[];
}

export const isMeasured = <TRow extends FigureRow>(row: TRow): row is TRow & Measurement =>
  'figures' in row;

export interface FigureColumn {
  readonly name: FigureName;
  readonly group: string;
  readonly head: string;
  /** The name where no group is shown. */
  readonly label: string;
}

/** Systems with one request have a column of their own, since an outage needs further requests. */
export function columnsOf(rows: readonly FigureRow[]): readonly FigureColumn[] {
  const measured = rows.filter(isMeasured);
  if (measured.length === 0) return [];
  const cost = 'per operation, without load';
  const afterFault = [
    ...(measured.some(({ isOnce }) => !isOnce) ? (['Failover', 'Outage'] as const) : []),
    ...(measured.some(({ isOnce }) => isOnce) ? (['Settled'] as const) : []),
  ];
  return [
    { name: 'p50Ms', group: 'latency and aborts', head: 'p50', label: 'latency p50' },
    { name: 'p99Ms', group: 'latency and aborts', head: 'p99', label: 'latency p99' },
    { name: 'abortRate', group: 'latency and aborts', head: 'aborts', label: 'aborts' },
    { name: 'messages', group: cost, head: 'messages with acks', label: 'messages with acks' },
    { name: 'fsyncs', group: cost, head: 'all fsyncs', label: 'all fsyncs' },
    ...(['crash', 'partition'] as const).flatMap((fault) =>
      afterFault.map((time) => ({
        name: `${fault}${time}Ms` as const,
        group: `worst ${fault}`,
        head: time.toLowerCase(),
        label: `${fault} ${time.toLowerCase()}`,
      })),
    ),
    { name: 'survivedCrashes', group: 'crashes', head: 'survived', label: 'crashes survived' },
  ];
}

/** The latencies of parts of the requests, such as `p50 from eu-west-1`, with a cell for each row. */
export function partsOf(rows: readonly FigureRow[]) {
  const regional = (prefix: string, byRegion: Measurement['byRegion'], suffix = '') =>
    byRegion.map(({ region, p50Ms }) => [`${prefix} from ${region}${suffix}`, p50Ms] as const);
  const parts = rows.map(
    (row) =>
      new Map<string, Figure>(
        isMeasured(row)
          ? [
              ...regional('p50', row.byRegion),
              ...row.mix.flatMap(({ operation, p50Ms, p99Ms, byRegion }) => [
                [`${operation} p50 in the mix`, p50Ms] as const,
                [`${operation} p99 in the mix`, p99Ms] as const,
                ...regional(`${operation} p50`, byRegion),
              ]),
              ...(row.inTurn ?? []).flatMap(({ operation, p50Ms, p99Ms }) => [
                [`${operation} p50 in turn`, p50Ms] as const,
                [`${operation} p99 in turn`, p99Ms] as const,
              ]),
              ...(row.mix.length > 0 ? [] : row.otherOperations).flatMap(
                ({ operation, p50Ms, byRegion }) => [
                  [`${operation} p50 without load`, p50Ms] as const,
                  ...regional(`${operation} p50`, byRegion, ' without load'),
                ],
              ),
            ]
          : [],
      ),
  );
  return [...new Set(parts.flatMap((part) => [...part.keys()]))].map((label) => ({
    label,
    cells: parts.map((part) => figureCell(part.get(label) ?? { reason: 'no data' }, 'p50Ms')),
  }));
}

export const loadColumns = (
  [
    ['messages', 'messages under load'],
    ['fsyncs', 'fsyncs under load'],
    ['diskUtilisation', 'busiest disk'],
  ] as const
).map(([name, head]) => ({
  head,
  cellOf: (row: FigureRow) =>
    figureCell((isMeasured(row) && row.underLoad?.[name]) || { reason: 'no data' }, name),
}));

export const cellOf = (row: FigureRow, name: FigureName): TableCell =>
  isMeasured(row) ? figureCell(row.figures[name], name) : { value: 'not measured', tone: 'note' };

export function figureCell(figure: Figure, name: FigureName | 'diskUtilisation'): TableCell {
  const notes = [figure.note];
  if (!hasValue(figure))
    return { value: figure.reason, notes, tone: figure.note ? 'unknown' : 'note' };
  if (name.endsWith('Ms')) return { ...quantileCell(figure), notes };
  const [scale, unit] =
    name === 'abortRate' || name === 'diskUtilisation' ? [100, '\u00a0%'] : [1, ''];
  // A rare event keeps one digit, so that 0 means none.
  const isRare = figure.value > 1e-6 && scale * figure.value < 0.005;
  const smallDigits = isRare ? Math.ceil(-Math.log10(scale * figure.value)) : 2;
  const [value, low, high] = [figure.value, figure.low, figure.high].map((number) =>
    Number((scale * number).toFixed(scale * number < (scale === 1 ? 1 : 0.1) ? smallDigits : 1)),
  );
  return { value: `${value}${unit}`, interval: low === high ? undefined : `${low}–${high}`, notes };
}
