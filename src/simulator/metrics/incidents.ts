/** Finds the incidents in a series of requests. The terminal, JSON, many runs and the dashboard share them. */
import { type Segment, steadySegments } from './change-points.ts';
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

/** In an incident, this share of the requests is impaired, or this multiple of the share in the best period. */
export const impairment = { share: 0.1, rise: 3 } as const;
/** Good requests end an incident if they last as long as it did, or for this share of the load. */
const quietShare = 0.1;
/** At the end of the load, this time is enough. */
const minRecoveryMs = 1000;
/** Poisson arrivals hardly ever pause for so many of their mean intervals. */
const stallIntervals = 10;
/** So few errors come by chance. */
const maxStrayErrors = 2;
/** The name of an operation can have an id in it. Further ones count as one. */
const maxOperations = 100;

const kinds = ['good', 'failing', 'late', 'degraded', 'unanswered'] as const;

/** The start of a request and its kind, packed into one number, since a run keeps one for each request. */
type Entry = number;

const kindOf = (entry: Entry) => kinds[entry % kinds.length];
const startMs = (entry: Entry = 0): number => Math.floor(entry / kinds.length) / 1000;
const isImpaired = (entry: Entry): boolean => kindOf(entry) !== 'good';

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
  incidents(pendingSinceMs = Infinity, loadEndMs = 0): readonly Incident[] {
    const parts = [...this.#series.values()]
      .filter((entries) => entries.some(isImpaired))
      .flatMap((entries) =>
        incidentsIn(
          entries.sort((a, b) => a - b),
          pendingSinceMs,
          loadEndMs,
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

function incidentsIn(
  entries: readonly Entry[],
  pendingSinceMs: number,
  loadEndMs: number,
): readonly Incident[] {
  const timeOf = (index: number) => startMs(entries[index]);
  const loadMs = timeOf(entries.length - 1) - timeOf(0);
  const quietMs = ({ from, to }: Segment) =>
    Math.min(timeOf(to - 1) - timeOf(from), quietShare * loadMs);
  // The users of a closed loop send nothing while they wait, so one request can stand for a whole outage.
  const stallsLoad = (at: number) => {
    const isLast = at === entries.length - 1;
    const silenceMs = (isLast ? loadEndMs : timeOf(at + 1)) - timeOf(at);
    return (
      silenceMs > (stallIntervals * loadMs) / entries.length ||
      (isLast && kindOf(entries[at] as Entry) === 'unanswered')
    );
  };
  const trials = entries.map(isImpaired);
  const periods: { from: number; to: number; longestLullMs: number }[] = [];
  for (const { from, to } of impairedSegments(trials, stallsLoad)) {
    const last = periods.at(-1);
    const lullMs = timeOf(from) - timeOf(last?.to ?? 0);
    if (last !== undefined && lullMs <= quietMs(last)) {
      last.to = to;
      last.longestLullMs = Math.max(last.longestLullMs, lullMs);
    } else {
      // An overload begins with single failures, which are not yet significant.
      const onset = Math.max(last?.to ?? 0, from - 1 / impairment.share);
      periods.push({ from: trials.indexOf(true, onset), to, longestLullMs: 0 });
    }
  }
  const lastKnown = entries.findLastIndex((entry) => startMs(entry) < pendingSinceMs);
  return periods.flatMap((period) => {
    const own = entries.slice(period.from, period.to).filter(isImpaired);
    const [fromMs, toMs, impaired] = [startMs(own[0]), startMs(own.at(-1)), own.length];
    const count = (kind: string) => own.filter((entry) => kindOf(entry) === kind).length;
    const [late, degraded] = [count('late'), count('degraded')];
    // A service that fails in bursts has not recovered just because the load ends between two.
    const lullMs = Math.min(quietMs(period), Math.max(minRecoveryMs, 2 * period.longestLullMs));
    // The last requests of an overload are faster, since they have nobody behind them.
    const drainMs = late > 0 ? Math.min(minRecoveryMs, loadMs / 3) : 0;
    const hasRecovered =
      lastKnown >= period.to && timeOf(lastKnown) - toMs >= Math.max(lullMs, drainMs);
    const isStray = impaired <= maxStrayErrors && impaired < impairment.share * entries.length;
    if (isStray && !hasRecovered && !stallsLoad(period.to - 1)) return [];
    const isFailing = impaired - late - degraded >= Math.max(late, degraded);
    const kind = isFailing ? 'failing' : late >= degraded ? 'late' : 'degraded';
    return { fromMs, toMs, kind, impaired, recoveredMs: hasRecovered ? timeOf(period.to) : null };
  });
}

function impairedSegments(
  trials: readonly boolean[],
  stallsLoad: (at: number) => boolean,
): readonly Segment[] {
  const shareIn = ({ from, to }: Segment, more = 0) =>
    (trials.slice(from, to).filter(Boolean).length + more) / (to - from);
  const segments = steadySegments(trials);
  // Too few requests show no significant change. Still, a single cluster among good ones is an incident.
  const all = { from: trials.indexOf(true), to: trials.lastIndexOf(true) + 1 };
  const isOver = trials.length - all.to >= all.to - all.from;
  if (segments.length === 1 && shareIn(all) >= (isOver ? impairment.share : 1)) return [all];
  const usualShare = Math.min(...segments.map((one) => shareIn(one, maxStrayErrors)));
  return segments.flatMap((segment) => {
    const hasRisen = shareIn(segment, -maxStrayErrors) >= impairment.rise * usualShare;
    if (hasRisen || shareIn(segment) >= impairment.share) return segment;
    const stalls: Segment[] = [];
    for (let at = segment.from; at < segment.to; at++)
      if (trials[at] && stallsLoad(at)) stalls.push({ from: at, to: at + 1 });
    return stalls;
  });
}
