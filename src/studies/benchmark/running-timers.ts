/** The timers that run by themselves: periodic ones, and those that begin with the run and end. */
import { watch } from '../protocols/watch.ts';
import { lateHorizonMsOf, optionsOf, patienceMsOf, readyMsOf, type Testbed } from './testbed.ts';

interface RunningTimers {
  /** The longest period of a timer that fires repeatedly, or 0. One that outlasts the wait for a response does not count. */
  readonly periodMs: number;
  /** For each timer that stops while a late request may still be under way, the last time at which it fires. */
  readonly endsMs: readonly number[];
}

export function runningTimers(testbed: Testbed, arrivalsMs: readonly number[]): RunningTimers {
  const [untilMs, patienceMs] = [lateHorizonMsOf(testbed), patienceMsOf(testbed)];
  const horizonMs = untilMs + patienceMs;
  const options = { ...optionsOf(testbed, testbed.seeds[0] ?? 1, arrivalsMs), horizonMs };
  const firingsMs = new Map<string, number[]>();
  watch(testbed, options, (effect, atMs) => {
    if (effect.type === 'step') firingsMs.get(`${effect.process} ${effect.event.type}`)?.push(atMs);
    if (effect.type !== 'arm') return;
    const key = `${effect.process} ${effect.timer.event.type}`;
    if (!firingsMs.has(key)) firingsMs.set(key, []);
  });
  let periodMs = 0;
  const endsMs: number[] = [];
  for (const timesMs of firingsMs.values()) {
    const gapsMs = timesMs.slice(1).map((atMs, at) => atMs - (timesMs[at] as number));
    const [lastMs = 0, lastGapMs = 0] = [timesMs.at(-1), gapsMs.at(-1)];
    // The length of a periodic timer can be random.
    const goesOn = gapsMs.some((gapMs) => lastMs + 2 * gapMs > horizonMs);
    if (!goesOn && lastMs > 0 && lastMs <= untilMs) endsMs.push(lastMs);
    if (lastGapMs <= patienceMs) periodMs = Math.max(periodMs, lastGapMs);
  }
  return { periodMs, endsMs };
}

/** A request can start a periodic timer, or stop it. */
export const longestPeriodMs = (testbed: Testbed): number =>
  Math.max(
    runningTimers(testbed, []).periodMs,
    runningTimers(testbed, [readyMsOf(testbed)]).periodMs,
  );
