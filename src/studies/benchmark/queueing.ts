/** Whether the requests of runs under load form a queue, and whether it keeps growing or settles. */
import { estimate } from '../../statistics/estimate.ts';
import { quantile } from '../../statistics/order-statistics.ts';
import { type Budget, rareRequests } from './budget.ts';
import { rolesOf } from './callers.ts';
import { stratumOf } from './paired-requests.ts';
import {
  aboveMedian,
  afterTransient,
  ascending,
  autocorrelation,
  isOverloaded,
  isSteady,
  meanOf,
} from './steady-state.ts';
import type { Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';

type Requests = readonly TimedRequest[];

/**
 * The least share of the requests that may form a queue in a pilot run, as the writes of a mix can. Without a queue, it is
 * infinite. A queue that is not seen is only one that so short a run could hide.
 */
export function pilotQueueOf(placed: Testbed, budget: Budget) {
  const { mix, seeds, deployment } = placed;
  const { perSecond, fsyncMs } = deployment;
  // This many requests can have one fsync before a disk is saturated.
  const perFsync = (fsyncMs * perSecond) / 1000;
  const needed =
    rareRequests.perPilot *
    Math.max(perFsync, ...[...(mix?.shares.values() ?? [])].map((share) => 1 / share));
  const length = Math.max(budget.short, Math.min(Math.ceil(needed), rareRequests.maxPilot));
  const pilot = timeRequests(placed, length, seeds.at(-1) ?? 1, []);
  const seen = queuedShareOf(placed, [pilot]);
  return {
    share: Math.min(seen, canHideQueue(pilot, perSecond) ? 1 : Infinity),
    isSeen: seen <= 1,
  };
}

export function queuedShareOf({ mix, deployment }: Testbed, runs: readonly Requests[]): number {
  const diskMs = Math.max(...runs.map((run) => run[0]?.diskMs ?? 0));
  // The jitter of long links can hide the correlation that a busy disk causes.
  const isBusy = (diskMs * deployment.perSecond) / 1000 > 0.7;
  const isCorrelated = (some: readonly Requests[]): boolean => correlationOf(some) > 0.3;
  return Math.min(
    isCorrelated(runs) ? 1 : Infinity,
    isBusy ? Math.min(1, diskMs / deployment.fsyncMs) : Infinity,
    ...[...(mix?.shares ?? [])].flatMap(([name, share]) => {
      const own = runs.map((run) => run.filter(({ type }) => type === name));
      return own.flat().length >= rareRequests.perPilot / 2 && isCorrelated(own) ? share : [];
    }),
  );
}

const isLarge = (runs: readonly Requests[]): boolean =>
  runs.flat().length >= 0.8 * rareRequests.leastPerRun * runs.length;

/** The runs of each operation, if there are several. */
function operationsOf(runs: readonly Requests[]): readonly (readonly Requests[])[] {
  const types = [...new Set(runs.flat().map(({ type }) => type))];
  const parts = types.map((name) => runs.map((run) => run.filter(({ type }) => type === name)));
  return types.length > 1 ? parts.filter(isLarge) : [];
}

const slowShares = [0.2, 0.1, 0.05, 0.02, 0.01];

function slowestOf(run: Requests, share: number): Requests {
  const limitMs = quantile(run.map(({ ms }) => ms).sort(ascending), 1 - share);
  return run.filter(({ ms }) => ms > limitMs);
}

/**
 * Requests that overtake each other blur the growth of a backlog. The utilisation law shows it, if a disk needs clearly more time
 * than the arrivals leave it. That disk can also belong to a backup that nobody awaits, so the latencies must rise too.
 */
function exceedsDisk(run: Requests, perSecond: number): boolean {
  const spanMs = (1000 * run.length) / perSecond;
  const riseMs = meanMsOf(run.slice(run.length / 5)) - meanMsOf(run.slice(0, run.length / 5));
  const diskMs = run.length * (run[0]?.diskMs ?? 0);
  return diskMs > 1.1 * spanMs && riseMs > 0.05 * spanMs && riseMs < Infinity;
}

/**
 * The backlog of a few requests adds little to the mean latency of all. They can be one operation, or just the slowest.
 * Among so few, independent retries can look like growth, but only a queue makes successive latencies alike.
 */
export function hasGrowingBacklog(runs: readonly Requests[], perSecond: number): boolean {
  const grows = (part: readonly Requests[]): boolean =>
    isOverloaded(excessesOf(part), (perSecond * part.flat().length) / runs.flat().length);
  if (grows(runs) || runs.every((run) => exceedsDisk(run, perSecond))) return true;
  const slowest = slowShares.map((share) => runs.map((run) => slowestOf(run, share)));
  return [...operationsOf(runs), ...slowest.filter(isLarge)].some(
    (part) => grows(part) && autocorrelation(aboveMedian(excessesOf(part)), 1) > 0.3,
  );
}

/**
 * Requests also pile up behind a client that waits for a retry, and a short run ends before that settles. It does settle
 * if all clients have time to spare, and the servers get no slower.
 */
export function doClientsCatchUp(placed: Testbed, runs: readonly Requests[]): boolean {
  if (runs.every((run) => exceedsDisk(run, placed.deployment.perSecond))) return false;
  const ownMsOf = (requests: Requests): number =>
    meanOf(requests.map(({ ms, clientWaitMs }) => ms - clientWaitMs));
  const rise = estimate(
    runs.map((run) => ownMsOf(run.slice(run.length / 2)) - ownMsOf(run.slice(0, run.length / 5))),
  );
  if (placed.spacingMs !== undefined || (rise?.low ?? 0) > 0) return false;
  const all = runs.flat().map((one) => ({ ...one, ms: one.ms - one.clientWaitMs }));
  const spanMs = (1000 * all.length) / placed.deployment.perSecond;
  const areBusy = (own: Requests, typicalMsOf: typeof meanMsOf): boolean =>
    own.length * typicalMsOf(own) >= 0.9 * new Set(own.map(({ process }) => process)).size * spanMs;
  const groups = rolesOf(placed).flatMap((role) =>
    [...new Set(all.map(({ region }) => region))].map((name) =>
      all.filter(({ process, region }) => region === name && role.includes(process)),
    ),
  );
  // A few retries can fill the time of one client, but only a slow server raises its median.
  return !(
    groups.some((own) => areBusy(own, meanMsOf)) ||
    placed.callers.some((caller) =>
      areBusy(
        all.filter(({ process }) => process === caller),
        medianMsOf,
      ),
    )
  );
}

const meanMsOf = (requests: Requests): number => meanOf(requests.map(({ ms }) => ms));

/** The correlation of successive latencies. Requests of other regions or operations can come between those that meet in a queue. */
export function correlationOf(runs: readonly Requests[]): number {
  const strata = [...new Set(runs.flat().map(stratumOf))];
  const parted = runs.flatMap((run) =>
    strata.map((key) => run.filter((one) => stratumOf(one) === key)),
  );
  return Math.max(...[runs, parted].map((series) => autocorrelation(excessesOf(series), 1)));
}

/** A short run builds a backlog of only a few requests, which latencies that scatter over as many arrivals would hide. */
function canHideQueue(run: Requests, perSecond: number): boolean {
  const meanMs = meanMsOf(run);
  const deviationMs = Math.sqrt(meanOf(run.map(({ ms }) => (ms - meanMs) ** 2)));
  return (deviationMs * perSecond) / 1000 > 2;
}

const medianMsOf = (requests: Requests): number =>
  quantile(requests.map(({ ms }) => ms).sort(ascending), 0.5);

/** Regions take turns, so unequal shares of slow requests would look like memory. Around the medians, the shares are equal. */
export const reachesSteadyState = (runs: readonly Requests[]): boolean =>
  [runs, ...operationsOf(runs)].every((part) =>
    isSteady(excessesOf(part.map(afterTransient), medianMsOf)),
  );

/** The latencies less the centre of their region and operation, whose differences would hide a queue. */
function excessesOf(
  runs: readonly Requests[],
  centreOf = meanMsOf,
): readonly (readonly number[])[] {
  const answered = runs.flat().filter(({ ms }) => ms < Infinity);
  const centres = new Map(
    [...new Set(answered.map(stratumOf))].map((key) => [
      key,
      centreOf(answered.filter((one) => stratumOf(one) === key)),
    ]),
  );
  return runs.map((run) => run.map((one) => one.ms - (centres.get(stratumOf(one)) ?? 0)));
}
