/** How closely the requests of a fault trial follow each other. */

import { memoize } from '../../model/data/memoize.ts';
import { nodeOfAddress } from '../../model/machine/effects.ts';
import {
  type Moment,
  momentOf,
  type SingleFault,
  survivorsOf,
  type Trial,
  trialAt,
} from './fault-trial.ts';
import { ascending } from './steady-state.ts';
import {
  areCallersServers,
  gapMsOf,
  patienceMsOf,
  readyMsOf,
  responsesTo,
  roundAt,
  type Testbed,
} from './testbed.ts';

/** The most rounds that a trial plans within the wait for a response. */
const maxRounds = 5000;

/** If the fault hits the server that takes the requests, each other server takes them in turn, and the longest wait counts. */
export function runTrial(testbed: Testbed, fault: SingleFault, moment: Moment, extraMs = 0): Trial {
  // A crash point belongs to the run in which it was found.
  const isHit = !moment.crash && fault.nodes.includes(nodeOfAddress(testbed.callers[0] ?? ''));
  const survivors = isHit ? survivorsOf(testbed, fault).filter(areCallersServers) : [];
  const trialOf = (asker: Testbed): Trial => pacedTrial(asker, fault, moment, extraMs);
  // A backup that refuses requests without the fault serves only if it takes over, and one such backup is enough.
  const serving = survivors.filter((one) => isServing(one, moment));
  const trials =
    serving.length > 0
      ? untilEndless(serving, trialOf)
      : survivors
          .map(trialOf)
          .sort((a, b) => ascending(a.waitMs, b.waitMs))
          .slice(0, 1);
  // The others may have to finish the single request of a server that has failed.
  if (testbed.isOnce || trials.length === 0) trials.push(trialOf(testbed));
  const worst = trials.reduce((a, b) => (b.waitMs > a.waitMs ? b : a));
  return { ...worst, hasAbort: trials.some(({ hasAbort }) => hasAbort) };
}

/** No wait is longer than one without an end, and such trials cost the most. */
function untilEndless(askers: readonly Testbed[], trialOf: (asker: Testbed) => Trial): Trial[] {
  const trials: Trial[] = [];
  for (const asker of askers) if (trials.at(-1)?.waitMs !== Infinity) trials.push(trialOf(asker));
  return trials;
}

const isServing = (testbed: Testbed, { seed }: Moment): boolean =>
  responsesTo(testbed, seed, roundAt(testbed, testbed.callers[0] ?? '', readyMsOf(testbed)))?.some(
    ({ isAborted }) => !isAborted,
  ) === true;

/**
 * Service can be back before anybody asks again, and a client can count its failures. So if the gaps between the requests may
 * matter, the trial with the least gap counts, and the line through two paces says what no gap at all would save.
 */
function pacedTrial(testbed: Testbed, fault: SingleFault, moment: Moment, extraMs: number): Trial {
  const usualMs = usualGapMsOf(testbed);
  const usual = trialAt(testbed, fault, moment, usualMs, extraMs);
  if (usual.unaskedMs <= Math.min(usual.waitMs, patienceMsOf(testbed)) / 20)
    return { ...usual, unaskedMs: 0 };
  const withGap = (gapMs: number): Trial =>
    gapMs === usualMs ? usual : trialAt(testbed, fault, moment, gapMs, extraMs);
  const closeMs = leastGapMsOf(testbed);
  const close = withGap(closeMs);
  const sparse = 1.5 * usual.waitMs < close.waitMs && { sparseMs: usual.waitMs };
  if (close.waitMs === Infinity) return { ...close, ...sparse, unaskedMs: 0 };
  const wideMs = usual.waitMs < Infinity ? Math.max(usualMs, 2 * closeMs) : 2 * closeMs;
  const gaps = (withGap(wideMs).waitMs - close.waitMs) / (wideMs - closeMs);
  const unaskedMs = Math.min(close.unaskedMs, close.waitMs, closeMs * Math.max(1, gaps));
  return { ...close, ...sparse, unaskedMs: unaskedMs > close.waitMs / 20 ? unaskedMs : 0 };
}

/** A few requests per timeout can miss a shard for as long as it is down. */
export const runCloseTrial = (testbed: Testbed, fault: SingleFault, moment: Moment): Trial =>
  trialAt(testbed, fault, moment, leastGapMsOf(testbed), 0);

/** The gap that keeps two rounds from overlapping. */
const apartMsOf = (testbed: Testbed): number =>
  (roundAt(testbed, testbed.callers[0] ?? '', 0).at(-1) ?? 0) + gapMsOf(testbed);

const usualGapMsOf = (testbed: Testbed): number =>
  Math.max(apartMsOf(testbed), testbed.detectionMs / 5);

/** The least gap at which a long run without any fault is served as usual, which a rate limiter or a bounded model can prevent. */
const leastGapMsOf = memoize(({ judge: _, fired: __, ...testbed }: Testbed): number => {
  const { spacingMs, cycle, queues, deployment, seeds } = testbed;
  const [usualMs, graceMs] = [usualGapMsOf(testbed), patienceMsOf(testbed)];
  const moment = momentOf(testbed, seeds[0] ?? 1, 0, 0);
  if (moment === undefined) return usualMs;
  const waitMsAt = (gapMs: number): number =>
    trialAt({ ...testbed, graceMs }, { kind: 'crashed', nodes: [] }, moment, gapMs, 0).waitMs;
  const mostMs = 2 * Math.max(waitMsAt(usualMs), gapMsOf(testbed));
  // Requests that wait for their caller cost nothing, but those of a concurrent one are all open during the outage.
  const canWait = cycle ? queues : spacingMs === undefined;
  const openMs = cycle
    ? Infinity
    : Math.max(spacingMs ?? 0, moment.latencyMs, deployment.timeoutMs / 40);
  let gapMs = Math.min(apartMsOf(testbed), canWait ? graceMs / maxRounds : openMs);
  while (gapMs < usualMs && !(waitMsAt(gapMs) < mostMs)) gapMs *= 2;
  return Math.min(gapMs, usualMs);
});
