/** Finds the incidents and the anomalies in the intervals of one service. */
import { zScore } from '../../monitoring/detectors/detectors.ts';
import type { RequestMetrics, RequestObservation } from '../../simulator/metrics/requests.ts';
import { overlaps, type Period } from './recording.ts';
import { type Interval, metricsOf, trafficOf } from './series.ts';

/** From the start of the first impaired request to that of the last. */
export interface Incident extends Period {
  readonly metrics: RequestMetrics;
  readonly impaired: number;
  /** The start of the next request, if enough good ones follow. */
  readonly recoveredMs: number | undefined;
}

/** An interval belongs to an incident if this share of its requests is impaired, or this many in a row. */
export const impairment = { share: 0.1, streak: 5 } as const;
/** So many good intervals end an incident. Intervals without requests do not count. */
const quietIntervals = 3;

const isImpaired = ({ outcome, isLate }: RequestObservation): boolean =>
  isLate || outcome === 'failed' || outcome === 'degraded';

const isGood = (request: RequestObservation): boolean => !isImpaired(request);

/** From `pendingSinceMs` on, only the fast requests have ended, so they cannot show a recovery. */
export function incidentsOf(
  intervals: readonly Interval[],
  pendingSinceMs = Infinity,
): readonly Incident[] {
  const requests = intervals.flatMap((interval) => interval.requests);
  const ranges: { first: number; last: number }[] = [];
  let [offset, quiet] = [0, Infinity];
  for (const { requests: own } of intervals.filter(({ requests }) => requests.length > 0)) {
    const isBad =
      own.filter(isImpaired).length >= impairment.share * own.length ||
      longestStreak(own, isImpaired) >= impairment.streak;
    if (isBad) {
      const first = quiet < quietIntervals ? ranges.pop()?.first : undefined;
      ranges.push({
        first: first ?? offset + own.findIndex(isImpaired),
        last: offset + own.findLastIndex(isImpaired),
      });
    }
    quiet = isBad ? 0 : quiet + 1;
    offset += own.length;
  }
  const startMs = (index: number): number => (requests[index]?.startedUs ?? 0) / 1000;
  return ranges.map((range) => {
    // An outage can begin or end so near the edge of an interval that this interval stays below the share.
    let { first, last } = range;
    while (first > 0 && isImpaired(requests[first - 1] as RequestObservation)) first--;
    while (requests[last + 1] && isImpaired(requests[last + 1] as RequestObservation)) last++;
    const own = requests.slice(first, last + 1);
    // A service that fails now and then has not recovered just because its last requests were good.
    const later = requests.slice(last + 1).filter((one) => one.startedUs / 1000 < pendingSinceMs);
    const hasRecovered = longestStreak(later, isGood) > 2 * longestStreak(own, isGood);
    return {
      fromMs: startMs(first),
      toMs: startMs(last),
      metrics: metricsOf(own, 0),
      impaired: own.filter(isImpaired).length,
      recoveredMs: hasRecovered ? startMs(last + 1) : undefined,
    };
  });
}

function longestStreak(requests: readonly RequestObservation[], matches: typeof isGood): number {
  let [longest, streak] = [0, 0];
  for (const request of requests) {
    streak = matches(request) ? streak + 1 : 0;
    longest = Math.max(longest, streak);
  }
  return longest;
}

interface Signal {
  /** On a scale on which its noise depends little on its level. Null if the interval has no value. */
  readonly of: (interval: Interval) => number | null;
  /** The noise that is assumed even if the baseline is constant. */
  readonly leastDeviation: number;
  /** Whether a fall is an anomaly too. */
  readonly isTwoSided?: boolean;
}

const signals = {
  // The square root of a Poisson count has a deviation of 0.5.
  traffic: {
    of: (interval) => Math.sqrt(trafficOf(interval)),
    leastDeviation: 0.5,
    isTwoSided: true,
  },
  errors: { of: ({ metrics }) => metrics.errorRate, leastDeviation: 0.05 },
  latency: {
    of: ({ metrics: { latency } }) =>
      latency.percentilesMs ? Math.log1p(latency.percentilesMs.p50) : null,
    leastDeviation: 0.25,
  },
  queue: { of: ({ queued }) => Math.sqrt(queued), leastDeviation: 0.5 },
} satisfies Readonly<Record<string, Signal>>;

export interface Anomaly {
  readonly signal: keyof typeof signals;
  readonly interval: Interval;
}

export const baselineIntervals = { min: 8, max: 20 } as const;

/**
 * The values that the z-score detector flags. Its baseline is the first intervals without a fault or its aftermath.
 * Undefined if they are too few.
 */
export function anomaliesOf(
  intervals: readonly Interval[],
  faults: readonly Period[],
  incidents: readonly Incident[],
): readonly Anomaly[] | undefined {
  const caused = incidents.filter((incident) => faults.some((fault) => overlaps(incident, fault)));
  const disturbances = [...faults, ...caused];
  const hasRequests = (interval: Interval): boolean => trafficOf(interval) > 0;
  const active = intervals.slice(
    intervals.findIndex(hasRequests),
    intervals.findLastIndex(hasRequests) + 1,
  );
  // The load begins and ends inside an interval, which is no anomaly of the traffic.
  const whole = active.slice(1, -1);
  const calm = whole.filter((interval) => !disturbances.some((it) => overlaps(it, interval)));
  if (calm.length < baselineIntervals.min) return undefined;
  return (Object.keys(signals) as Anomaly['signal'][]).flatMap((signal) => {
    const { of, leastDeviation, isTwoSided }: Signal = signals[signal];
    const baseline = calm.flatMap((interval) => of(interval) ?? []).slice(0, baselineIntervals.max);
    if (baseline.length < baselineIntervals.min) return [];
    const detector = zScore({ warmUp: baseline.length, leastDeviation });
    for (const value of baseline) detector(value);
    const lowest = isTwoSided ? -Infinity : Math.max(...baseline);
    return (signal === 'traffic' ? whole : active)
      .filter((interval) => {
        const value = of(interval);
        return value !== null && value > lowest && detector(value) === 'alarm';
      })
      .map((interval) => ({ signal, interval }));
  });
}
