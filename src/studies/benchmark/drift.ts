/** Whether the latency still changes as a run goes on, as while a cache fills or a log grows. */
import { estimate } from '../../statistics/estimate.ts';
import { quantile } from '../../statistics/order-statistics.ts';
import { type Figure, hasValue } from './figure.ts';
import { stratumOf } from './paired-requests.ts';
import { ascending, clearLead, meanOf, replicatedQuantile } from './steady-state.ts';
import type { TimedRequest } from './time-requests.ts';

const batches = 20;

/** The values of each twentieth of the runs. */
function batchesOf(
  requests: readonly TimedRequest[],
  read = ({ ms }: TimedRequest) => ms,
): readonly (readonly number[])[] {
  const values = Array.from({ length: batches }, (): number[] => []);
  for (const request of requests)
    values[Math.floor(request.progress * batches)]?.push(read(request));
  return values;
}

/**
 * Whether the second halves of the runs of these requests clearly have another percentile. If the change comes within them,
 * their interval reaches back to the figure, so twice or half of it counts too.
 */
export function driftsFrom(
  figure: Figure,
  level: number,
  requests: readonly TimedRequest[],
): boolean {
  const late = replicatedQuantile(batchesOf(requests).slice(batches / 2), level, false);
  if (late === undefined || !hasValue(figure)) return false;
  return (
    late.low > clearLead * figure.high ||
    clearLead * late.high < figure.low ||
    late.value > 2 * figure.high ||
    2 * late.value < figure.low
  );
}

export type Trend = 'rises' | 'falls';

/** The standard errors at which a trend is reported. The batches of a queue are correlated, so theirs is too small. */
export const trendErrors = { idle: 3.5, queued: 5 } as const;

/** The least change in the mean rank from one half of a run to the other, as when 4 % more requests hit a cache. */
const leastShift = 0.02;

/**
 * A median can rest while the share of cache hits grows towards a half. So this tests the slope of the mean rank over the
 * batches, at so many standard errors. With ranks, slow operations and rare retries hide no trend.
 */
export function trendOf(requests: readonly TimedRequest[], errors: number): Trend | undefined {
  const rankOf = ranking(requests);
  const ranks = batchesOf(requests, rankOf)
    .filter((batch) => batch.length > 0)
    .map(meanOf);
  const { length } = ranks;
  const [mean, middle] = [meanOf(ranks), (length - 1) / 2];
  const spread = (length ** 2 - 1) / 12;
  const slope = meanOf(ranks.map((rank, at) => (rank - mean) * (at - middle))) / spread;
  const residual = meanOf(ranks.map((rank, at) => (rank - mean - slope * (at - middle)) ** 2));
  const error = Math.sqrt(residual / spread / (length - 2));
  if (!(Math.abs(slope) > Math.max(errors * error, (2 * leastShift) / length))) return undefined;
  return slope > 0 ? 'rises' : 'falls';
}

/** The share of the requests of the same region and operation that are clearly faster, with half of the ties. */
function ranking(requests: readonly TimedRequest[]): (request: TimedRequest) => number {
  const gradeOf = ({ ms }: TimedRequest): number => Math.round(Math.log(ms) / Math.log(clearLead));
  const counts = new Map<string, Map<number, number>>();
  for (const request of requests) {
    const grades = counts.get(stratumOf(request)) ?? new Map<number, number>();
    const grade = gradeOf(request);
    counts.set(stratumOf(request), grades.set(grade, (grades.get(grade) ?? 0) + 1));
  }
  return (request) => {
    let [faster, all] = [0, 0];
    const own = gradeOf(request);
    for (const [grade, count] of counts.get(stratumOf(request)) ?? []) {
      faster += grade < own ? count : grade === own ? count / 2 : 0;
      all += count;
    }
    return faster / all;
  };
}

/** The rate of responses in the middle half of a run. */
export function throughputOf(run: readonly TimedRequest[]): number {
  const endsMs = run.map(({ endMs }) => endMs).sort(ascending);
  return (500 * run.length) / (quantile(endsMs, 0.75) - quantile(endsMs, 0.25));
}

/** The least change of a throughput that counts. */
const clearSpeedUp = 1.15;

const halfOf = (run: readonly TimedRequest[], half: 0 | 1) =>
  run.filter(({ progress }) => Math.floor(2 * progress) === half);

/** Whether overloaded runs serve their second halves faster than their first. If few requests are costly, chance can make it seem so. */
export function speedUpOf(
  runs: readonly (readonly TimedRequest[])[],
): 'clear' | 'possible' | undefined {
  const gain = estimate(
    runs.map((run) => Math.log(throughputOf(halfOf(run, 1)) / throughputOf(halfOf(run, 0)))),
  );
  if (gain === undefined || !(gain.mean > Math.log(clearSpeedUp))) return undefined;
  return (gain.low ?? 0) > 0 ? 'clear' : 'possible';
}

/** Whether the second half of a longer run keeps up with the load, or serves more than the overloaded runs. */
export const outpaces = (
  run: readonly TimedRequest[],
  servedPerSecond: number,
  perSecond: number,
): boolean =>
  run.length > 0 &&
  throughputOf(halfOf(run, 1)) > Math.min(clearSpeedUp * servedPerSecond, perSecond);
