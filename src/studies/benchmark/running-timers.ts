/** The timers that run by themselves: periodic ones, and those that begin with the run and stop. */
import { watch } from '../protocols/watch.ts';
import { clearLead } from './steady-state.ts';
import {
  lateHorizonMsOf,
  latencyAt,
  optionsOf,
  patienceMsOf,
  readyMsOf,
  type Testbed,
} from './testbed.ts';

interface RunningTimers {
  /** Each timer that fires repeatedly, with a time after the warm-up. A period beyond the wait for a response does not count. */
  readonly repeating: readonly { readonly periodMs: number; readonly atMs: number | undefined }[];
  /** For each timer that stops while a late request may still be under way, the last time at which it fires. */
  readonly endsMs: readonly number[];
}

export function runningTimers(testbed: Testbed, arrivalsMs: readonly number[] = []): RunningTimers {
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
  const repeating: RunningTimers['repeating'][number][] = [];
  const endsMs: number[] = [];
  const readyMs = readyMsOf(testbed);
  for (const timesMs of firingsMs.values()) {
    const gapsMs = timesMs.slice(1).map((atMs, at) => atMs - (timesMs[at] as number));
    const [lastMs = 0, periodMs = 0] = [timesMs.at(-1), gapsMs.at(-1)];
    // The length of a periodic timer can be random.
    const goesOn = gapsMs.some((gapMs) => lastMs + 2 * gapMs > horizonMs);
    if (!goesOn && lastMs > 0 && lastMs <= untilMs) endsMs.push(lastMs);
    if (periodMs > 0 && periodMs <= patienceMs)
      repeating.push({ periodMs, atMs: timesMs.find((atMs) => atMs > readyMs) });
  }
  return { repeating, endsMs };
}

export const longestPeriodMs = (timers: readonly { readonly periodMs: number }[]): number =>
  Math.max(0, ...timers.map(({ periodMs }) => periodMs));

/** The share of the time from which pauses matter for a p99. */
const leastPausedShare = 0.005;

/** A timer causes a pause if a request just after it takes longer than others do. */
function pauseOf(testbed: Testbed, { repeating }: RunningTimers): Testbed['pause'] {
  const probes = repeating.flatMap(({ periodMs, atMs }) => {
    if (atMs === undefined) return [];
    const [afterMs = 0, betweenMs] = [0.001, periodMs / 2].map((ms) =>
      latencyAt(testbed, atMs + ms),
    );
    return { periodMs, afterMs, leastMs: Math.min(afterMs || Infinity, betweenMs ?? Infinity) };
  });
  const usualMs = Math.min(...probes.map(({ leastMs }) => leastMs));
  const pauses = probes.filter(
    ({ periodMs, afterMs }) =>
      afterMs > Math.max(clearLead * usualMs, usualMs + leastPausedShare * periodMs),
  );
  if (pauses.length === 0) return undefined;
  const ms = Math.max(...pauses.map(({ afterMs }) => afterMs)) - usualMs;
  return { ms, periodMs: longestPeriodMs(pauses) };
}

export function withTimers(testbed: Testbed): Testbed {
  const idle = runningTimers(testbed);
  // The only request of a run can start a periodic timer, or stop it.
  const busy = testbed.isOnce ? runningTimers(testbed, [readyMsOf(testbed)]) : idle;
  const periodMs = longestPeriodMs([...idle.repeating, ...busy.repeating]);
  return { ...testbed, periodMs, pause: pauseOf(testbed, idle) };
}
