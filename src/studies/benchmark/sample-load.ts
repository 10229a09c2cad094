/** Chooses the length of the runs for a load, and finds out whether the system keeps up. */
import type { QuantileEstimate } from '../../statistics/order-statistics.ts';
import { type AddedFaults, hasFaults } from './added-faults.ts';
import { type Budget, longRunRequests, rareRequests } from './budget.ts';
import { speedUpOf } from './drift.ts';
import { scarceCallers, servesLess, takesLonger, withEnoughClients } from './enough-clients.ts';
import { lastingSchedules } from './lasting-faults.ts';
import type { Pause } from './pause-after-loss.ts';
import { placeClients } from './place-clients.ts';
import {
  doClientsCatchUp,
  hasGrowingBacklog,
  pilotQueueOf,
  queuedShareOf,
  reachesSteadyState,
} from './queueing.ts';
import { atRandomPhase, missedTimerMs } from './running-timers.ts';
import { sampleIdle } from './sample-idle.ts';
import { servedRateOf } from './served-rate.ts';
import { afterTransient } from './steady-state.ts';
import type { Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';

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
  /** Whether a queue was seen, whose slow requests come in bursts, and not only suspected. */
  readonly hasBursts?: boolean;
  readonly isUnsteady?: boolean;
  /** The slowest timer whose work the runs may have missed, or 0. */
  readonly missedTimerMs?: number;
  /** The callers of a role, such as the writers, if half of them would do clearly worse. */
  readonly scarce?: readonly string[] | undefined;
  /** The rate that is served, if the backlog keeps growing. */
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
  const { seeds, deployment, callers, mix } = placements[0] as Testbed;
  const isDisturbed = hasFaults(faults);
  // The pilot run is not measured, since choosing by it would favour calm samples.
  const pilots = placements.map((placed) =>
    isDisturbed ? { share: 1, isSeen: true } : pilotQueueOf(placed, budget),
  );
  const share = Math.min(...pilots.map((pilot) => pilot.share));
  const isQueued = share <= 1;
  const perRun = isQueued
    ? Math.max(budget.long, Math.min(Math.ceil(rareRequests.perRun / share), rareRequests.maxRun))
    : budget.short;
  const spanMs = (1000 * perRun) / deployment.perSecond;
  const sample = {
    perRun,
    missedTimerMs: missedTimerMs(placements[0] as Testbed, budget.runs, spanMs),
    placements,
    clients: callers.length,
    isDisturbed,
    isQueued,
    // Few fsyncs can also come from group commit, so only a rare operation leaves a queue untested.
    isUnsteady:
      perRun * Math.max(share, Math.min(1, ...(mix?.shares.values() ?? []))) <
      rareRequests.leastPerRun,
  };
  let scarce: LoadSample['scarce'];
  let hasBursts = pilots.some(({ isSeen }) => isSeen);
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
      if (!isQueued || keepsUp || !hasGrowingBacklog(runs, deployment.perSecond)) continue;
      if (doClientsCatchUp(placed, runs)) {
        sample.isUnsteady = true;
        continue;
      }
      // A server whose cache is filling may yet catch up.
      const speedUp = !isDisturbed && perRun >= longRunRequests && speedUpOf(runs);
      if (speedUp && runs.length < budget.runs) continue;
      if (speedUp === 'clear') return { ...sample, replications, isUnsteady: true };
      const limiting = scarceCallers(placed, runs, faults, servesLess);
      const hasStragglers = isDisturbed || deployment.lossPercent > 0 || limiting !== undefined;
      return {
        ...sample,
        replications,
        placements: [placed],
        overload: faults,
        served: servedRateOf(runs, deployment.perSecond, hasStragglers),
        scarce: limiting,
      };
    }
    hasBursts ||= isQueued && queuedShareOf(placed, runs) <= 1;
    scarce ??= scarceCallers(placed, runs, faults, takesLonger);
    sample.isUnsteady ||= isQueued && !isDisturbed && !reachesSteadyState(runs);
  }
  return { ...sample, replications, scarce, hasBursts };
}
