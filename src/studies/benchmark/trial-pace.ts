/** How closely the requests of a fault trial follow each other. */
import { type Moment, type SingleFault, type Trial, trialAt } from './fault-trial.ts';
import { clearLead } from './steady-state.ts';
import { gapMsOf, patienceMsOf, roundAt, type Testbed } from './testbed.ts';

/** The most rounds that a trial plans within the wait for a response. */
const maxRounds = 5000;

/**
 * Service can be back before anybody asks again, and a client can count its failures. So if the gaps between the requests may
 * matter, the trial is repeated with the least gap, and the line through two paces says what no gap at all would save.
 */
export function runTrial(testbed: Testbed, fault: SingleFault, moment: Moment, extraMs = 0): Trial {
  const apartMs = (roundAt(testbed, testbed.callers[0] ?? '', 0).at(-1) ?? 0) + gapMsOf(testbed);
  const usualMs = Math.max(apartMs, testbed.detectionMs / 5);
  const usual = trialAt(testbed, fault, moment, usualMs, extraMs);
  if (isNegligible(usual.unaskedMs, usual)) return { ...usual, unaskedMs: 0 };
  const withGap = (gapMs: number): Trial =>
    gapMs === usualMs ? usual : trialAt(testbed, fault, moment, gapMs, extraMs);
  const closeMs = Math.min(apartMs, leastGapMsOf(testbed, moment));
  const wideMs = Math.max(usualMs, 2 * closeMs);
  const [close, wide] = [withGap(closeMs), withGap(wideMs)];
  // A longer wait comes from the load, as at a rate limiter.
  const [trial, savedMs] =
    close.waitMs > clearLead * usual.waitMs
      ? [usual, 2 * usualMs]
      : [close, closeMs * Math.max(1, (wide.waitMs - close.waitMs) / (wideMs - closeMs))];
  const unaskedMs = Math.min(trial.unaskedMs, savedMs);
  return { ...trial, unaskedMs: isNegligible(unaskedMs, trial) ? 0 : unaskedMs };
}

const isNegligible = (ms: number, { waitMs }: Trial): boolean => ms <= waitMs / 20;

/** Requests that wait for their caller cost nothing. Those of a concurrent caller are all open during the outage, and a cycle must not overlap. */
function leastGapMsOf(testbed: Testbed, { latencyMs }: Moment): number {
  const { spacingMs, cycle, queues, deployment } = testbed;
  if (cycle ? queues : spacingMs === undefined) return patienceMsOf(testbed) / maxRounds;
  return cycle ? Infinity : Math.max(latencyMs, deployment.timeoutMs / 40);
}
