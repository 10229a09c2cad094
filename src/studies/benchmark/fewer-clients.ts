/** Whether the number of clients decides the median, as when each has a cache that the others invalidate or that expires. */
import { estimate } from '../../statistics/estimate.ts';
import { quantile } from '../../statistics/order-statistics.ts';
import { moreClients } from '../protocols/placement.ts';
import { rolesOf } from './callers.ts';
import { hasValue } from './figure.ts';
import type { Latency } from './measure-requests.ts';
import { placeClients } from './place-clients.ts';
import { idleSpacingMs } from './sample-idle.ts';
import { ascending, clearLead, meanOf } from './steady-state.ts';
import { areCallersServers, regionOf, type Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';

type Requests = readonly TimedRequest[];
type Summary = Readonly<Record<'medianMs' | 'meanMs', number>>;

const requestsPerRun = 200;

const regionsOf = (placed: Testbed) => [
  ...new Set(placed.callers.map((one) => regionOf(placed, one))),
];

/** The lowest median with half of the clients, a quarter and so on, if it is clearly lower than with all. The load stays the same. */
export function medianWithFewerClients(
  { judge: _, fired: __, ...testbed }: Testbed,
  latency: Latency,
): number | undefined {
  const measured = latency.percentile(0.5);
  if (latency.clients === 1 || areCallersServers(testbed) || !hasValue(measured)) return undefined;
  const gapMs = idleSpacingMs({
    ...testbed,
    deployment: { ...testbed.deployment, lossPercent: 0 },
  });
  const regions = regionsOf(placeClients(testbed, 1)[0] ?? testbed).length;
  /** A system may not have fewer clients, so each role also keeps only so many callers in each of these regions, or else its first. */
  const requestsOf = (placed: Testbed, perRegion: number, kept = regionsOf(placed)): Requests => {
    const chosen = rolesOf(placed).flatMap((role) => {
      const own = kept.flatMap((region) =>
        role.filter((one) => regionOf(placed, one) === region).slice(0, perRegion),
      );
      return own.length > 0 ? own : role.slice(0, 1);
    });
    const callers = placed.callers.filter((one) => chosen.includes(one));
    const count = Math.ceil((requestsPerRun * kept.length) / regions);
    return timeRequests({ ...placed, callers }, count, placed.seeds[0] ?? 1, [], { gapMs });
  };
  /** Clients with keys of their own can be faster in any company, so they count only with what they clearly gain. */
  const summaryOf = (requests: Requests): Summary => {
    const valuesMs = requests.map(({ ms }) => ms);
    const [medianMs, meanMs] = [quantile(valuesMs.toSorted(ascending), 0.5), meanOf(valuesMs)];
    if (!testbed.ownKeys) return { medianMs, meanMs };
    const callers = new Set(requests.map(({ process }) => process));
    const own = latency.answered.filter(({ process }) => callers.has(process));
    const [now, before] = [requests, own].map((run) =>
      estimate(
        run.map(({ ms }) => ms),
        0.999,
      ),
    );
    const gain = (now?.high ?? Infinity) < (before?.low ?? 0) ? meanMs / (before?.mean ?? 1) : 1;
    return {
      medianMs: gain * measured.value,
      meanMs: gain * meanOf(latency.answered.map(({ ms }) => ms)),
    };
  };
  const runWith = (perRegion: number): Summary =>
    summaryOf(
      placeClients(testbed, perRegion * regions).flatMap((placed) => requestsOf(placed, perRegion)),
    );
  const most = Math.ceil(latency.clients / regions);
  const runs: Summary[] = [];
  // Once the clients are too few for the load, fewer are slower still.
  const keepsUp = (): boolean => (runs.at(-1)?.medianMs ?? 0) <= 4 * measured.high;
  for (let perRegion = most; perRegion > 1 && keepsUp();) {
    perRegion = Math.ceil(perRegion / 2);
    runs.push(runWith(perRegion));
  }
  if (regions > 1 && keepsUp()) {
    const one = !testbed.ownKeys && moreClients(testbed.instance, 1);
    const given = { ...one, ...testbed.given };
    const alone = placeClients({ ...testbed, given }, 1).flatMap((placed) =>
      regionsOf(placed).flatMap((region) => requestsOf(placed, 1, [region])),
    );
    runs.push(summaryOf(alone));
  }
  const faster = runs.filter(({ medianMs }) => clearLead * medianMs < measured.low);
  if (faster.length === 0) return undefined;
  // A short run without faults can be faster with any number of clients, so only its share of the gain counts.
  const all = runWith(most);
  // Requests that wait for their client reach a queue in another order. That can lower the median, but not the mean.
  const mediansMs = faster
    .filter(
      ({ medianMs, meanMs }) =>
        clearLead * medianMs < all.medianMs && clearLead * meanMs < all.meanMs,
    )
    .map(({ medianMs }) => medianMs * Math.max(1, measured.value / all.medianMs));
  return mediansMs.length > 0 ? Math.min(...mediansMs) : undefined;
}
