/** The timers that fire in a run without faults, and the pauses that they cause. */
import { watch } from '../protocols/watch.ts';
import { clearLead } from './steady-state.ts';
import {
  gapMsOf,
  lateHorizonMsOf,
  latencyAt,
  optionsOf,
  patienceMsOf,
  readyMsOf,
  type Testbed,
  withoutJitter,
} from './testbed.ts';

interface RunningTimer {
  readonly firingsMs: readonly number[];
  /** The time between its last two firings, or 0. */
  readonly gapMs: number;
  /** The time from its last start to its firing. */
  readonly lengthMs: number;
  readonly goesOn: boolean;
}

export function runningTimers(
  testbed: Testbed,
  arrivalsMs: readonly number[] = [],
): readonly RunningTimer[] {
  const horizonMs = lateHorizonMsOf(testbed) + patienceMsOf(testbed);
  const options = optionsOf(withoutJitter(testbed), testbed.seeds[0] ?? 1, arrivalsMs);
  const timers = new Map<string, { armedMs: number; lengthMs: number; firingsMs: number[] }>();
  watch(testbed, { ...options, horizonMs }, (effect, atMs) => {
    if (effect.type === 'arm') {
      const key = `${effect.process} ${effect.timer.event.type}`;
      timers.set(key, { lengthMs: 0, firingsMs: [], ...timers.get(key), armedMs: atMs });
    }
    const timer = effect.type === 'step' && timers.get(`${effect.process} ${effect.event.type}`);
    if (!timer) return;
    timer.firingsMs.push(atMs);
    timer.lengthMs = atMs - timer.armedMs;
  });
  return [...timers.values()].flatMap(({ firingsMs, lengthMs }) => {
    const lastMs = firingsMs.at(-1);
    if (lastMs === undefined) return [];
    const gapsMs = firingsMs.slice(1).map((atMs, at) => atMs - (firingsMs[at] as number));
    // The length of a periodic timer can be random.
    const goesOn = gapsMs.some((gapMs) => lastMs + 2 * gapMs > horizonMs);
    return { firingsMs, gapMs: gapsMs.at(-1) ?? 0, lengthMs, goesOn };
  });
}

/** A period beyond the wait for a response does not count. */
export const longestPeriodMs = (testbed: Testbed, timers: readonly RunningTimer[]): number =>
  Math.max(0, ...timers.map(({ gapMs }) => gapMs).filter((ms) => ms <= patienceMsOf(testbed)));

/** The share of the time from which pauses matter for a p99. */
const leastPausedShare = 0.005;

/** A timer causes a pause if a request just after it fails or takes longer, and one half a period later does not. */
function pauseOf(
  testbed: Testbed,
  timers: readonly RunningTimer[],
  earlierMs: readonly number[],
): Testbed['pause'] {
  const fromMs = readyMsOf(testbed) + earlierMs.length * gapMsOf(testbed);
  const pauses = timers.flatMap(({ firingsMs, gapMs, lengthMs, goesOn }) => {
    const atMs = firingsMs.find((ms) => ms > fromMs);
    // Under a stream of requests, a timer that a request starts is periodic too.
    const periodMs = goesOn || testbed.isOnce ? gapMs : lengthMs;
    if (atMs === undefined || periodMs === 0 || periodMs > patienceMsOf(testbed)) return [];
    const [afterMs, usualMs] = [0.001, periodMs / 2].map((ms) =>
      latencyAt(testbed, atMs + ms, earlierMs),
    );
    if (usualMs === undefined) return [];
    if (afterMs === undefined) return { ms: 0, periodMs };
    const leastMs = Math.max(clearLead * usualMs, usualMs + leastPausedShare * periodMs);
    return afterMs > leastMs ? { ms: afterMs - usualMs, periodMs } : [];
  });
  if (pauses.length === 0) return undefined;
  const longest = (name: 'ms' | 'periodMs') => Math.max(...pauses.map((pause) => pause[name]));
  return { ms: longest('ms'), periodMs: longest('periodMs') };
}

/** A request can start or stop a periodic timer, and a checkpoint can be skipped unless a request has written something. */
export function withTimers(testbed: Testbed): Testbed {
  const firstMs = [readyMsOf(testbed)];
  const [idle, busy] = [runningTimers(testbed), runningTimers(testbed, firstMs)];
  return {
    ...testbed,
    periodMs: longestPeriodMs(testbed, testbed.isOnce ? [...idle, ...busy] : idle),
    pause: testbed.isOnce ? pauseOf(testbed, idle, []) : pauseOf(testbed, busy, firstMs),
  };
}
