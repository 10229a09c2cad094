/** How long a request without load should wait for the repair of a message that the one before it has lost. */
import { estimate } from '../../statistics/estimate.ts';
import { arrivalsOf, lossOf } from '../protocols/sample-requests.ts';
import { type Pace, trialRun } from './one-at-a-time.ts';
import { clearLead, meanOf } from './steady-state.ts';
import { hostsOf, optionsOf, patienceMsOf, readyMsOf, type Testbed } from './testbed.ts';

/** So many requests of each type show what a loss does to the next, however rare the loss or the type is in the measurement. */
const pilot = { requests: 100, moreRequests: 1000, lossPercent: 10 };

/** The logarithms of the latencies of the requests that lose no message themselves. */
function costsOf({ mix, ...given }: Testbed, perType: number, lossPercent: number, pace: Pace) {
  const deployment = { ...given.deployment, lossPercent };
  const testbed = { ...given, ...(mix && { mix: { ...mix, operations: mix.evenOperations } }) };
  const [seed, readyMs] = [testbed.seeds.at(-1) ?? 1, readyMsOf(testbed)];
  const count = perType * (mix?.shares.size ?? 1);
  const arrivalsMs = arrivalsOf(deployment, count, seed, pace.gapMs, pace.gapMs).map(
    (ms) => readyMs + ms,
  );
  const options = optionsOf(
    testbed,
    seed,
    arrivalsMs,
    lossOf(deployment, hostsOf(testbed), readyMs),
  );
  return trialRun(testbed, options, count, pace).unharmed.map(({ request, ms, isAborted }) => ({
    type: request.operation.type,
    caller: request.process,
    cost: Math.log(isAborted ? patienceMsOf(testbed) : Math.max(ms, 0.001)),
  }));
}

type Costs = ReturnType<typeof costsOf>;

/** Whether some type is slower in the first run than in the second. `isCertain` asks for that beyond chance. */
function isSlower(first: Costs, second: Costs, isCertain: boolean): boolean {
  return [...new Set(first.map(({ type }) => type))].some((type) => {
    const runs = [first, second].map((run) => run.filter((one) => one.type === type));
    const both = runs.flat();
    // The distances between the regions would hide the difference.
    const centres = new Map(
      [...new Set(both.map(({ caller }) => caller))].map((caller) => [
        caller,
        meanOf(both.filter((one) => one.caller === caller).map(({ cost }) => cost)),
      ]),
    );
    const [own, other] = runs.map((run) =>
      estimate(run.map(({ caller, cost }) => cost - (centres.get(caller) ?? 0))),
    );
    if (own === undefined || other === undefined) return false;
    const margins = [own, other].map(({ mean, high }) => (high ?? Infinity) - mean);
    return own.mean - other.mean - (isCertain ? Math.hypot(...margins) : 0) > Math.log(clearLead);
  });
}

/** A few blocked requests move no mean beyond chance, so one that takes ten times as long as any without loss counts too. */
function isHarmed(lossy: Costs, lossless: Costs): boolean {
  const highestOf = (run: Costs): number => Math.max(...run.map(({ cost }) => cost));
  return isSlower(lossy, lossless, true) || highestOf(lossy) > highestOf(lossless) + Math.log(10);
}

export interface Repair {
  /** The wait after a loss, or 0 if none helps. */
  readonly ms: number;
  /** Whether it also harms some requests. */
  readonly isMixed?: boolean;
}

/** A wait lets a lock be released, but it also lets a lease or a cached value expire. No pace suits a system that has both. */
export function repairOf(testbed: Testbed, gapMs: number): Repair {
  const lossy = (repairMs: number, requests = pilot.requests): Costs =>
    costsOf(testbed, requests, pilot.lossPercent, { gapMs, repairMs });
  const lossless = (ms: number): Costs => costsOf(testbed, pilot.requests, 0, { gapMs: ms });
  const [usualMs, near] = [patienceMsOf(testbed) / 2, lossless(gapMs)];
  const hasty = lossy(0);
  let [ms, patient] = [usualMs, lossy(usualMs)];
  // A lock whose release is never sent again lasts until it expires, so a wait that leaves its harm is lengthened.
  const far = isHarmed(patient, near) && lossless(usualMs);
  if (far && isHarmed(patient, far))
    for (const longerMs of [10 * usualMs, 100 * usualMs]) {
      const longer = lossy(longerMs);
      if (isHarmed(longer, far)) continue;
      [ms, patient] = [longerMs, longer];
      break;
    }
  if (!isSlower(hasty, patient, false)) return { ms: 0 };
  if (!isSlower(lossless(ms), near, true)) return { ms };
  const isMixed =
    isSlower(hasty, patient, true) ||
    isSlower(lossy(0, pilot.moreRequests), lossy(ms, pilot.moreRequests), false);
  return { ms: isMixed ? ms : 0, isMixed };
}
