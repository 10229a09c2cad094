/** Whether requests need fewer fsyncs under load than far apart, with the same operations, loss and faults. */

import type { AddedFaults } from './added-faults.ts';
import { clearLead, meanOf } from './steady-state.ts';
import { deferralMsOf, gapMsOf, readyMsOf, type Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';
import { UsageMeter } from './usage-meter.ts';

export interface Sharing {
  /** The mean fsyncs of a request that meets no other. */
  readonly singleFsyncs?: number;
  /** True if the load needs clearly fewer, false if it needs about as many, and absent if neither is certain. */
  readonly sharesFsyncs?: boolean;
}

interface MeteredRun {
  readonly testbed: Testbed;
  readonly meter: UsageMeter;
  readonly requests: readonly TimedRequest[];
}

/** The first requests that are repeated far apart: so many of the rarest type, within a limit. */
const sample = { perType: 60, max: 200 };

/** A run that goes on after its last response, so that the work which timers defer is counted. */
export function meteredRun(
  testbed: Testbed,
  count: number,
  faults: AddedFaults,
  arrivalsMs?: readonly number[],
): MeteredRun {
  const meter = new UsageMeter(testbed, 2 * deferralMsOf(testbed));
  const requests = timeRequests(testbed, count, testbed.seeds[0] ?? 1, faults, {
    meter,
    arrivalsMs,
  });
  return { testbed, meter, requests };
}

export function sharingOf(runs: readonly MeteredRun[], faults: AddedFaults): Sharing {
  // Fsyncs that are still deferred, or that come from a periodic timer, belong to no request.
  if (!runs.every(isDrained)) return {};
  // A fault with an end would be over before the requests that are far apart.
  if (typeof faults === 'string' || faults.some((fault) => 'forMs' in fault)) return {};
  const rarest = Math.min(1, ...(runs[0]?.testbed.mix?.shares.values() ?? []));
  const count = Math.min(sample.max, Math.ceil(sample.perType / rarest));
  const lone = runs.flatMap(({ testbed }) => loneRequests(testbed, count, faults));
  const costs = new Map(
    [...new Set(lone.map(({ type }) => type))].map((type) => {
      const own = lone.filter((one) => one.type === type);
      const successes = own.filter(({ isAborted }) => !isAborted).map(({ fsyncs }) => fsyncs);
      const least = successes.length > 0 ? Math.min(...successes) : 0;
      return [type, { least, mean: meanOf(own.map(({ fsyncs }) => fsyncs)) }];
    }),
  );
  const singleFsyncs = perRequest(runs, ({ type }) => costs.get(type)?.mean ?? Number.NaN);
  if (Number.isNaN(singleFsyncs) || lone.some(({ ms }) => ms === Infinity)) return {};
  // Costs vary by chance and payload, so a success is expected to need only as much as the cheapest, and an abort nothing.
  const leastOf = (some: readonly MeteredRun[]): number =>
    perRequest(some, ({ type, isAborted }) => (isAborted ? 0 : (costs.get(type)?.least ?? 0)));
  const [fsyncs, least] = [fsyncsOf(runs), leastOf(runs)];
  if (clearLead * fsyncs < least) {
    // Later requests can be cheaper for another reason, such as keys that exist, so the first ones must save some too.
    const first = runs.map(({ testbed }) => meteredRun(testbed, count, faults));
    return { singleFsyncs, ...(fsyncsOf(first) < leastOf(first) && { sharesFsyncs: true }) };
  }
  // A system that saves only a little can have the same group commit as one that saves a clear share.
  const needsAll = fsyncs >= 0.995 * least && clearLead * fsyncs >= singleFsyncs;
  return { singleFsyncs, ...(needsAll && { sharesFsyncs: false }) };
}

const perRequest = (runs: readonly MeteredRun[], amountOf: (request: TimedRequest) => number) =>
  meanOf(runs.flatMap(({ requests }) => requests.map(amountOf)));

const fsyncsOf = (runs: readonly MeteredRun[]): number =>
  runs.reduce((sum, { meter }) => sum + meter.read().fsyncs, 0) /
  runs.flatMap(({ requests }) => requests).length;

const isDrained = ({ meter, requests }: MeteredRun): boolean =>
  meter.isDrained(Math.max(...requests.map(({ endMs }) => endMs)));

/** The first requests of a run, so far apart that each has the fsyncs until the next. */
function loneRequests(testbed: Testbed, count: number, faults: AddedFaults) {
  const gapMs = deferralMsOf(testbed) + gapMsOf(testbed);
  const arrivalsMs = Array.from({ length: count }, (_, at) => readyMsOf(testbed) + at * gapMs);
  const { meter, requests } = meteredRun(testbed, count, faults, arrivalsMs);
  return requests.map((request, at) => ({
    ...request,
    fsyncs: meter.fsyncsBetween(arrivalsMs[at] ?? 0, arrivalsMs[at + 1] ?? Infinity),
  }));
}
