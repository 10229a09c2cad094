/** Whether the number of clients decides the median, as when each has a cache that the others invalidate or that expires. */
import { quantile } from '../../statistics/order-statistics.ts';
import { hasValue } from './figure.ts';
import type { Latency } from './measure-requests.ts';
import { placeClients, rolesOf } from './place-clients.ts';
import { idleSpacingMs } from './sample-idle.ts';
import { ascending, clearLead } from './steady-state.ts';
import { areCallersServers, regionOf, type Testbed } from './testbed.ts';
import { timeRequests } from './time-requests.ts';

const requestsPerRun = 200;

/** The lowest median with a third of the clients, a ninth and so on, if it is clearly lower than with all. The load stays the same. */
export function medianWithFewerClients(testbed: Testbed, latency: Latency): number | undefined {
  const placements = latency.placements.length > 0 ? latency.placements : placeClients(testbed, 1);
  const [{ judge: _, fired: __, ...placed } = testbed] = placements;
  const roles = rolesOf(placed);
  const most = Math.max(...roles.map(({ length }) => length));
  const measured = latency.percentile(0.5);
  if (most === 1 || areCallersServers(placed) || !hasValue(measured)) return undefined;
  const lossless = { ...placed, deployment: { ...placed.deployment, lossPercent: 0 } };
  const gapMs = idleSpacingMs(lossless);
  const regions = [...new Set(placed.callers.map((one) => regionOf(placed, one)))];
  /** Each role keeps so many callers in each of these regions, or else its first. */
  const latenciesMs = (perRegion: number, kept = regions): readonly number[] => {
    const chosen = roles.flatMap((role) => {
      const own = kept.flatMap((region) =>
        role.filter((one) => regionOf(placed, one) === region).slice(0, perRegion),
      );
      return own.length > 0 ? own : role.slice(0, 1);
    });
    const callers = placed.callers.filter((one) => chosen.includes(one));
    const count = Math.ceil((requestsPerRun * kept.length) / regions.length);
    return timeRequests({ ...lossless, callers }, count, placed.seeds[0] ?? 1, [], { gapMs }).map(
      ({ ms }) => ms,
    );
  };
  const medianOf = (valuesMs: readonly number[]) => quantile(valuesMs.toSorted(ascending), 0.5);
  const mediansMs: number[] = [];
  for (let perRegion = Math.ceil(most / regions.length); perRegion > 1; ) {
    perRegion = Math.ceil(perRegion / 3);
    mediansMs.push(medianOf(latenciesMs(perRegion)));
  }
  if (regions.length > 1)
    mediansMs.push(medianOf(regions.flatMap((region) => latenciesMs(1, [region]))));
  const leastMs = Math.min(...mediansMs);
  // A short run without loss or faults can be faster with any number of clients.
  return clearLead * leastMs < Math.min(measured.low, medianOf(latenciesMs(most)))
    ? leastMs
    : undefined;
}
