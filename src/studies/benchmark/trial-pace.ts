/** How closely the requests of a fault trial follow each other. */
import { type Moment, type SingleFault, type Trial, trialAt } from './fault-trial.ts';
import { clearLead } from './steady-state.ts';
import { gapMsOf, patienceMsOf, roundAt, type Testbed } from './testbed.ts';

/** The most rounds that a trial plans within the wait for a response. */
const maxRounds = 5000;

/**
 * Service can be back before anybody asks again, and a client can count its failures. So if the gaps between the requests may
 * matter, the trial with the least gap counts, and the line through two paces says what no gap at all would save.
 */
export function runTrial(testbed: Testbed, fault: SingleFault, moment: Moment, extraMs = 0): Trial {
  const apartMs = (roundAt(testbed, testbed.callers[0] ?? '', 0).at(-1) ?? 0) + gapMsOf(testbed);
  const usualMs = Math.max(apartMs, testbed.detectionMs / 5);
  const usual = trialAt(testbed, fault, moment, usualMs, extraMs);
  const withGap = (gapMs: number): Trial =>
    gapMs === usualMs ? usual : trialAt(testbed, fault, moment, gapMs, extraMs);
  if (usual.unaskedMs <= Math.min(usual.waitMs, patienceMsOf(testbed)) / 20)
    return withUnasked(usual, 0);
  const closeMs = Math.min(apartMs, leastGapMsOf(testbed, moment));
  const close = withGap(closeMs);
  if (close.waitMs > clearLead * usual.waitMs) {
    // A rate limiter, or a model that takes only so many requests, stops so close a load without any fault too.
    const control = trialAt(testbed, { kind: 'crashed', nodes: [] }, moment, closeMs, extraMs);
    if (control.stalls.length > 0) return withUnasked(usual, 2 * usualMs);
    return { ...withUnasked(close, closeMs), sparse: { waitMs: usual.waitMs, gapMs: usualMs } };
  }
  if (close.waitMs === Infinity) return withUnasked(usual, 0);
  const wideMs = usual.waitMs < Infinity ? Math.max(usualMs, 2 * closeMs) : 2 * closeMs;
  const gaps = (withGap(wideMs).waitMs - close.waitMs) / (wideMs - closeMs);
  return withUnasked(close, closeMs * Math.max(1, gaps));
}

function withUnasked(trial: Trial, mostMs: number): Trial {
  const unaskedMs = Math.min(trial.unaskedMs, trial.waitMs, mostMs);
  return { ...trial, unaskedMs: unaskedMs > trial.waitMs / 20 ? unaskedMs : 0 };
}

/** Requests that wait for their caller cost nothing. Those of a concurrent caller are all open during the outage, and a cycle must not overlap. */
function leastGapMsOf(testbed: Testbed, { latencyMs }: Moment): number {
  const { spacingMs, cycle, queues, deployment } = testbed;
  if (cycle ? queues : spacingMs === undefined) return patienceMsOf(testbed) / maxRounds;
  return cycle ? Infinity : Math.max(latencyMs, deployment.timeoutMs / 40);
}
