/** How many clients a load gets, and whether they are too few. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import { quantile } from '../../statistics/order-statistics.ts';
import { loadClients } from '../protocols/measure-commit-latency.ts';
import type { AddedFaults } from './added-faults.ts';
import { maxClients, rolesOf } from './callers.ts';
import { throughputOf } from './drift.ts';
import { placeClients } from './place-clients.ts';
import { atRandomPhase } from './running-timers.ts';
import { ascending, clearLead, meanOf, replicatedQuantile } from './steady-state.ts';
import type { Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';

type Requests = readonly TimedRequest[];

interface Sample {
  readonly replications: readonly Requests[];
  readonly clients: number;
  readonly served?: unknown;
}

/** Waits for a free client belong to no protocol, and hide a queue from its servers. So if they raise a percentile, the load gets the most clients. */
export function withEnoughClients<TSample extends Sample>(
  testbed: Testbed,
  sampleOf: (placements: readonly Testbed[]) => TSample,
): TSample {
  const sample = sampleOf(placeClients(testbed, loadClients(testbed.deployment)));
  if (!isHeldUp(sample)) return sample;
  const more = placeClients(testbed, maxClients);
  if ((more[0]?.callers.length ?? 0) <= sample.clients) return sample;
  const larger = sampleOf(more);
  // More clients have colder caches, and must not cure the tail at the cost of a median.
  return !isMedianHeldUp(sample) && hasSlowerMedian(larger, sample) ? sample : larger;
}

const hasSlowerMedian = (sample: Sample, than: Sample): boolean =>
  partsOf(than).some((isIncluded) => {
    const [own, other] = [sample, than].map(({ replications }) =>
      replicatedQuantile(
        replications.map((run) => run.filter(isIncluded).map(({ ms }) => ms)),
        0.5,
        true,
      ),
    );
    return own && other && own.value > clearLead * other.high;
  });

/** Selects all requests, and those of each operation. */
function partsOf({ replications }: Sample): readonly ((request: TimedRequest) => boolean)[] {
  const types = new Set(replications.flat().map(({ type }) => type));
  return [() => true, ...[...types].map((type) => (one: TimedRequest) => one.type === type)];
}

const percentiles = Array.from({ length: 50 }, (_, at) => (50 + at) / 100);

/** Whether waits for a free client raise some percentile, over all or of some operation. After a stall, that need not be the p99. */
export function isHeldUp(sample: Sample, levels: readonly number[] = percentiles): boolean {
  const requests = sample.replications.flat();
  return partsOf(sample).some((isIncluded) =>
    includesClientWait(requests.filter(isIncluded), ...levels),
  );
}

/** A backlog that keeps growing will reach the median in the end. */
export const isMedianHeldUp = (sample: Sample): boolean =>
  isHeldUp(sample, sample.served ? percentiles : [0.5]);

/** Whether a percentile would be clearly lower without the waits for a free client. */
export function includesClientWait(requests: Requests, ...levels: readonly number[]): boolean {
  const whole = requests.map(({ ms }) => ms).sort(ascending);
  const own = requests.map(({ ms, clientWaitMs }) => ms - clientWaitMs).sort(ascending);
  return levels.some((level) => quantile(whole, level) > clearLead * quantile(own, level) + 0.001);
}

const meanMsOf = (requests: Requests): number => meanOf(requests.map(({ ms }) => ms));

/** The least factor that counts in a mean latency, or in the throughput of one region. */
const clearLoss = 1.25;

export const takesLonger = (half: Requests, all: Requests): boolean =>
  meanMsOf(half) > clearLoss * meanMsOf(all);

/** Near the capacity, half of the clients serve only a little less. Those of the farthest region can also be the limit alone. */
export function servesLess(half: Requests, all: Requests): boolean {
  if (throughputOf(all) > clearLead * throughputOf(half)) return true;
  return [...new Set(half.map(({ region }) => region))].some((name) => {
    const [fewer = [], more = []] = [half, all].map((run) =>
      run.filter(({ region }) => region === name),
    );
    return more.length > 0 && throughputOf(more) > clearLoss * throughputOf(fewer);
  });
}

/** Whether some client would be busy all the time even without any queue at the servers, as when its home is far away. */
function hasSaturatedClient({ deployment, homes }: Testbed, all: Requests): boolean {
  const spanMs = (1000 * all.length) / deployment.perSecond;
  const routes = Map.groupBy(
    all.filter(({ ms }) => ms < Infinity),
    ({ region, type, process }) => `${region} ${type} ${homes?.get(nodeOfAddress(process))}`,
  );
  const busyMs = new Map<string, number>();
  for (const own of routes.values()) {
    const leastMs = own.reduce((ms, one) => Math.min(ms, one.ms - one.clientWaitMs), Infinity);
    for (const { process } of own) busyMs.set(process, (busyMs.get(process) ?? 0) + leastMs);
  }
  return Math.max(...busyMs.values()) >= spanMs;
}

/**
 * The callers of the role that has too few, if any. Requests also wait for a client if the servers are the bottleneck, but
 * then half of the clients do as well.
 */
export function scarceCallers(
  testbed: Testbed,
  runs: readonly Requests[],
  faults: AddedFaults,
  isWorse: (half: Requests, all: Requests) => boolean,
): readonly string[] | undefined {
  const { callers, clientSites, clients, seeds } = testbed;
  const all = runs.flat();
  const waitMsAt = (role: readonly string[]): number =>
    meanOf(all.map(({ process, clientWaitMs }) => (role.includes(process) ? clientWaitMs : 0)));
  if (!(waitMsAt(callers) > 0.05 * meanMsOf(all))) return undefined;
  const busiest = rolesOf(testbed).reduce((a, b) => (waitMsAt(b) > waitMsAt(a) ? b : a));
  const bySite = Map.groupBy(busiest, (caller) => clientSites?.get(nodeOfAddress(caller)));
  const half = [...bySite.values()].flatMap((own) => own.slice(0, own.length / 2));
  if (half.length === 0 || clients.length === 0 || hasSaturatedClient(testbed, all)) return busiest;
  const [first = []] = runs;
  const kept = callers.filter((caller) => half.includes(caller) || !busiest.includes(caller));
  const [seed = 1] = seeds;
  const phased = atRandomPhase(testbed, seed, (1000 * first.length) / testbed.deployment.perSecond);
  const halved = timeRequests({ ...phased, callers: kept }, first.length, seed, faults);
  return isWorse(halved, first) ? busiest : undefined;
}
