/** Output analysis of a queue by independent replications (Law, Simulation Modeling and Analysis, chapter 9). */
import { estimate, normalQuantile } from '../../statistics/estimate.ts';
import {
  binomialRange,
  type QuantileEstimate,
  quantile,
  quantileEstimate,
} from '../../statistics/order-statistics.ts';

/** The latencies of each run in the order of arrival. That of a request without a response is infinite. */
export type Replications = readonly (readonly number[])[];

export const ascending = (a: number, b: number): number => (a === b ? 0 : a - b);

export const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/** Drops the start of a run, in which the queues are still filling. */
export const afterTransient = <T>(run: readonly T[]): readonly T[] => run.slice(run.length / 10);

/**
 * A quantile with its 95 % interval, or undefined if the sample cannot bound it. The requests of a run are correlated, so
 * the interval is widened to Woodruff's (1952), from the spread between the runs of the share below the quantile. Slow
 * requests of a queue come in bursts, so there the bounds must also exist at the effective sample size (Korn and Graubard 1998).
 * Runs that replay the same keys count as one.
 */
export function replicatedQuantile(
  runs: Replications,
  level: number,
  isQueued: boolean,
  isReplayed = false,
): QuantileEstimate | undefined {
  const sorted = runs.flat().sort(ascending);
  if (sorted.length === 0) return undefined;
  const { value, low, high } = quantileEstimate(sorted, level, 0.95);
  const marginOf = (isBelow: (ms: number) => boolean): number => {
    const share = estimate(
      runs.filter((run) => run.length > 0).map((run) => run.filter(isBelow).length / run.length),
    );
    return share === undefined || share.high === null ? 0 : share.high - share.mean;
  };
  // Many requests can take exactly as long as the quantile, such as a timeout. The runs then differ only in the share that is faster.
  const margin = Math.max(
    marginOf((ms) => ms <= value),
    marginOf((ms) => ms < value),
  );
  const effective = Math.ceil(level * (1 - level) * (normalQuantile(0.95) / margin) ** 2);
  const distinct = Math.ceil(sorted.length / (isReplayed ? runs.length : 1));
  const size = isQueued ? Math.min(distinct, effective) : distinct;
  const ranks = binomialRange(size, level, 0.95);
  if (ranks.high >= size) return undefined;
  return {
    value,
    low: Math.min(low, quantile(sorted, Math.min(level - margin, ranks.low / size))),
    high: Math.max(high, quantile(sorted, Math.max(level + margin, ranks.high / size))),
  };
}

/** The correlation of values that are `lag` apart in a run; 0 if they differ by less than the clock's resolution. */
export function autocorrelation(runs: Replications, lag: number): number {
  const mean = meanOf(runs.flat());
  const covariance = (by: number): number =>
    meanOf(
      runs.flatMap((run) =>
        run.slice(by).map((value, at) => (value - mean) * ((run[at] as number) - mean)),
      ),
    );
  return covariance(0) > 1e-6 ? covariance(lag) / covariance(0) : 0;
}

/**
 * Whether the runs of a queue can bound a quantile, at the effective sample size of an AR(1) process. The spread between
 * the runs cannot tell, since it is smallest in a sample that has missed the long bursts.
 */
export function canBound(count: number, correlation: number, level: number): boolean {
  const size = Math.min(count, Math.ceil((count * (1 - correlation)) / (1 + correlation)));
  return size > 0 && binomialRange(size, level, 0.95).high < size;
}

/** 1 for each value above the median of all, and else 0. Outliers cannot hide the correlation of these. */
export function aboveMedian(runs: Replications): Replications {
  const median = quantile(runs.flat().sort(ascending), 0.5);
  return runs.map((run) => run.map((ms) => Number(ms > median)));
}

/** Whether the runs are several times as long as the memory of their queues. */
export function isSteady(runs: Replications): boolean {
  const [slow, lag] = [aboveMedian(runs), Math.max(7, Math.ceil((runs[0]?.length ?? 0) / 5))];
  // At a single lag, a round robin over near and far servers can look like memory.
  return meanOf(Array.from({ length: 12 }, (_, at) => autocorrelation(slow, lag - 6 + at))) < 0.25;
}

/**
 * The growth of the backlog in the two halves of a run after its start, by Little's law. The unit is the root of the
 * number of requests, which is the growth that chance gives a queue at its capacity.
 */
function growthsOf(run: readonly number[], perSecond: number): readonly [number, number] {
  const backlogAt = (share: number): number =>
    (meanOf(run.slice(share * run.length, (share + 0.1) * run.length)) * perSecond) /
    (1000 * Math.sqrt(run.length));
  return [backlogAt(0.5) - backlogAt(0.1), backlogAt(0.9) - backlogAt(0.5)];
}

/** Whether the backlog keeps growing: beyond doubt in each run, or on average. */
export function isOverloaded(runs: Replications, perSecond: number): boolean {
  const growths = runs.map((run) => growthsOf(run, perSecond));
  if (runs.length < 2 || !growths.flat().every(Number.isFinite)) return false;
  if (growths.flat().every((growth) => growth > 2)) return true;
  const total = estimate(growths.map(([first, second]) => first + second));
  return (
    (total?.low ?? 0) > 0 &&
    ([0, 1] as const).every((half) => meanOf(growths.map((growth) => growth[half])) > 0.5)
  );
}

/** Intervals of equal systems sometimes miss each other narrowly, so a difference must reach this factor too. */
export const clearLead = 1.05;
