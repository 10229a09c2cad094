/**
 * Quantiles of samples, with exact intervals from the binomial distribution. They assume no distribution of
 * the samples.
 */

/** Counts of successes, both ends included. */
export interface CountRange {
  readonly low: number;
  readonly high: number;
}

/** A quantile of a sample with an interval for that of the population. */
export interface QuantileEstimate {
  readonly value: number;
  readonly low: number;
  readonly high: number;
}

/**
 * The central interval of a binomial count: each tail, below `low` and above `high`, has at most half of the remaining
 * probability. It is exact, so it also works for rare events, where the normal approximation fails.
 */
export function binomialRange(trials: number, probability: number, confidence: number): CountRange {
  const tail = (1 - confidence) / 2;
  return {
    low: firstCountBeyond(trials, probability, tail),
    high: trials - firstCountBeyond(trials, 1 - probability, tail),
  };
}

/** The smallest count whose lower tail has more than `tail` probability. */
function firstCountBeyond(trials: number, probability: number, tail: number): number {
  if (probability <= 0) return 0;
  if (probability >= 1) return trials;
  const [logSuccess, logFailure] = [Math.log(probability), Math.log1p(-probability)];
  let logPaths = 0;
  let cumulative = 0;
  for (let count = 0; count < trials; count++) {
    cumulative += Math.exp(logPaths + count * logSuccess + (trials - count) * logFailure);
    if (cumulative > tail) return count;
    logPaths += Math.log((trials - count) / (count + 1));
  }
  return trials;
}

/** The nearest-rank quantile at level `at`. */
export function quantile(sorted: readonly number[], at: number): number {
  return orderStatistic(sorted, Math.ceil(at * sorted.length));
}

/**
 * The quantile with its distribution-free interval (David and Nagaraja 2003, 7.1): the number of samples
 * below the true quantile is binomial.
 */
export function quantileEstimate(
  sorted: readonly number[],
  at: number,
  confidence: number,
): QuantileEstimate {
  const { low, high } = binomialRange(sorted.length, at, confidence);
  return {
    value: quantile(sorted, at),
    low: orderStatistic(sorted, low),
    high: orderStatistic(sorted, high + 1),
  };
}

/** The n-th smallest sample, counted from 1, with n clamped to the valid range. */
function orderStatistic(sorted: readonly number[], n: number): number {
  const value = sorted[Math.min(Math.max(n, 1), sorted.length) - 1];
  if (value === undefined)
    throw new Error('invariant broken: expected at least one sample, got none');
  return value;
}
