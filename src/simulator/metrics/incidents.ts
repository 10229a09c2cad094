/** Finds the incidents in a series of requests. The terminal, JSON, many runs and the dashboard share them. */
import { noResponse, type RequestResult } from './requests.ts';

/** From the start of the first impaired request to that of the last. */
export interface Incident {
  readonly fromMs: number;
  readonly toMs: number;
  /** What happened to most of the impaired requests. */
  readonly kind: 'failing' | 'late' | 'degraded';
  /** The requests that failed, were late or were degraded. */
  readonly impaired: number;
  /** The start of the next request. Null unless enough good ones follow. */
  readonly recoveredMs: number | null;
}

/** An interval belongs to an incident if this share of its requests is impaired, or this many in a row. */
export const impairment = { share: 0.1, streak: 5 } as const;
/** So many good intervals end an incident. Intervals without requests do not count. */
const quietIntervals = 3;
const intervalCount = { min: 30, max: 80, requestsInEach: 3 };
/** The last requests of an overload have nobody behind them. So good ones must follow for this time, this share of the load, or as long as the incident. */
const minRecovery = { ms: 1000, share: 0.1 };
/** So few errors at the end of a load come by chance. */
const maxStrayErrors = 2;
/** The name of an operation can have an id in it. Further ones count as one. */
const maxOperations = 100;

const kinds = ['good', 'failing', 'late', 'degraded', 'unanswered'] as const;

/** The start of a request and its kind, packed into one number, since a run keeps one for each request. */
type Entry = number;

const kindOf = (entry: Entry) => kinds[entry % kinds.length];
const startMs = (entry: Entry = 0): number => Math.floor(entry / kinds.length) / 1000;
const isGood = (entry: Entry = 0): boolean => kindOf(entry) === 'good';
const isImpaired = (entry?: Entry): boolean => !isGood(entry);

/** Each operation has its own series, since a healthy endpoint does not show that another has recovered. */
export class IncidentRecorder {
  readonly #series = new Map<string, Entry[]>();

  add(
    operation: string,
    startedUs: number,
    { outcome, code }: RequestResult,
    isLate: boolean,
  ): void {
    if (outcome === 'cancelled') return;
    const answered = isLate ? 'late' : outcome === 'degraded' ? outcome : 'good';
    const failed = code === noResponse.code ? 'unanswered' : 'failing';
    const kind = outcome === 'failed' ? failed : answered;
    const name = this.#series.size < maxOperations || this.#series.has(operation) ? operation : '';
    if (!this.#series.has(name)) this.#series.set(name, []);
    this.#series.get(name)?.push(kinds.length * Math.round(startedUs) + kinds.indexOf(kind));
  }

  /** In the order of time. From `pendingSinceMs` on, only the fast requests have ended, so they cannot show a recovery. */
  incidents(pendingSinceMs = Infinity): readonly Incident[] {
    const parts = [...this.#series.values()]
      .filter((entries) => entries.some(isImpaired))
      .flatMap((entries) =>
        incidentsIn(
          entries.sort((a, b) => a - b),
          pendingSinceMs,
        ),
      );
    const incidents: Incident[] = [];
    for (const part of parts.sort((a, b) => a.fromMs - b.fromMs)) {
      const last = incidents.at(-1);
      if (last === undefined || part.fromMs > (last.recoveredMs ?? Infinity)) incidents.push(part);
      else incidents[incidents.length - 1] = joined(last, part);
    }
    return incidents;
  }
}

/** The largest incident, and the first and last that are no stray errors, so that a recovery is never the last word on a failing service. */
export function notableIncidents(incidents: readonly Incident[]): readonly Incident[] {
  const inOrder = incidents.toSorted((a, b) => a.fromMs - b.fromMs);
  const [largest] = inOrder.toSorted((a, b) => b.impaired - a.impaired);
  const serious = inOrder.filter(
    (one) => one.impaired > maxStrayErrors || one.recoveredMs === null,
  );
  return inOrder.filter((incident) => [largest, serious[0], serious.at(-1)].includes(incident));
}

function joined(first: Incident, second: Incident): Incident {
  const recoveredMs = Math.max(first.recoveredMs ?? Infinity, second.recoveredMs ?? Infinity);
  return {
    fromMs: first.fromMs,
    toMs: Math.max(first.toMs, second.toMs),
    kind: (second.impaired > first.impaired ? second : first).kind,
    impaired: first.impaired + second.impaired,
    recoveredMs: recoveredMs < Infinity ? recoveredMs : null,
  };
}

function incidentsIn(entries: readonly Entry[], pendingSinceMs: number): readonly Incident[] {
  const loadMs = startMs(entries.at(-1)) - startMs(entries[0]);
  return impairedRanges(entries).flatMap(({ first, last }) => {
    const own = entries.slice(first, last + 1);
    const later = entries.slice(last + 1).filter((entry) => startMs(entry) < pendingSinceMs);
    const [fromMs, toMs] = [startMs(own[0]), startMs(own.at(-1))];
    // A service that fails now and then has not recovered just because its last requests were good.
    const hasRecovered =
      longestStreak(later, isGood) > 2 * longestStreak(own, isGood) &&
      startMs(later.at(-1)) - toMs >=
        Math.min(minRecovery.ms, minRecovery.share * loadMs, toMs - fromMs);
    const count = (kind: string) => own.filter((entry) => kindOf(entry) === kind).length;
    const impaired = own.length - count('good');
    const isStray = impaired <= maxStrayErrors && impaired < impairment.share * entries.length;
    if (isStray && !hasRecovered && count('unanswered') + count('late') === 0) return [];
    const [late, degraded] = [count('late'), count('degraded')];
    const isFailing = impaired - late - degraded >= Math.max(late, degraded);
    const kind = isFailing ? 'failing' : late >= degraded ? 'late' : 'degraded';
    return { fromMs, toMs, kind, impaired, recoveredMs: hasRecovered ? startMs(later[0]) : null };
  });
}

function impairedRanges(entries: readonly Entry[]) {
  const ranges: { first: number; last: number }[] = [];
  let [offset, quiet] = [0, Infinity];
  for (const own of intervalsOf(entries)) {
    const isBad =
      own.filter(isImpaired).length >= impairment.share * own.length ||
      longestStreak(own, isImpaired) >= impairment.streak;
    if (isBad) {
      const earlier = quiet < quietIntervals ? ranges.pop() : undefined;
      let first = earlier?.first ?? offset + own.findIndex(isImpaired);
      let last = offset + own.findLastIndex(isImpaired);
      // An outage can begin or end so near the edge of an interval that this interval stays below the share.
      while (isImpaired(entries[first - 1])) first--;
      while (isImpaired(entries[last + 1])) last++;
      ranges.push({ first, last });
    }
    quiet = isBad ? 0 : quiet + 1;
    offset += own.length;
  }
  return ranges;
}

/** Divides the time of the requests equally, so that a later horizon changes nothing. */
function intervalsOf(entries: readonly Entry[]): readonly Entry[][] {
  const { min, max, requestsInEach } = intervalCount;
  const length = Math.min(max, Math.max(min, Math.floor(entries.length / requestsInEach)));
  const fromMs = startMs(entries[0]);
  const stepMs = (startMs(entries.at(-1)) - fromMs || 1) / length;
  const intervals = Array.from({ length }, (): Entry[] => []);
  for (const entry of entries)
    intervals[Math.min(length - 1, Math.floor((startMs(entry) - fromMs) / stepMs))]?.push(entry);
  return intervals.filter((interval) => interval.length > 0);
}

function longestStreak(entries: readonly Entry[], matches: (entry: Entry) => boolean): number {
  let [longest, streak] = [0, 0];
  for (const entry of entries) {
    streak = matches(entry) ? streak + 1 : 0;
    longest = Math.max(longest, streak);
  }
  return longest;
}
