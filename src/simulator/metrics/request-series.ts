/** Finds the incidents in the requests of a group of operations. */
import { type Segment, steadySegments } from './change-points.ts';
import {
  hasRisen,
  type ImpairedCount,
  impairment,
  isClearlyHealthy,
  isClearlyImpaired,
  type RecoveryEvidence,
  shareOf,
} from './recovery.ts';
import { type Entry, isImpaired, type Kind, kindOf, startMs } from './request-entries.ts';

/**
 * A period in which at least a tenth of the requests are impaired: they fail, are late or are degraded. It lasts from
 * the start of the first such request to that of the last.
 *
 * - A smaller share counts too if it is three times as high as in the best period. One or two errors among many requests
 *   are no incident, unless they stall the load.
 * - Operations that do significantly worse than the others have their own incidents. So do those of a closed loop whose
 *   users had to wait, and that incident lasts while they wait.
 * - A lull belongs to the incident if it is shorter than the period in which the incident's requests have arrived so far,
 *   and shorter than a tenth of the load.
 * - If requests are late throughout the load, a period of errors is an incident of its own.
 * - If some later requests are impaired, the recovery is undecided where their share does not differ from a tenth at 95 %
 *   confidence. It is also undecided if they are more than two and more than 1 %, and the earlier requests did better but
 *   are too few to prove a rise.
 * - Empty polls are not requests, so an idle queue shows its recovery only with its next message. Without one, its row on
 *   a dashboard counts the later polls.
 */
export interface Incident {
  /** Absent if the requests of all operations count. Otherwise, incidents of other operations can overlap this one. */
  readonly operations?: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
  /** `failing` if a tenth of its requests failed, and otherwise what happened to most of the impaired ones. */
  readonly kind: 'failing' | 'late' | 'degraded';
  /** The requests that failed, were late or were degraded. */
  readonly impaired: number;
  /** Present if requests were late throughout the load. A period of errors within it is an incident of its own. */
  readonly isLateThroughout?: true;
  /** The longest period inside it in which few requests or none were impaired. Absent if it has none. */
  readonly longestLullMs?: number;
  /** The start of the next request. Null unless enough good ones follow, and so also if that is undecided. */
  readonly recoveredMs: number | null;
  /** Absent if the same operations have a later incident. */
  readonly evidence?: RecoveryEvidence;
}

/** Good requests end an incident if they last as long as it did, or for this share of the load. */
export const quietShare = 0.1;
/** At the end of the load, this time is enough. */
const minRecoveryMs = 1000;

/** Impaired segments with only short lulls between them. */
interface Period extends Segment {
  readonly lastSegment: Segment;
  readonly longestLullMs: number;
}

export class RequestSeries {
  readonly #entries: readonly Entry[];
  readonly #stalls: ReadonlySet<Entry>;
  /** In a closed loop: until when the user of each impaired request waited. */
  readonly #waitEndsMs: ReadonlyMap<Entry, number>;
  readonly #trials: readonly boolean[];
  readonly #segments: readonly Segment[];
  /** The number of requests before the first pending one. */
  readonly #known: number;
  readonly #loadMs: number;

  /** The entries are in the order of time. */
  constructor(
    entries: readonly Entry[],
    stalls: ReadonlySet<Entry>,
    waitEndsMs: ReadonlyMap<Entry, number>,
    pendingSinceMs: number,
  ) {
    this.#stalls = stalls;
    this.#waitEndsMs = waitEndsMs;
    this.#entries = entries;
    this.#trials = this.#entries.map(isImpaired);
    this.#segments = steadySegments(this.#trials);
    this.#known = this.#entries.findLastIndex((entry) => startMs(entry) < pendingSinceMs) + 1;
    this.#loadMs = this.#timeOf(entries.length - 1) - this.#timeOf(0);
  }

  incidents(operations: readonly string[] | undefined): readonly Incident[] {
    const periods = this.#periods().filter((one) => !this.#isStray(one));
    return periods.map((period) => {
      const incident = { ...(operations && { operations }), ...this.#incidentOf(period) };
      if (period !== periods.at(-1)) return incident;
      const evidence = this.#evidenceOf(period, this.#count(0, periods[0]?.from));
      return {
        ...incident,
        ...(evidence.isUndecided && { recoveredMs: null }),
        evidence,
      };
    });
  }

  /** Whether no healthy period precedes the first incident. */
  beginsImpaired(): boolean {
    const [first] = this.#periods();
    return first !== undefined && !this.#isStray(first) && this.#impairedSegments()[0]?.from === 0;
  }

  #impairedSegments(): readonly Segment[] {
    const trials = this.#trials;
    // Too few requests show no significant change. Still, a single cluster among good ones is an incident.
    const all = { from: trials.indexOf(true), to: trials.lastIndexOf(true) + 1 };
    const isOver = trials.length - all.to >= all.to - all.from;
    const isCluster = shareOf(this.#count(all.from, all.to)) >= (isOver ? impairment.share : 1);
    if (this.#segments.length === 1 && isCluster) return [all];
    const segments = this.#segments.map((one) => ({ ...one, ...this.#count(one.from, one.to) }));
    const upperShare = (count: ImpairedCount) => shareOf(count, impairment.strayErrors);
    const best = segments.reduce((a, b) => (upperShare(b) < upperShare(a) ? b : a));
    return segments.flatMap((segment) => {
      if (hasRisen(segment, best) || shareOf(segment) >= impairment.share) return segment;
      const stalls: Segment[] = [];
      for (let at = segment.from; at < segment.to; at++)
        if (this.#stallsLoad(at)) stalls.push({ from: at, to: at + 1 });
      return stalls;
    });
  }

  #periods(): readonly Period[] {
    const periods: Period[] = [];
    for (const lastSegment of this.#impairedSegments()) {
      const [{ from }, last] = [lastSegment, periods.at(-1)];
      const to = this.#afterWaits(lastSegment, last?.to ?? 0);
      const lullMs = this.#timeOf(from) - this.#timeOf(Math.min(from, last?.to ?? 0));
      if (last !== undefined && lullMs <= this.#quietMs(last)) {
        const longestLullMs = Math.max(last.longestLullMs, lullMs);
        periods[periods.length - 1] = { from: last.from, to, lastSegment, longestLullMs };
      } else {
        // An overload begins with single failures, which are not yet significant.
        const onset = Math.max(last?.to ?? 0, from - 1 / impairment.share);
        periods.push({
          from: this.#trials.indexOf(true, onset),
          to,
          lastSegment,
          longestLullMs: 0,
        });
      }
    }
    return periods;
  }

  /** While some users of a closed loop are stuck, the requests of the others show no recovery. */
  #afterWaits({ from, to }: Segment, atLeast: number): number {
    const endMs = this.#entries
      .slice(from, to)
      .reduce((latest, entry) => Math.max(latest, this.#waitEndsMs.get(entry) ?? 0), 0);
    let at = Math.max(to, atLeast);
    while (at < this.#entries.length && this.#timeOf(at) < endMs) at++;
    return at;
  }

  #incidentOf(period: Period): Incident {
    const { impaired } = this.#count(period.from, period.to);
    const [late, degraded] = [this.#countOf('late', period), this.#countOf('degraded', period)];
    const failed = impaired - late - degraded;
    const isFailing =
      failed >= Math.min(Math.max(late, degraded), impairment.share * (period.to - period.from));
    return {
      fromMs: this.#timeOf(period.from),
      toMs: this.#timeOf(this.#lastImpaired(period)),
      kind: isFailing ? 'failing' : late >= degraded ? 'late' : 'degraded',
      impaired,
      ...(period.longestLullMs > 0 && { longestLullMs: period.longestLullMs }),
      recoveredMs: this.#hasEnded(period) ? this.#timeOf(period.to) : null,
    };
  }

  #evidenceOf(period: Period, before: ImpairedCount): RecoveryEvidence {
    const from = (at: number) => ({ before, since: this.#count(at), sinceMs: this.#timeOf(at) });
    if (this.#hasEnded(period)) {
      // Stray errors at the very end are a segment too, but no sample.
      const last = this.#segments.findLast((one) => one.to - one.from > 1 / impairment.share);
      const counts = from(Math.max(period.to, last?.from ?? 0));
      return { ...counts, isUndecided: !isClearlyHealthy(counts.since, before) };
    }
    // The last requests were good for longer than before, but they are too few for a change point.
    if (this.#isQuietAfter(period) && this.#endsWithLongestStreak(period))
      return { ...from(this.#lastImpaired(period) + 1), isUndecided: true };
    const { lastSegment } = period;
    const isUndecided = !isClearlyImpaired(this.#count(lastSegment.from, lastSegment.to), before);
    return period.to < this.#known
      ? { ...from(period.to), neededMs: this.#recoveryMs(period), isUndecided }
      : { ...from(Math.max(period.from, lastSegment.from)), isUndecided };
  }

  #endsWithLongestStreak({ from, to }: Segment): boolean {
    let [streak, longest] = [0, 0];
    for (const isBad of this.#trials.slice(from, to)) {
      if (isBad) longest = Math.max(longest, streak);
      streak = isBad ? 0 : streak + 1;
    }
    return streak > longest;
  }

  #hasEnded(period: Period): boolean {
    return period.to < this.#known && this.#isQuietAfter(period);
  }

  #isQuietAfter(period: Period): boolean {
    const last = this.#lastImpaired(period);
    const sinceMs = this.#timeOf(this.#known - 1) - this.#timeOf(last);
    return last < this.#known - 1 && sinceMs >= this.#recoveryMs(period);
  }

  /** How long good requests must follow the period at the end of the load. */
  #recoveryMs(period: Period): number {
    // A service that fails in bursts has not recovered just because the load ends between two.
    const lullMs = Math.max(minRecoveryMs, 2 * period.longestLullMs);
    // The last requests of an overload are faster, since they have nobody behind them.
    const drainMs = this.#countOf('late', period) && Math.min(minRecoveryMs, this.#loadMs / 3);
    return Math.max(Math.min(this.#quietMs(period), lullMs), drainMs);
  }

  #quietMs({ from, to }: Segment): number {
    return Math.min(this.#timeOf(to - 1) - this.#timeOf(from), quietShare * this.#loadMs);
  }

  #isStray({ from, to }: Segment): boolean {
    const { impaired } = this.#count(from, to);
    const isRare = impaired < impairment.share * this.#entries.length;
    return (
      impaired <= impairment.strayErrors &&
      isRare &&
      !this.#stallsLoad(this.#lastImpaired({ from, to }))
    );
  }

  #stallsLoad(at: number): boolean {
    return this.#stalls.has(this.#entries[at] as Entry);
  }

  #count(from: number, to = this.#entries.length): ImpairedCount {
    return { impaired: this.#trials.slice(from, to).filter(Boolean).length, requests: to - from };
  }

  #countOf(kind: Kind, { from, to }: Segment): number {
    return this.#entries.slice(from, to).filter((entry) => kindOf(entry) === kind).length;
  }

  #lastImpaired({ to }: Segment): number {
    return this.#trials.lastIndexOf(true, to - 1);
  }

  #timeOf(index: number): number {
    return startMs(this.#entries[index]);
  }
}
