/** Whether a request without load should wait for the repair of a message that the one before it has lost. */
import { estimate } from '../../statistics/estimate.ts';
import { arrivalsOf, lossOf } from '../protocols/sample-requests.ts';
import { type Pace, repairMsOf, trialRun } from './one-at-a-time.ts';
import { clearLead } from './steady-state.ts';
import { hostsOf, optionsOf, patienceMsOf, readyMsOf, type Testbed } from './testbed.ts';

/** So many requests of each type show what a loss does to the next, however rare the loss or the type is in the measurement. */
const pilot = { requests: 100, lossPercent: 10 };

/** For each type, the mean logarithm of the latencies of the requests that lose no message themselves, with its margin. */
function costsOf({ mix, ...given }: Testbed, lossPercent: number, pace: Pace) {
  const deployment = { ...given.deployment, lossPercent };
  const testbed = { ...given, ...(mix && { mix: { ...mix, operations: mix.evenOperations } }) };
  const [seed, readyMs] = [testbed.seeds.at(-1) ?? 1, readyMsOf(testbed)];
  const count = pilot.requests * (mix?.shares.size ?? 1);
  const arrivalsMs = arrivalsOf(deployment, count, seed, pace.gapMs, pace.gapMs).map(
    (ms) => readyMs + ms,
  );
  const options = optionsOf(
    testbed,
    seed,
    arrivalsMs,
    lossOf(deployment, hostsOf(testbed), readyMs),
  );
  const { unharmed } = trialRun(testbed, options, count, pace);
  return new Map(
    [...new Set(unharmed.map(({ type }) => type))].map((type) => {
      const costs = unharmed
        .filter((one) => one.type === type)
        .map(({ ms, isAborted }) =>
          Math.log(isAborted ? patienceMsOf(testbed) : Math.max(ms, 0.001)),
        );
      const { mean = 0, high } = estimate(costs) ?? {};
      return [type, { mean, margin: (high ?? Infinity) - mean }];
    }),
  );
}

type Costs = ReturnType<typeof costsOf>;

/** Whether some type is slower in the first run than in the second. `isCertain` asks for that beyond chance. */
const isSlower = (first: Costs, second: Costs, isCertain: boolean): boolean =>
  [...first].some(([type, own]) => {
    const other = second.get(type) ?? own;
    const margin = isCertain ? Math.hypot(own.margin, other.margin) : 0;
    return own.mean - other.mean - margin > Math.log(clearLead);
  });

/** A wait lets a lock be released, but it also lets a lease or a cached value expire. No pace suits a system that has both. */
export function effectOfWaiting(testbed: Testbed, gapMs: number): 'helps' | 'mixed' | undefined {
  const hasty = costsOf(testbed, pilot.lossPercent, { gapMs });
  const patient = costsOf(testbed, pilot.lossPercent, { gapMs, awaitsRepair: true });
  if (!isSlower(hasty, patient, false)) return undefined;
  const far = costsOf(testbed, 0, { gapMs: repairMsOf(testbed) });
  if (!isSlower(far, costsOf(testbed, 0, { gapMs }), true)) return 'helps';
  return isSlower(hasty, patient, true) ? 'mixed' : undefined;
}
