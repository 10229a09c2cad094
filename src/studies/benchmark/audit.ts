/** Tests the requests of a measurement against the rate, the mix, the regions and the faults that were asked for. */

import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import { normalQuantile } from '../../statistics/estimate.ts';
import { binomialRange } from '../../statistics/order-statistics.ts';
import type { AddedFaults } from './added-faults.ts';
import { callersOf } from './callers.ts';
import { presetFaults } from './preset-faults.ts';
import type { LoadSample } from './sample-load.ts';
import { meanOf } from './steady-state.ts';
import { regionOf, type Testbed } from './testbed.ts';
import type { TimedRequest } from './time-requests.ts';

const confidence = 1 - 1e-6;

/** How the sample differs from the request, if it does far beyond chance. The clients of `asked` are not placed yet. */
export function auditSample(asked: Testbed, sample: LoadSample): string | undefined {
  const requests = sample.replications.flat();
  // Each placement of the clients repeats the same draws, which count once.
  const draws = [...new Map(requests.map((one) => [one.draw, one])).values()];
  const types = draws.map(({ type }) => type);
  // An overload ends a measurement before the clients have been at every site.
  const hasRegions = asked.deployment.regions.length > 1 && !sample.served;
  return [
    overlapOf(requests),
    sample.pause?.isMixed
      ? 'depends on how long a request waits after a lost message; set perSecond'
      : undefined,
    rateMismatch(draws, asked.deployment.perSecond),
    ...[...(asked.mix?.shares ?? [])].map(([type, share]) =>
      shareMismatch(types, type, share, type),
    ),
    ...[...new Set(hasRegions ? types : [])].flatMap((type) => {
      const found = requests.filter((one) => one.type === type).map(({ region }) => region);
      const origins = originsOf(asked, type);
      return [...new Set(origins)].map((region) => {
        const share = meanOf(origins.map((origin) => Number(origin === region)));
        return shareMismatch(found, region, share, `of ${type} from ${region}`);
      });
    }),
  ].find(Boolean);
}

export function overlapOf(requests: readonly TimedRequest[]): string | undefined {
  const unpaired = requests.find(({ isUnpaired }) => isUnpaired);
  return (
    unpaired &&
    `overlaps requests at ${unpaired.process}, which must wait for each response or mark each with its own call`
  );
}

/** The sum of exponential gaps has a gamma distribution, whose cube root is nearly normal (Wilson and Hilferty 1931). */
function rateMismatch(requests: readonly TimedRequest[], perSecond: number): string | undefined {
  const gapsMs = requests.flatMap(({ gapMs }) => gapMs ?? []);
  if (perSecond === 0 || gapsMs.length === 0) return undefined;
  const found = 1000 / meanOf(gapsMs);
  const variance = 1 / (9 * gapsMs.length);
  const deviations = (Math.cbrt(perSecond / found) - 1 + variance) / Math.sqrt(variance);
  if (Math.abs(deviations) <= normalQuantile(confidence)) return undefined;
  return `ran at ${Number(found.toPrecision(2))}/s instead of ${perSecond}/s`;
}

function shareMismatch<T>(found: readonly T[], value: T, share: number, label: string) {
  const count = found.filter((one) => one === value).length;
  const { low, high } = binomialRange(found.length, share, confidence);
  if (low <= count && count <= high) return undefined;
  const percent = (part: number): string => `${Number((100 * part).toFixed(1))}\u00a0%`;
  return `ran with ${percent(count / found.length)} ${label} instead of ${percent(share)}`;
}

/** A region for each equal share of an operation. Clients belong at every site, but a server that takes requests cannot move. */
export function originsOf(asked: Testbed, type: string): readonly (string | undefined)[] {
  const { regions } = asked.deployment;
  const callers = callersOf(asked.instance, type).filter(
    (caller) => !asked.isOnce || asked.callers.includes(caller),
  );
  return callers.some((caller) => asked.clients.includes(nodeOfAddress(caller)))
    ? [...new Set(asked.positions)].map((position) => regions[position % regions.length])
    : callers.map((caller) => regionOf(asked, caller));
}

/** Why the added faults cannot have the effect that was asked for. */
export function auditFaults(
  testbed: Testbed,
  requests: readonly TimedRequest[],
  faults: AddedFaults,
): string | undefined {
  const drawn = typeof faults === 'string' ? presetFaults(testbed, faults, 1) : faults;
  const limitsCpu = drawn.some((fault) => 'handlingMs' in fault && fault.handlingMs);
  if (limitsCpu && testbed.isOnce && testbed.deployment.perSecond > 0)
    return 'has one request per run, so its requests cannot queue for the handlingMs of a fault';
  if (!drawn.some(hasPoint)) return undefined;
  const strikesEarly = ({ rerun, readyMs, ownFaults }: TimedRequest): boolean => {
    if (readyMs === 0) return false;
    const { faults: all, inertFaults } = rerun(readyMs - 0.001);
    return all.slice(ownFaults).some((fault) => hasPoint(fault) && !inertFaults.includes(fault));
  };
  const oneOfEachRun = new Map(requests.map((request) => [request.rerun, request])).values();
  return [...oneOfEachRun].some(strikesEarly)
    ? 'reaches the point of an added fault before the measured requests; raise nth, or use atMs'
    : undefined;
}

export const hasPoint = (fault: Fault): boolean => 'point' in fault;
