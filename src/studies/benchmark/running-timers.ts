/** The timers that fire in a run without faults. */
import type { Seed } from '../../simulator/kernel/random.ts';
import { delayOf } from '../protocols/sample-requests.ts';
import { watch } from '../protocols/watch.ts';
import { lateHorizonMsOf, optionsOf, patienceMsOf, readyMsOf, type Testbed } from './testbed.ts';

interface RunningTimer {
  /** Its process and its event. */
  readonly key: string;
  readonly firingsMs: readonly number[];
  /** The time between its last two firings, or 0. */
  readonly gapMs: number;
  /** The time from its last start to its firing. */
  readonly lengthMs: number;
  /** Whether it still fires at the end of the run. */
  readonly goesOn: boolean;
}

export function runningTimers(
  testbed: Testbed,
  arrivalsMs: readonly number[] = [],
): readonly RunningTimer[] {
  const horizonMs = lateHorizonMsOf(testbed) + patienceMsOf(testbed);
  const options = optionsOf(testbed, testbed.seeds[0] ?? 1, arrivalsMs);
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
  return [...timers].flatMap(([key, { firingsMs, lengthMs }]) => {
    const lastMs = firingsMs.at(-1);
    if (lastMs === undefined) return [];
    const gapsMs = firingsMs.slice(1).map((atMs, at) => atMs - (firingsMs[at] as number));
    // The length of a periodic timer can be random.
    const goesOn = gapsMs.some((gapMs) => lastMs + 2 * gapMs > horizonMs);
    return { key, firingsMs, gapMs: gapsMs.at(-1) ?? 0, lengthMs, goesOn };
  });
}

/** A period beyond the wait for a response does not count. */
export const longestPeriodMs = (testbed: Testbed, timers: readonly RunningTimer[]): number =>
  Math.max(0, ...timers.map(({ gapMs }) => gapMs).filter((ms) => ms <= patienceMsOf(testbed)));

/** The only request of a run can stop a periodic timer, and any request can start a timer. */
export function withTimers(testbed: Testbed): Testbed {
  const readyMs = readyMsOf(testbed);
  // Without its warm-up, a service has only the timers whose phase does not depend on a request.
  const idle = runningTimers({ ...testbed, isOnce: true });
  const busy = runningTimers(testbed, [readyMs]);
  const periodMs = longestPeriodMs(testbed, testbed.isOnce ? [...idle, ...busy] : idle);
  const periodic = idle.filter(({ goesOn, gapMs }) => goesOn && gapMs <= periodMs);
  const othersMs = busy
    .filter(({ key }) => periodic.every((timer) => timer.key !== key))
    .filter(({ firingsMs }) => firingsMs.some((atMs) => atMs > testbed.startUpMs))
    .map(({ goesOn, gapMs, lengthMs }) => (goesOn ? gapMs : lengthMs));
  return { ...testbed, periodMs, otherTimerMs: Math.max(0, ...othersMs) };
}

/** How many periods one run must span, and how many all runs at random phases must span together. */
const enoughSpans = { alone: 3, together: 10 };

/** A run that is too short to meet all phases of a periodic timer begins its warm-up at a random one. */
export function atRandomPhase(testbed: Testbed, seed: Seed, runMs: number): Testbed {
  const { startUpMs, periodMs = 0 } = testbed;
  if (runMs >= enoughSpans.alone * periodMs) return testbed;
  return { ...testbed, startUpMs: startUpMs + delayOf(seed, 2 * periodMs) };
}

/** How long each of these runs must be to miss no timer. */
export const spanningRunMs = ({ periodMs = 0, otherTimerMs = 0 }: Testbed, runs: number): number =>
  Math.max((enoughSpans.together * periodMs) / runs, enoughSpans.alone * otherTimerMs);

/** The slowest timer whose work, such as a checkpoint, runs of this length may miss; or 0. */
export function missedTimerMs(testbed: Testbed, runs: number, runMs: number): number {
  const { isOnce, periodMs = 0, otherTimerMs = 0 } = testbed;
  // Single requests are spread over every period that is shorter than the wait for a response.
  if (isOnce) return otherTimerMs > patienceMsOf(testbed) ? otherTimerMs : 0;
  return Math.max(
    runs * runMs < enoughSpans.together * periodMs ? periodMs : 0,
    runMs < enoughSpans.alone * otherTimerMs ? otherTimerMs : 0,
  );
}
