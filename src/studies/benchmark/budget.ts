/** How many runs and requests the figures of a system get. */
import { spanningRunMs } from './running-timers.ts';
import type { Testbed } from './testbed.ts';

export interface Budget {
  /** The requests in all, without load or with one request per run. */
  readonly requests: number;
  /** The runs under load, and the requests of each: `long` if they queue or meet added faults. */
  readonly runs: number;
  readonly short: number;
  readonly long: number;
  /** The least length of a run without load, or the least number of runs with one request. */
  readonly least?: number;
}

/** `table` is the budget of the latency columns, and `point` that of a point of the load chart, or of another operation. */
export const benchmarkSizes = {
  quick: {
    seeds: 6,
    costRuns: 2,
    table: { requests: 120, runs: 5, short: 150, long: 1000 },
    point: { requests: 60, runs: 3, short: 50, long: 300 },
  },
  usual: {
    seeds: 20,
    costRuns: 4,
    table: { requests: 500, runs: 10, short: 200, long: 2000 },
    point: { requests: 120, runs: 4, short: 80, long: 500 },
  },
} as const;

/** A p99 needs 368 requests for its interval. The rest allows for chance, and for the start of a run. */
const requestsForP99 = 500;
/** Under load, the budget always covers an operation with this share, that of the writes in YCSB's workload B. */
const rareShare = 0.05;

/** The requests that a pilot and a run need in a queue, such as the writes among many reads, and the most requests that they get in all. */
export const rareRequests = {
  perPilot: 30,
  maxPilot: 3000,
  perRun: 200,
  leastPerRun: 50,
  maxRun: 10_000,
} as const;

/** The shortest run that is tested for a drift, or gives the work under load. */
export const longRunRequests = 1000;

export const withLeast = (budget: Budget, least: number): Budget => ({
  ...budget,
  short: Math.max(budget.short, least),
  long: Math.max(budget.long, least),
  least,
});

/** The least length of a run for latency. */
export const leastOf = ({ isHashed, ownKeys }: Testbed): number =>
  isHashed || ownKeys ? longRunRequests : 0;

/** Where the long budget suffices, gives a p99 to each operation of a mix, and lets the runs under load span the timers. */
export function budgetFor(testbed: Testbed, budget: Budget): Budget {
  const needs = [...(testbed.mix?.shares.values() ?? [])].map((share) => requestsForP99 / share);
  const within = (limit: number): number => Math.max(0, ...needs.filter((need) => need <= limit));
  const limit = Math.max(budget.runs * budget.long, requestsForP99 / rareShare);
  const perRun = Math.ceil(within(limit) / budget.runs);
  const spanning = Math.ceil(
    (spanningRunMs(testbed, budget.runs) * testbed.deployment.perSecond) / 1000,
  );
  return {
    runs: budget.runs,
    requests: Math.max(budget.requests, within(budget.long)),
    short: Math.max(budget.short, perRun, spanning <= budget.long ? spanning : 0),
    // The latencies in a queue are correlated, so each counts for less.
    long: Math.max(budget.long, Math.ceil(1.25 * perRun)),
  };
}
