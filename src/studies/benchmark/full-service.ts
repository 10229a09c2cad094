/** Whether all requests succeed well after some crashes. That some do says little if their keys choose the servers. */
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { Sites } from '../protocols/placement.ts';
import { isSuccess, loneRequests } from './lone-requests.ts';
import { gapMsOf, lapOf, patienceMsOf, readyMsOf, type Testbed } from './testbed.ts';

/** The requests that must succeed in a row. They find a loss of one key in 50 with a probability of 98 %. */
export const lateRequests = 200;

/** The requests in which clients may learn to avoid a server, as circuit breakers do. */
const learning = { lapsPerCrash: 150, requests: 3000 };

const inLaps = (testbed: Testbed, requests: number): number =>
  lapOf(testbed) * Math.ceil(requests / lapOf(testbed));

const lateCountOf = (testbed: Testbed): number =>
  inLaps(testbed, Math.max(lateRequests, lapOf(testbed) * (1 + (testbed.ownKeys?.rounds ?? 0))));

const learningCountOf = (testbed: Testbed, crashes: number): number =>
  inLaps(testbed, Math.min(learning.requests, crashes * learning.lapsPerCrash * lapOf(testbed)));

/** A bounded model, a rate limit or a random abort hides what a crash costs. */
export function failsWithoutCrash(testbed: Testbed, crashes: number): boolean {
  const count = learningCountOf(testbed, crashes) + lateCountOf(testbed);
  return loneRequests(testbed, count).filter(isSuccess).length < count;
}

/**
 * The `sites` crash one after another. Some systems recover only while requests go on, and in others a request that
 * meets a crash blocks its client. So either way counts.
 */
export function servesAll(given: Testbed, sites: Sites): boolean {
  const down: readonly NodeId[] = sites.flat();
  const callers = given.callers.filter((caller) => !down.includes(nodeOfAddress(caller)));
  if (callers.length === 0) return false;
  const testbed = { ...given, callers };
  const [readyMs, gapMs, late] = [readyMsOf(testbed), gapMsOf(testbed), lateCountOf(testbed)];
  const serves = (early: number, stepMs: number, isBusy: boolean): boolean => {
    const crashes = sites.flatMap((nodes, at) =>
      nodes.map((node): Fault => ({ fault: 'crash', node, atMs: at * stepMs })),
    );
    const spanMs = sites.length * stepMs;
    const [fromMs, earlyGapMs] = isBusy ? [0, Math.max(gapMs, spanMs / early)] : [spanMs, gapMs];
    const arrivalsMs = Array.from(
      { length: early + late },
      (_, at) =>
        readyMs +
        fromMs +
        earlyGapMs * Math.min(at + 1, early) +
        gapMs * Math.max(0, at + 1 - early),
    );
    return (
      loneRequests(testbed, early + late, crashes, arrivalsMs).filter(
        (request) => request.progress >= early / (early + late) && isSuccess(request),
      ).length === late
    );
  };
  const patienceMs = patienceMsOf(testbed);
  return (
    serves(lapOf(testbed), patienceMs, false) ||
    serves(learningCountOf(testbed, sites.length), 3 * patienceMs, true)
  );
}
