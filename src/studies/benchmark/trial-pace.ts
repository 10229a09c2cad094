/** How closely the requests of a fault trial follow each other. */
import { type Moment, type SingleFault, type Trial, trialAt } from './fault-trial.ts';
import { clearLead } from './steady-state.ts';
import { gapMsOf, patienceMsOf, roundAt, type Testbed } from './testbed.ts';

/** The most rounds that a trial plans within the wait for a response. */
const maxRounds = 5000;

/**
 * Service can be back before anybody asks again, and a client can count its failures. So if a later request ends the outage,
 * the requests come closer together until their gaps are a negligible part of it, or until they can come no closer.
 */
export function runTrial(testbed: Testbed, fault: SingleFault, moment: Moment, extraMs = 0): Trial {
  const { spacingMs, cycle, queues, detectionMs } = testbed;
  const apartMs = (roundAt(testbed, testbed.callers[0] ?? '', 0).at(-1) ?? 0) + gapMsOf(testbed);
  const isConcurrent = spacingMs !== undefined;
  // Each closer request of a concurrent caller is one more that is open during the outage.
  const leastMs =
    isConcurrent && !cycle
      ? Math.min(apartMs, Math.max(moment.latencyMs, testbed.deployment.timeoutMs / 40))
      : cycle && !queues
        ? apartMs
        : patienceMsOf(testbed) / maxRounds;
  let gapMs = Math.max(apartMs, detectionMs / 5);
  let trial = trialAt(testbed, fault, moment, gapMs, extraMs);
  // Only another pace shows more than that the request which the fault has hit, and the next one, can both be lost.
  let unaskedMs = Math.min(trial.unaskedMs, 2 * gapMs);
  let doubtMs = trial.unaskedMs;
  if (isConcurrent && doubtMs > 0 && leastMs >= 0.8 * gapMs) {
    const wider = trialAt(testbed, fault, moment, 2 * gapMs, extraMs);
    unaskedMs = Math.max(gapMs, wider.waitMs - trial.waitMs);
  }
  while (doubtMs > trial.waitMs / 20 && leastMs < 0.8 * gapMs) {
    const closerMs = isConcurrent ? leastMs : Math.max(leastMs, gapMs / 4);
    const closer = trialAt(testbed, fault, moment, closerMs, extraMs);
    // A longer wait comes from the load, as at a rate limiter.
    if (closer.waitMs > clearLead * trial.waitMs) break;
    const extrapolatedMs = ((trial.waitMs - closer.waitMs) * closerMs) / (gapMs - closerMs);
    doubtMs = unaskedMs = Math.min(closer.unaskedMs, Math.max(closerMs, extrapolatedMs));
    [trial, gapMs] = [closer, closerMs];
  }
  return { ...trial, unaskedMs: unaskedMs > trial.waitMs / 20 ? unaskedMs : 0 };
}
