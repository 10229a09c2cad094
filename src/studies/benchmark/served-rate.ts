/** The highest load that an overloaded system would serve in whole. */
import { estimate } from '../../statistics/estimate.ts';
import { type QuantileEstimate, quantile } from '../../statistics/order-statistics.ts';
import { throughputOf } from './drift.ts';
import { stratumOf } from './paired-requests.ts';
import { ascending } from './steady-state.ts';
import type { TimedRequest } from './time-requests.ts';

type Requests = readonly TimedRequest[];

/**
 * The rate of the responses is too high if some overtake the backlog, as reads or other shards can. That of a whole run is
 * too low if the bottleneck is far away, or if a retry or an unlucky client ends late. So the interval spans both. Without
 * such stragglers, the bottleneck is busy for all of the run but the way of one request.
 */
export function servedRateOf(
  runs: readonly Requests[],
  perSecond: number,
  hasStragglers: boolean,
): QuantileEstimate {
  const rateOf = (throughput: (run: Requests) => number) => {
    const { mean = 0, low, high } = estimate(runs.map((run) => 1 / throughput(run))) ?? {};
    const invert = (seconds: number): number => 1 / Math.max(seconds, 1 / perSecond);
    return { value: invert(mean), low: invert(high ?? mean), high: invert(low ?? mean) };
  };
  const responses = rateOf(throughputOf);
  const least = rateOf((run) => wholeThroughputOf(run, 0));
  const most = rateOf((run) =>
    wholeThroughputOf(run, Math.max(...run.slice(0, run.length / 50).map(({ ms }) => ms))),
  );
  const upper = hasStragglers && responses.value > most.value ? responses : most;
  // The last request of each client can leave fsyncs for after the run, such as those of a commit.
  const [first = []] = runs;
  const openShare = new Set(first.map(({ process }) => process)).size / first.length;
  const leavesWork = hasStragglers && runs.some(([one]) => one?.leavesFsyncs);
  return {
    value: Math.max(least.value, Math.min(responses.value, upper.value)),
    low: leavesWork ? (1 - openShare) * least.low : least.low,
    high: upper.high,
  };
}

/** The rate from the first arrival to the last response, less its way: `wayMs`, or the least latency of its region and operation. */
function wholeThroughputOf(run: Requests, wayMs: number): number {
  const answered = run.filter(({ ms }) => ms < Infinity);
  const leastMs = new Map<string, number>();
  for (const one of answered)
    leastMs.set(stratumOf(one), Math.min(one.ms, leastMs.get(stratumOf(one)) ?? Infinity));
  const endsMs = answered
    .map((one) => one.endMs - Math.max(wayMs, leastMs.get(stratumOf(one)) ?? 0))
    .sort(ascending);
  const { endMs = 0, ms = 0 } = answered[0] ?? {};
  return (1000 * answered.length) / Math.max(0, quantile(endsMs, 1) - (endMs - ms));
}
