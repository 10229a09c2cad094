/** Chooses the length of the runs for a load, and finds out whether the system keeps up. */
import { type QuantileEstimate, quantile } from '../../statistics/order-statistics.ts';
import { type Budget, longRunRequests } from './budget.ts';
import { servedRateOf, speedUpOf } from './drift.ts';
import { scarceCallers, servesLess, takesLonger, withEnoughClients } from './enough-clients.ts';
import { lastingSchedules } from './lasting-faults.ts';
import { stratumOf } from './paired-requests.ts';
import type { Pause } from './pause-after-loss.ts';
import { placeClients } from './place-clients.ts';
import { atRandomPhase, missedTimerMs } from './running-timers.ts';
import { sampleIdle } from './sample-idle.ts';
import {
  afterTransient,
  ascending,
  autocorrelation,
  isOverloaded,
  isSteady,
  meanOf,
} from './steady-state.ts';
import type { Testbed } from './testbed.ts';
import { type AddedFaults, hasFaults, type TimedRequest, timeRequests } from './time-requests.ts';

type Requests = readonly TimedRequest[];

export interface LoadSample {
  /** The measured requests of each seed. */
  readonly replications: readonly Requests[];
  readonly perRun: number;
  readonly clients: number;
  /** Whether the runs under load had added faults. */
  readonly isDisturbed?: boolean;
  /** Without load: whether an added fault begins or ends among the requests. */
  readonly hasTimedFault?: boolean;
  /** Without load: the pause after a request that has lost a message. */
  readonly pause?: Pause;
  readonly isQueued?: boolean;
  readonly isUnsteady?: boolean;
  /** The slowest timer whose work the runs may have missed, or 0. */
  readonly missedTimerMs?: number;
  /** The callers of a role, such as the writers, if half of them would do clearly worse. */
  readonly scarce?: readonly string[] | undefined;
  /** The rate of responses, if the backlog keeps growing. */
  readonly served?: QuantileEstimate | undefined;
  /** The added faults with which it does so. */
  readonly overload?: AddedFaults;
  /** The testbeds of the runs under load, or only the overloaded one. */
  readonly placements?: readonly Testbed[];
}

/** The runs that give the throughput of an overloaded system. If few requests are costly, two can agree by chance. */
const overloadRuns = 5;

export function sampleLoad(testbed: Testbed, budget: Budget, faults: AddedFaults): LoadSample {
  const { deployment, isOnce } = testbed;
  if (isOnce) return inBatches(testbed, Math.max(budget.requests, budget.least ?? 0), faults);
  if (deployment.perSecond === 0) return sampleIdle(testbed, budget, faults);
  const runMs = (1000 * budget.long) / deployment.perSecond;
  for (const lasting of lastingSchedules(testbed, faults, runMs)) {
    const steady = withEnoughClients(testbed, (placed) => underLoad(placed, budget, lasting));
    const isAsGiven =
      typeof faults === 'string'
        ? !hasFaults(faults)
        : faults.every((fault) => lasting.includes(fault));
    if (isAsGiven || steady.served) return steady;
  }
  return withEnoughClients(testbed, (placed) =>
    underLoad(placed, budget, faults, { keepsUp: true }),
  );
}

/** Runs of one request share only their disks, whose queues group commit keeps short. So batches are nearly independent. */
function inBatches(testbed: Testbed, requests: number, faults: AddedFaults): LoadSample {
  const placements = placeClients(testbed, 1);
  const batches = 10;
  const length = Math.ceil(requests / placements.length / batches);
  const streams = placements.map((placed) =>
    timeRequests(placed, batches * length, testbed.seeds[0] ?? 1, faults),
  );
  const replications = Array.from({ length: batches }, (_, at) =>
    streams.flatMap((stream) => stream.slice(at * length, (at + 1) * length)),
  );
  return {
    replications,
    perRun: 1,
    clients: 1,
    missedTimerMs: missedTimerMs(testbed, requests, 0),
  };
}

function underLoad(
  placements: readonly Testbed[],
  budget: Budget,
  faults: AddedFaults,
  { keepsUp = false } = {},
): LoadSample {
  const { seeds, deployment, callers } = placements[0] as Testbed;
  const isDisturbed = hasFaults(faults);
  // The pilot run is not measured, since choosing by it would favour calm samples.
  const isQueued =
    isDisturbed ||
    placements.some((placed) => {
      const pilot = timeRequests(placed, budget.short, seeds.at(-1) ?? 1, faults);
      // The jitter of long links can hide the correlation that a busy disk causes.
      const isBusy = ((pilot[0]?.diskMs ?? 0) * deployment.perSecond) / 1000 > 0.7;
      return isBusy || correlationOf([pilot]) > 0.3 || canHideQueue(pilot, deployment.perSecond);
    });
  const perRun = isQueued ? budget.long : budget.short;
  const spanMs = (1000 * perRun) / deployment.perSecond;
  const sample = {
    perRun,
    missedTimerMs: missedTimerMs(placements[0] as Testbed, budget.runs, spanMs),
    placements,
    clients: callers.length,
    isDisturbed,
    isQueued,
    isUnsteady: false,
  };
  let scarce: LoadSample['scarce'];
  const replications: Requests[] = [];
  for (const placed of placements) {
    const runs: Requests[] = [];
    for (const [index, seed] of seeds.slice(0, budget.runs).entries()) {
      const run = timeRequests(atRandomPhase(placed, seed, spanMs), perRun, seed, faults);
      runs.push(run);
      replications[index] = [
        ...(replications[index] ?? []),
        ...(isDisturbed ? run : afterTransient(run)),
      ];
      if (runs.length < Math.min(overloadRuns, budget.runs)) continue;
      if (!isQueued || keepsUp || !isOverloaded(excessesOf(runs), deployment.perSecond)) continue;
      // A server whose cache is filling may yet catch up.
      const speedUp = !isDisturbed && perRun >= longRunRequests && speedUpOf(runs);
      if (speedUp && runs.length < budget.runs) continue;
      if (speedUp === 'clear') return { ...sample, replications, isUnsteady: true };
      return {
        ...sample,
        replications,
        placements: [placed],
        overload: faults,
        served: servedRateOf(runs, deployment.perSecond),
        scarce: scarceCallers(placed, runs, faults, servesLess),
      };
    }
    scarce ??= scarceCallers(placed, runs, faults, takesLonger);
    sample.isUnsteady ||= isQueued && !isDisturbed && !reachesSteadyState(runs);
  }
  return { ...sample, replications, scarce };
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
  isSteady(excessesOf(runs.map(afterTransient), medianMsOf));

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
