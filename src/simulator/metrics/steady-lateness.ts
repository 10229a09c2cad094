/** Finds the incidents of requests that are late throughout, whose lateness would hide a period of errors. */
import { type Entry, entryOf, isImpaired, kindOf, startMs } from './request-entries.ts';
import type { Incident, RequestSeries } from './request-series.ts';

/** The entries are in the order of time, and `endsMs` has the ends of the impaired requests. */
export function incidentsWithLateness(
  entries: readonly Entry[],
  endsMs: ReadonlyMap<Entry, number>,
  seriesOf: (entries: readonly Entry[]) => RequestSeries,
  operations: Incident['operations'],
): readonly Incident[] {
  const series = seriesOf(entries);
  const incidents = series.incidents(operations);
  const [whole] = incidents;
  const isLasting = incidents.length === 1 && whole?.recoveredMs === null;
  if (!(isLasting && entries.some(isLate) && series.beginsImpaired())) return incidents;

  const known = withoutPending(entries, endsMs);
  const errorSeries = seriesOf(known.map(asGoodUnlessFailed));
  const errors = errorSeries.incidents(operations);
  // If the very first requests fail, only those after that period show what is usual.
  const [fromMs, toMs = Infinity] = errorSeries.beginsImpaired()
    ? [errors[0]?.recoveredMs ?? Infinity, errors[1]?.fromMs]
    : [0, errors[0]?.fromMs];
  const usual = known.filter(
    (entry) => isImpaired(entry) && startMs(entry) >= fromMs && startMs(entry) < toMs,
  );
  if (2 * usual.filter(isLate).length <= usual.length) return incidents;
  const impaired = errors.reduce((rest, one) => rest - one.impaired, whole.impaired);
  return [{ ...whole, kind: 'late', impaired, isLateThroughout: true }, ...errors];
}

const isLate = (entry: Entry): boolean => kindOf(entry) === 'late';

const asGoodUnlessFailed = (entry: Entry): Entry =>
  isLate(entry) || kindOf(entry) === 'degraded' ? entryOf(1000 * startMs(entry), 'good') : entry;

/** The end of a run leaves slow requests open. They are no errors unless they have waited longer than any response took. */
function withoutPending(entries: readonly Entry[], endsMs: ReadonlyMap<Entry, number>) {
  const waitMs = (entry: Entry) => (endsMs.get(entry) ?? 0) - startMs(entry);
  const longestMs = entries.filter(isLate).reduce((ms, entry) => Math.max(ms, waitMs(entry)), 0);
  return entries.filter((entry) => kindOf(entry) !== 'unanswered' || waitMs(entry) > longestMs);
}
