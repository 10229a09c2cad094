/** The highest load that an overloaded system would serve in whole. */
import { estimate } from '../../statistics/estimate.ts';
import { type QuantileEstimate, quantile } from '../../statistics/order-statistics.ts';
import { throughputOf } from './drift.ts';
import { stratumOf } from './paired-requests.ts';
import { ascending } from './steady-state.ts';
import type { TimedRequest } from './time-requests.ts';

type Requests = readonly TimedRequest[];

/**
 * If all requests wait in the backlog, this is the rate of the responses. If some overtake it, as reads or other shards can,
 * it is the rate of the whole run, through which the bottleneck is busy. A retry can delay the end of that run, so with
 * `mayRetry` the interval reaches up to the rate of the responses.
 */
export function servedRateOf(
  runs: readonly Requests[],
  perSecond: number,
  mayRetry: boolean,
): QuantileEstimate {
  const rateOf = (throughput: (run: Requests) => number) => {
    const { mean = 0, low, high } = estimate(runs.map((run) => 1 / throughput(run))) ?? {};
    const invert = (seconds: number): number => 1 / Math.max(seconds, 1 / perSecond);
    return { value: invert(mean), low: invert(high ?? mean), high: invert(low ?? mean) };
  };
  const responses = rateOf(throughputOf);
  if (runs.every(doAllWait)) return responses;
  const whole = rateOf(wholeThroughputOf);
  return mayRetry ? { ...whole, high: Math.max(whole.high, responses.high) } : whole;
}

/** Whether even the fastest tenth of the requests is clearly slower at the end of a run than at its start. */
function doAllWait(run: Requests): boolean {
  const fastMsOf = (part: Requests): number =>
    quantile(part.map(({ ms }) => ms).sort(ascending), 0.1);
  return fastMsOf(run.slice(0.8 * run.length)) > 1.5 * fastMsOf(run.slice(0, run.length / 10));
}

/** The way of a request is no time of the bottleneck, so each counts without the least latency of its region and operation. */
function wholeThroughputOf(run: Requests): number {
  const leastMs = new Map<string, number>();
  for (const one of run)
    leastMs.set(stratumOf(one), Math.min(one.ms, leastMs.get(stratumOf(one)) ?? Infinity));
  const endsMs = run
    .map((one) => one.endMs - (leastMs.get(stratumOf(one)) ?? 0))
    .filter(Number.isFinite)
    .sort(ascending);
  return (1000 * endsMs.length) / (quantile(endsMs, 1) - quantile(endsMs, 0));
}
