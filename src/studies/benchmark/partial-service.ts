/** After a crash, the service can come back for some requests only, as for the keys of the other shards. */
import type { NodeId } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import { patienceMsOf, readyMsOf, type Testbed } from './testbed.ts';
import { type TimedRequest, timeRequests } from './time-requests.ts';

/** The late requests suffice to show the loss of one shard in nine. */
const counts = { early: 60, late: 200 };

/** A service can fail requests without any fault, so the crash must add three standard errors of a difference of counts. */
export function servesOnlySome(testbed: Testbed, crashed: readonly NodeId[]): boolean {
  const failures = lateFailuresOf(testbed, crashed);
  const exceeds = (usual: number): boolean => failures - usual > 3 * Math.sqrt(failures + usual);
  return exceeds(0) && exceeds(lateFailuresOf(testbed, []));
}

/** The requests that fail between successes, after the usual wait for a response has passed twice. */
function lateFailuresOf(
  { judge: _, fired: __, ...given }: Testbed,
  crashed: readonly NodeId[],
): number {
  const gapMs = patienceMsOf(given) / (counts.early / 2);
  const deployment = { ...given.deployment, perSecond: 1000 / gapMs, lossPercent: 0 };
  const testbed = { ...given, deployment };
  const count = counts.early + counts.late;
  const arrivalsMs = Array.from({ length: count }, (_, at) => readyMsOf(testbed) + at * gapMs);
  const crashes = crashed.map((node): Fault => ({ fault: 'crash', node, atMs: 0 }));
  const requests = timeRequests(testbed, count, testbed.seeds[0] ?? 1, crashes, { arrivalsMs });
  const isServed = ({ ms, isAborted }: TimedRequest): boolean => ms < Infinity && !isAborted;
  const late = requests.slice(counts.early);
  const between = late.slice(late.findIndex(isServed), late.findLastIndex(isServed));
  return between.filter((one) => !isServed(one)).length;
}
