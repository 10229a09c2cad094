/** When the only request of a run comes. Trial runs show how its latency depends on that time. */
import { countWork } from './count-work.ts';
import { watchJudged } from './judge.ts';
import { clearLead } from './steady-state.ts';
import { optionsOf, responsesTo, type Testbed } from './testbed.ts';

/** In units of `detectionMs`: the time that a system gets to start, and the spread of the requests after it. */
export const lateWindow = { from: 3, length: 4 };

/** Shares of the window. They are dense at its beginning, which is all that a short session may include. */
const probes = Array.from({ length: 17 }, (_, at) => (at / 16) ** 3);

/** The latency on a network without jitter, if the request succeeds. */
function latencyAt(testbed: Testbed, atMs: number): number | undefined {
  const deployment = { ...testbed.deployment, regions: [], p99Ms: testbed.deployment.p50Ms };
  const [response] = responsesTo({ ...testbed, deployment }, testbed.seeds[0] ?? 1, [atMs]) ?? [];
  return response?.isAborted === false ? response.endMs - atMs : undefined;
}

const lateLatenciesMs = (testbed: Testbed): readonly number[] =>
  probes.flatMap(
    (share) =>
      latencyAt(testbed, (lateWindow.from + share * lateWindow.length) * testbed.detectionMs) ?? [],
  );

/** The start can meet a phase that the probes have missed, so their range is extended by its width. */
export function lateRequestsOf(testbed: Testbed): 'like the first' | 'different' | 'refused' {
  const [firstMs, lateMs] = [latencyAt(testbed, 0), lateLatenciesMs(testbed)];
  if (lateMs.length === 0) return firstMs === undefined ? 'like the first' : 'refused';
  const [low, high] = [Math.min(...lateMs), Math.max(...lateMs)];
  const slackMs = clearLead * high - low;
  const isAlike = firstMs !== undefined && low - slackMs <= firstMs && firstMs <= high + slackMs;
  return isAlike ? 'like the first' : 'different';
}

/** Whether timers fire both before and in the window of late requests, in a run without any. */
export function hasPeriodicTimer(testbed: Testbed): boolean {
  const fromMs = lateWindow.from * testbed.detectionMs;
  const horizonMs = fromMs + lateWindow.length * testbed.detectionMs;
  const fired = new Set<string>();
  let hasFiredBefore = false;
  watchJudged(
    { ...testbed, fired },
    { ...optionsOf(testbed, testbed.seeds[0] ?? 1, []), horizonMs },
    () => {},
    (atMs) => {
      if (atMs > fromMs) return !hasFiredBefore || fired.size > 0;
      hasFiredBefore ||= fired.size > 0;
      fired.clear();
      return false;
    },
  );
  return hasFiredBefore && fired.size > 0;
}

/**
 * A count of ticks can make a period longer than any timer, so the spread also covers several of the longest latencies.
 * A narrow spread would favour some phases, so a system whose session ends within it gets none.
 */
export function withSpread(testbed: Testbed): Testbed {
  const { startUpMs, detectionMs, seeds } = testbed;
  if (startUpMs === 0) return testbed;
  const succeedsAfter = (ms: number): boolean =>
    responsesTo(testbed, seeds[0] ?? 1, [startUpMs + ms])?.[0]?.isAborted === false;
  const wideMs = lateWindow.length * Math.max(detectionMs, ...lateLatenciesMs(testbed));
  return { ...testbed, spreadMs: [wideMs, 0].find(succeedsAfter) ?? wideMs };
}

/** Less than a millisecond, which is the shortest period of most models. */
const shiftMs = 0.6;

/** A timer that the request starts takes as long if the request comes a little later. One that already runs does not. */
export function meetsOnePhase(testbed: Testbed): boolean {
  if (!testbed.isOnce || testbed.spreadMs) return false;
  const waitMsAt = (startUpMs: number): number =>
    countWork({ ...testbed, startUpMs }, 1, testbed.seeds[0] ?? 1).timerWaitMs;
  const changeMs = waitMsAt(testbed.startUpMs + shiftMs) - waitMsAt(testbed.startUpMs);
  return Math.abs(changeMs) > shiftMs / 2;
}
