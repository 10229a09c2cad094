/** Chooses the length of the runs and the number of clients for a load, and finds out whether the system keeps up. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import { type QuantileEstimate, quantile } from '../../statistics/order-statistics.ts';
import { loadClients } from '../protocols/measure-commit-latency.ts';
import { type Budget, longRunRequests } from './budget.ts';
import { servedRateOf, speedUpOf, throughputOf } from './drift.ts';
import { lastingSchedules } from './lasting-faults.ts';
import { stratumOf } from './paired-requests.ts';
import type { Pause } from './pause-after-loss.ts';
import { placeClients, rolesOf } from './place-clients.ts';
import { atRandomPhase, missedTimerMs } from './running-timers.ts';
import { sampleIdle } from './sample-idle.ts';
import {
  afterTransient,
  ascending,
  autocorrelation,
  clearLead,
  isOverloaded,
  isSteady,
  meanOf,
  replicatedQuantile,
} from './steady-state.ts';
import { areCallersServers, type Testbed } from './testbed.ts';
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
  readonly lacksClients?: boolean;
  /** The throughput, if the backlog keeps growing. */
  readonly served?: QuantileEstimate | undefined;
  /** The added faults with which it does so. */
  readonly overload?: AddedFaults;
  /** The testbeds of the runs under load, or only the overloaded one. */
  readonly placements?: readonly Testbed[];
}

export const maxClients = 100;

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

function withEnoughClients(
  testbed: Testbed,
  sampleOf: (placements: readonly Testbed[]) => LoadSample,
): LoadSample {
  const sample = sampleOf(placeClients(testbed, loadClients(testbed.deployment)));
  // A client that waits for a retry holds up its next requests, which the mean hardly shows.
  const isUsual = !sample.served && !sample.isDisturbed;
  if (!sample.lacksClients && !(isUsual && isHeldUp(sample, 0.99))) return sample;
  const more = placeClients(testbed, maxClients);
  if ((more[0]?.callers.length ?? 0) <= sample.clients) return sample;
  const larger = sampleOf(more);
  if (!isUsual || isHeldUp(sample, 0.5)) return larger;
  // More clients have colder caches, and must not cure the tail at the cost of a median.
  const isSlower = partsOf(sample).some((isIncluded) => {
    const [own, other] = [sample, larger].map(({ replications }) =>
      replicatedQuantile(
        replications.map((run) => run.filter(isIncluded).map(({ ms }) => ms)),
        0.5,
        true,
      ),
    );
    return own && other && other.value > clearLead * own.high;
  });
  return isSlower ? sample : larger;
}

/** Selects all requests, and those of each operation. */
function partsOf({ replications }: LoadSample): readonly ((request: TimedRequest) => boolean)[] {
  const types = new Set(replications.flat().map(({ type }) => type));
  return [() => true, ...[...types].map((type) => (one: TimedRequest) => one.type === type)];
}

/** Whether waits for a free client raise a percentile, over all or of some operation. */
export function isHeldUp(sample: LoadSample, level: number): boolean {
  const requests = sample.replications.flat();
  return partsOf(sample).some((isIncluded) =>
    includesClientWait(requests.filter(isIncluded), level),
  );
}

/** Whether a percentile would be clearly lower without the waits for a free client. */
export function includesClientWait(requests: Requests, level: number): boolean {
  const percentile = (msOf: (one: TimedRequest) => number) =>
    quantile(requests.map(msOf).sort(ascending), level);
  return (
    percentile(({ ms }) => ms) >
    clearLead * percentile(({ ms, clientWaitMs }) => ms - clientWaitMs) + 0.001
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
      return (
        autocorrelation(excessesOf([pilot]), 1) > 0.3 || canHideQueue(pilot, deployment.perSecond)
      );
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
    lacksClients: false,
  };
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
        lacksClients: lacksClients(placed, runs, faults, servesLess),
      };
    }
    sample.lacksClients ||= lacksClients(
      placed,
      runs,
      faults,
      (half, all) => meanMsOf(half) > clearLoss * meanMsOf(all),
    );
    sample.isUnsteady ||= isQueued && !isDisturbed && !reachesSteadyState(runs);
  }
  return { ...sample, replications };
}

const meanMsOf = (requests: Requests): number => meanOf(requests.map(({ ms }) => ms));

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

const waitsForClients = (requests: Requests): boolean =>
  meanOf(requests.map(({ clientWaitMs }) => clientWaitMs)) > 0.05 * meanMsOf(requests);

/** The least factor that counts in a mean latency, or in the throughput of one region. */
const clearLoss = 1.25;

/** Near the capacity, half of the clients serve only a little less. Those of the farthest region can also be the limit alone. */
function servesLess(half: Requests, all: Requests): boolean {
  if (throughputOf(all) > clearLead * throughputOf(half)) return true;
  return [...new Set(half.map(({ region }) => region))].some((name) => {
    const [fewer = [], more = []] = [half, all].map((run) =>
      run.filter(({ region }) => region === name),
    );
    return more.length > 0 && throughputOf(more) > clearLoss * throughputOf(fewer);
  });
}

/** Requests also wait for a client if the servers are the bottleneck, but then half of the clients do as well. */
function lacksClients(
  testbed: Testbed,
  runs: readonly Requests[],
  faults: AddedFaults,
  isWorse: (half: Requests, all: Requests) => boolean,
): boolean {
  const all = runs.flat();
  // A server that takes concurrent requests keeps them waiting only while it is busy.
  const isConcurrent = testbed.spacingMs !== undefined && areCallersServers(testbed);
  if (isConcurrent || !waitsForClients(all)) return false;
  const { callers, clientSites, clients, seeds } = testbed;
  const waitMsAt = (role: readonly string[]): number =>
    meanOf(all.map(({ process, clientWaitMs }) => (role.includes(process) ? clientWaitMs : 0)));
  const busiest = rolesOf(testbed).reduce((a, b) => (waitMsAt(b) > waitMsAt(a) ? b : a));
  const sites = new Set(busiest.map((caller) => clientSites?.get(nodeOfAddress(caller)))).size;
  const half = busiest.slice(0, sites * Math.floor(busiest.length / sites / 2));
  if (half.length === 0 || clients.length === 0) return true;
  const [first = []] = runs;
  const kept = callers.filter((caller) => half.includes(caller) || !busiest.includes(caller));
  const [seed = 1] = seeds;
  const phased = atRandomPhase(testbed, seed, (1000 * first.length) / testbed.deployment.perSecond);
  const halved = timeRequests({ ...phased, callers: kept }, first.length, seed, faults);
  return isWorse(halved, first);
}
