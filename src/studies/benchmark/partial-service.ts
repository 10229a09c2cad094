/** After a fault, the service can come back for some requests only, as for the keys of the other shards. */

import { groupBy } from '../../model/data/group-by.ts';
import type { Fault } from '../../model/situation/faults.ts';
import { momentOf, type SingleFault, scheduleOf, withSurvivingCaller } from './fault-trial.ts';
import { followRequests, routesAt } from './follow-requests.ts';
import { patienceMsOf, readyMsOf, type Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';
import { runTrial } from './trial-pace.ts';

/** Enough requests to reach more than one server, if their keys or a round robin choose it. */
const routeRequests = 20;

/**
 * If the requests of a caller go to several servers, its longest wait for any success depends on the order of its keys. Its
 * outage then spans the failures, unless some come without a fault too.
 */
export function withFailureSpan(testbed: Testbed): Testbed {
  const { judge: _, fired: __, ...probe } = testbed;
  if (testbed.isOnce) return testbed;
  const [seed = 1] = testbed.seeds;
  const hasSeveralRoutes = (): boolean => {
    const requests = followRequests(probe, seed, routeRequests).slice(-routeRequests);
    return [...groupBy(requests, ({ operation }) => operation.type).values()].some((own) =>
      (['receiver', 'relay', 'lastReceiver'] as const).some(
        (hop) => new Set(routesAt(probe, own, hop)).size > 1,
      ),
    );
  };
  if (!testbed.isHashed && !testbed.ownKeys && !hasSeveralRoutes()) return testbed;
  const moment = momentOf(probe, seed, 0, 0);
  const long = { ...probe, graceMs: patienceMsOf(probe) };
  const isFlawless = moment && !runTrial(long, { kind: 'crashed', nodes: [] }, moment).hasAbort;
  return isFlawless ? { ...testbed, spansFailures: true } : testbed;
}

/** The late requests suffice to show the loss of one shard in nine. */
const counts = { early: 60, late: 200 };

/** A service can fail requests without any fault, so the fault must add three standard errors of a difference of counts. */
export function servesOnlySome(given: Testbed, fault: SingleFault): boolean {
  const testbed = withSurvivingCaller(given, fault) ?? given;
  const failures = lateFailuresOf(testbed, scheduleOf(testbed, fault, 0));
  const exceeds = (usual: number): boolean => failures - usual > 3 * Math.sqrt(failures + usual);
  return exceeds(0) && exceeds(lateFailuresOf(testbed, []));
}

/** The requests that fail between successes, after the usual wait for a response has passed twice. */
function lateFailuresOf(
  { judge: _, fired: __, ...given }: Testbed,
  faults: readonly Fault[],
): number {
  const gapMs = patienceMsOf(given) / (counts.early / 2);
  const deployment = { ...given.deployment, perSecond: 1000 / gapMs, lossPercent: 0 };
  const testbed = { ...given, deployment };
  const count = counts.early + counts.late;
  const arrivalsMs = Array.from({ length: count }, (_, at) => readyMsOf(testbed) + at * gapMs);
  const requests = timeRequests(testbed, count, testbed.seeds[0] ?? 1, faults, { arrivalsMs });
  const isServed = ({ ms, isAborted }: TimedRequest): boolean => ms < Infinity && !isAborted;
  const late = requests.slice(counts.early);
  const between = late.slice(late.findIndex(isServed), late.findLastIndex(isServed));
  return between.filter((one) => !isServed(one)).length;
}
