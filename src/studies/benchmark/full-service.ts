/** Whether all requests succeed well after some crashes. That some do says little if their keys choose the servers. */
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { Operation } from '../../model/situation/loops.ts';
import { declaredOperations } from '../../model/situation/workload.ts';
import type { Sites } from '../protocols/placement.ts';
import { repeating } from './callers.ts';
import type { Requests } from './deploy.ts';
import { isSuccess, loneRequests } from './lone-requests.ts';
import { gapMsOf, lapOf, patienceMsOf, readyMsOf, type Testbed } from './testbed.ts';

/** The requests that must succeed in a row. They find a loss of one key in 50 with a probability of 98 %. */
export const lateRequests = 200;

/** The requests in which clients may learn to avoid a server, as circuit breakers do. */
const learning = { lapsPerCrash: 150, requests: 3000 };

const inLaps = (testbed: Testbed, requests: number): number =>
  lapOf(testbed) * Math.ceil(requests / lapOf(testbed));

function lateCountOf(testbed: Testbed): number {
  const laps = (testbed.callerPeriod ?? 1) * (1 + (testbed.ownKeys?.rounds ?? 0));
  return inLaps(testbed, Math.max(lateRequests, laps * lapOf(testbed)));
}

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

/**
 * Reads can need more servers than writes. So in a second testbed, each caller goes through its declared operations.
 * Those that fail or block there even without a crash are omitted.
 */
export function withOtherOperations(alone: Testbed, others: readonly Requests[]) {
  const main = alone.cycle ?? [alone.operation(alone.callers[0] ?? '', 0, 0).type];
  const together = (names: readonly string[]): Testbed => {
    const isTaken = ({ type }: Operation): boolean => [...main, ...names].includes(type);
    const lists = [...declaredOperations(alone.instance)]
      .map(([caller, own]) => [caller, own.filter(isTaken).length] as const)
      .filter(([, length]) => length > 0);
    const callers = lists.map(([caller]) => caller);
    const callerPeriod = Math.max(...lists.map(([, length]) => length));
    return repeating({ ...alone, callers, callerPeriod }, isTaken);
  };
  const [kept, omitted]: [string[], string[]] = [[], []];
  for (const { name } of others)
    (alone.cycle || failsWithoutCrash(together([...kept, name]), 0) ? omitted : kept).push(name);
  return { testbeds: kept.length > 0 ? [alone, together(kept)] : [alone], omitted };
}
