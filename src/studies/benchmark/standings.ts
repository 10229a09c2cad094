/** The order of the systems by one figure, and which of them tie for the lead. */
import type { MeasuredRow } from './columns.ts';
import { hasValue } from './figure.ts';
import type { FigureName } from './measurement.ts';
import { clearLead } from './steady-state.ts';

export type Entry = { readonly row: MeasuredRow } & Readonly<
  Record<'value' | 'low' | 'high', number>
>;

export interface Standings {
  readonly name: FigureName;
  readonly rows: readonly MeasuredRow[];
  /** The systems that have the figure, the lowest first. */
  readonly entries: readonly Entry[];
  readonly best: Entry;
  /** The best, and those that it does not clearly beat. */
  readonly tied: readonly Entry[];
  readonly winners: readonly MeasuredRow[];
}

/** The lead that counts over an outage without a stall. */
const maskedLead = 1.5;

export const rowsOf = (entries: readonly Entry[]) => entries.map(({ row }) => row);

export const isPeer = ({ sites, caller }: MeasuredRow): boolean =>
  sites.some(({ nodes }) => nodes.includes(caller));

export function standingsOf(rows: readonly MeasuredRow[], name: FigureName): Standings | undefined {
  const entries = rows
    .flatMap((row) => {
      const figure = row.figures[name];
      return hasValue(figure) ? [{ row, ...figure }] : [];
    })
    .sort((a, b) => a.value - b.value || (a.row.system < b.row.system ? -1 : 1));
  const [best] = entries;
  if (best === undefined) return undefined;
  // Without a stall, the longest wait is that of the slowest of a few requests, whose number differs between systems.
  const isMasked = ({ waits }: MeasuredRow): boolean =>
    name === 'crashOutageMs' &&
    2 * waits.crash.filter((run) => run.length > 0).length < waits.crash.length;
  const tied = entries.filter(
    ({ row, low, value }) =>
      low <= best.high || value <= (isMasked(row) ? maskedLead : clearLead) * best.value,
  );
  return { name, rows, entries, best, tied, winners: rowsOf(tied) };
}
