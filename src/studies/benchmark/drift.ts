/** Whether the latency still changes as a run goes on, as while a cache fills or a log grows. */
import { quantile } from '../../statistics/order-statistics.ts';
import { type Figure, hasValue } from './figure.ts';
import { ascending, clearLead, meanOf, replicatedQuantile } from './steady-state.ts';
import type { TimedRequest } from './time-requests.ts';

const batches = 20;

/** The latencies of each twentieth of the runs. */
function batchesOf(requests: readonly TimedRequest[]): readonly (readonly number[])[] {
  const latenciesMs = Array.from({ length: batches }, (): number[] => []);
  for (const { progress, ms } of requests) latenciesMs[Math.floor(progress * batches)]?.push(ms);
  return latenciesMs;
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

/**
 * A median can rest while the share of cache hits grows towards a half. So this is the Mann-Kendall test of the batch means,
 * at so many standard deviations. Latencies count up to their 95th percentile, since a few slow ones would hide a trend.
 */
export function trendOf(requests: readonly TimedRequest[], deviations: number): Trend | undefined {
  if (requests.length === 0) return undefined;
  const capMs = quantile(requests.map(({ ms }) => ms).sort(ascending), 0.95);
  const meansMs = batchesOf(requests)
    .filter((batch) => batch.length > 0)
    .map((batch) => meanOf(batch.map((ms) => Math.min(ms, capMs))));
  const { length } = meansMs;
  const score = meansMs
    .flatMap((ms, at) => meansMs.slice(at + 1).map((laterMs) => Math.sign(laterMs - ms)))
    .reduce((sum, sign) => sum + sign, 0);
  const limit = deviations * Math.sqrt((length * (length - 1) * (2 * length + 5)) / 18);
  const [earlyMs, lateMs] = [
    meanOf(meansMs.slice(0, length / 2)),
    meanOf(meansMs.slice(length / 2)),
  ];
  if (score > limit && lateMs > clearLead * earlyMs) return 'rises';
  return -score > limit && earlyMs > clearLead * lateMs ? 'falls' : undefined;
}
