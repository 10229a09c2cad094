/** The compact record of a request, and the requests that stall a load. */

const kinds = ['good', 'failing', 'late', 'degraded', 'unanswered'] as const;
export type Kind = (typeof kinds)[number];

/** The start of a request and its kind, packed into one number, since a run keeps one for each request. */
export type Entry = number;

export const entryOf = (startedUs: number, kind: Kind): Entry =>
  kinds.length * Math.round(startedUs) + kinds.indexOf(kind);
export const kindOf = (entry: Entry) => kinds[entry % kinds.length];
export const startMs = (entry: Entry = 0): number => Math.floor(entry / kinds.length) / 1000;
export const isImpaired = (entry: Entry): boolean => kindOf(entry) !== 'good';

/** Poisson arrivals hardly ever pause for so many of their mean intervals. */
const stallIntervals = 10;

/**
 * The users of a closed loop send nothing while they wait, so one request can stand for a whole outage.
 * The entries are in the order of time, and `endsMs` has the ends of the impaired requests.
 */
export function stallsIn(
  entries: readonly Entry[],
  endsMs: ReadonlyMap<Entry, number>,
  loadEndMs: number,
): ReadonlySet<Entry> {
  // So few requests have no usual interval, and none of them counts as a stray error.
  if (entries.length <= stallIntervals) return new Set();
  const lastFirst = entries.toReversed();
  const stallMs =
    (stallIntervals * (startMs(lastFirst[0]) - startMs(lastFirst.at(-1)))) / entries.length;
  const stalls = lastFirst.slice(0, 1).filter((entry) => kindOf(entry) === 'unanswered');
  let [nextStartMs, nextSilenceMs] = [loadEndMs, Infinity];
  for (const entry of lastFirst) {
    if (nextStartMs - startMs(entry) > stallMs) nextSilenceMs = startMs(entry);
    if ((endsMs.get(entry) ?? 0) - nextSilenceMs > stallMs) stalls.push(entry);
    nextStartMs = startMs(entry);
  }
  return new Set(stalls);
}
