/** When the only request of a run comes: at the start, or late and at another time in each run. */
import { delayOf } from '../protocols/sample-requests.ts';
import { countWork } from './count-work.ts';
import { longestPeriodMs, runningTimers } from './running-timers.ts';
import { clearLead } from './steady-state.ts';
import { lateHorizonMsOf, lateWindow, responsesTo, type Testbed } from './testbed.ts';

/** Shares of the window. They are dense at its beginning, since a system can stop taking requests soon after. */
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

/** Whether late requests succeed with another latency than one at the start, as when that waits for an election. */
export function isStartSpecial(testbed: Testbed): boolean {
  const [firstMs, lateMs] = [latencyAt(testbed, 0), lateLatenciesMs(testbed)];
  if (lateMs.length === 0) return false;
  const [low, high] = [Math.min(...lateMs), Math.max(...lateMs)];
  // The start can meet a phase that the probes have missed.
  const slackMs = clearLead * high - low;
  return firstMs === undefined || firstMs < low - slackMs || firstMs > high + slackMs;
}

/**
 * A late request would use up a deadline, which is any timer that begins with the run and stops. One at the start meets
 * one phase of a periodic timer. With neither kind of timer, or if the start is special, `once` selects the start.
 */
export function takesLateRequest(testbed: Testbed): boolean {
  const isDeclared = testbed.system.benchmark?.once === true;
  const isSpecial = isStartSpecial(testbed);
  if (isSpecial && isDeclared) return false;
  if (isSpecial && latencyAt(testbed, 0) === undefined) return true;
  // Heartbeats would use up the count of a crash point before a late request.
  if (testbed.countsEvents) return false;
  if (latencyAt(testbed, lateHorizonMsOf(testbed)) === undefined) return false;
  const timers = runningTimers(testbed);
  const periodMs = longestPeriodMs(testbed, timers);
  const endsMs = timers
    .flatMap(({ firingsMs, goesOn }) => (goesOn ? [] : firingsMs.slice(-1)))
    .filter((ms) => ms <= lateHorizonMsOf(testbed));
  // The timers of an election are no deadlines, and one that ends within the first period only staggers the nodes.
  const startedMs = Math.min(
    isSpecial ? Infinity : periodMs,
    lateWindow.from * testbed.detectionMs,
  );
  return endsMs.every((ms) => ms <= startedMs) && (periodMs > 0 || !isDeclared);
}

/** A count of ticks can make a period longer than any timer, so the spread covers several of the longest latencies too. */
export function withRequestTime(testbed: Testbed): Testbed {
  const { startUpMs, detectionMs } = testbed;
  if (startUpMs === 0 || !takesLateRequest(testbed)) return { ...testbed, startUpMs: 0 };
  const spreadMs = Math.max(
    lateWindow.length * Math.max(detectionMs, ...lateLatenciesMs(testbed)),
    2 * longestPeriodMs(testbed, runningTimers(testbed)),
  );
  // A narrower spread would favour some phases.
  return latencyAt(testbed, startUpMs + spreadMs) === undefined
    ? testbed
    : { ...testbed, spreadMs };
}

/** Less than a millisecond, which is the shortest period of most models. */
const shiftMs = 0.6;

/** A timer that the request starts takes as long if the request comes a little later. One that already runs does not. */
export const dependsOnTime = (waitMsAfter: (laterMs: number) => number): boolean =>
  Math.abs(waitMsAfter(shiftMs) - waitMsAfter(0)) > shiftMs / 2;

/** Enough to meet most pauses that matter for the p99. */
const phaseProbes = 200;

/** A request can wait for a timer, or for the disk or the node that a periodic timer keeps busy. */
export function meetsOnePhase(testbed: Testbed): boolean {
  const { isOnce, spreadMs, startUpMs, seeds, periodMs = 0 } = testbed;
  if (!isOnce || spreadMs) return false;
  const timerWaitMsAfter = (laterMs: number): number =>
    countWork({ ...testbed, startUpMs: startUpMs + laterMs }, 1, seeds[0] ?? 1).timerWaitMs;
  if (dependsOnTime(timerWaitMsAfter)) return true;
  const latenciesMs = Array.from(
    { length: periodMs > 0 ? phaseProbes : 0 },
    (_, at) => latencyAt(testbed, startUpMs + periodMs + delayOf(at, 2 * periodMs)) ?? [],
  ).flat();
  return Math.max(...latenciesMs) > clearLead * Math.min(...latenciesMs);
}
