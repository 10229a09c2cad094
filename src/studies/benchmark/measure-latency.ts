/** The latency at the requested load, from runs that are lengthened if a long run shows another. */

import { type AddedFaults, hasFaults } from './added-faults.ts';
import { type Budget, budgetFor, longRunRequests, withLeast } from './budget.ts';
import { outpaces, type Trend, trendErrors, trendOf } from './drift.ts';
import { hasValue } from './figure.ts';
import { type Latency, measureRequests } from './measure-requests.ts';
import { sampleIdle } from './sample-idle.ts';
import { afterTransient } from './steady-state.ts';
import type { Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';
import { failureOf, type LongRun, measureUsage, noUsage } from './usage.ts';

/** Gives `failed` the reason if the experiment does not fit the system. */
export type Attempt = <T>(experiment: () => T, failed: (reason: string) => T) => T;

/** `least` is the least length of a run. The result has the one that the system has needed. */
export function measureLatency(
  testbed: Testbed,
  budget: Budget,
  settings: { readonly faults: AddedFaults; readonly least: number; readonly attempt: Attempt },
): { readonly latency: Latency; readonly underLoad: LongRun['usage']; readonly least: number } {
  const { faults, least, attempt } = settings;
  const measured = measureRequests(testbed, withLeast(budgetFor(testbed, budget), least), faults);
  const latency =
    hasFaults(faults) && !testbed.isOnce
      ? {
          ...measured,
          trend: attempt(
            () => faultlessTrendOf(testbed, budget, measured),
            () => undefined,
          ),
        }
      : measured;
  const isLoaded = testbed.deployment.perSecond > 0 && !testbed.isOnce;
  // The weight of an added fault depends on the length of a run, which must be the same for all systems.
  const mayLengthen = !testbed.isOnce && !hasFaults(faults);
  const long = attempt<LongRun>(
    () =>
      isLoaded
        ? measureUsage(latency, faults, least)
        : mayLengthen && latency.runs.requests < longRunRequests
          ? idleRun(testbed, budget, latency, longRunRequests)
          : {},
    (reason) => (isLoaded ? { usage: noUsage(reason) } : {}),
  );
  const { count = 0, requests = [] } = long;
  const short = { latency, underLoad: long.usage, least };
  if (count <= latency.runs.requests) return short;
  const lengthened = () => measureLatency(testbed, budget, { ...settings, least: count });
  if (mayLengthen) return refutes(requests, latency, testbed) ? lengthened() : short;
  // An overload has no latency that the length could bias, so longer runs still count if they find one.
  const longer =
    latency.servedPerSecond === undefined && trendOf(requests, 2.5) === 'rises' && lengthened();
  return longer && longer.latency.servedPerSecond !== undefined ? { ...longer, least } : short;
}

/** Longer runs cost only time, so weaker evidence suffices than for the trend that is reported. */
function refutes(
  longer: readonly TimedRequest[],
  latency: Latency,
  { deployment }: Testbed,
): boolean {
  return latency.servedPerSecond === undefined
    ? latency.driftsIn(longer) || trendOf(longer, 2.5) !== undefined
    : outpaces(longer, latency.servedPerSecond, deployment.perSecond);
}

/** An added fault would look like a trend, and hide that of a cache or a log. So a long run without it is tested. */
function faultlessTrendOf(testbed: Testbed, budget: Budget, latency: Latency): Trend | undefined {
  if (!hasValue(latency.percentile(0.5))) return undefined;
  const count = Math.max(longRunRequests, latency.runs.requests);
  if (testbed.deployment.perSecond === 0)
    return trendOf(idleRun(testbed, budget, latency, count).requests ?? [], trendErrors.idle);
  const requests = latency.placements.flatMap(({ judge: _, fired: __, ...placed }) =>
    afterTransient(timeRequests(placed, count, placed.seeds[0] ?? 1, [])),
  );
  return trendOf(requests, trendErrors.queued);
}

/** It gives no figure, and a model whose bounds it exceeds keeps those of the short runs. */
function idleRun(
  { judge: _, fired: __, ...testbed }: Testbed,
  budget: Budget,
  latency: Latency,
  count: number,
): LongRun {
  if (latency.unanswered > 0) return {};
  const requests = sampleIdle(
    testbed,
    { ...budget, runs: 1, least: count },
    [],
    latency.runs.pauseMs ?? 0,
  ).replications.flat();
  return failureOf(requests, latency.abortRate()) ? {} : { count, requests };
}
