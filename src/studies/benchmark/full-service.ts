/** Whether all requests succeed well after some crashes. That some do says little if their keys choose the servers. */
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Fault } from '../../model/situation/faults.ts';
import type { Sites } from '../protocols/placement.ts';
import { callersOf, repeating } from './callers.ts';
import type { Requests } from './deploy.ts';
import { isSuccess, loneRequests } from './lone-requests.ts';
import { gapMsOf, lapOf, patienceMsOf, readyMsOf, type Testbed } from './testbed.ts';

/** The requests that must succeed in a row. They find a loss of one key in 50 with a probability of 98 %. */
export const lateRequests = 200;

/** The rounds in which clients may learn to avoid a server, as circuit breakers do. */
const learning = { lapsPerCrash: 150, rounds: 3000 };

const inLaps = (testbed: Testbed, requests: number): number =>
  lapOf(testbed) * Math.ceil(requests / lapOf(testbed));

const lateCountOf = (testbed: Testbed): number =>
  inLaps(testbed, Math.max(lateRequests, lapOf(testbed) * (1 + (testbed.ownKeys?.rounds ?? 0))));

const learningCountOf = (testbed: Testbed, crashes: number): number =>
  lapOf(testbed) *
  Math.min(Math.ceil(learning.rounds / testbed.callers.length), crashes * learning.lapsPerCrash);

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
  const learningCount = learningCountOf(testbed, sites.length);
  // A client notices no crash of a spare until it turns there, so it can need all its rounds after the last crash.
  return (
    serves(lapOf(testbed), patienceMs, false) ||
    serves(learningCount, 3 * patienceMs, true) ||
    (sites.length > 1 && serves(learningCount, patienceMs, false))
  );
}

/** Each caller makes those of its declared operations in turn that are in the `cycle`. */
function inTurn(alone: Testbed, cycle: readonly string[]): Testbed {
  const callers = [...new Set(cycle.flatMap((type) => callersOf(alone.instance, type)))];
  return repeating({ ...alone, callers, cycle }, ({ type }) => cycle.includes(type));
}

/** The writes of `benchmark.operation` replace the declared ones, which can be duplicates. */
const withOwnOperation = (testbed: Testbed, alone: Testbed, measured: string): Testbed => ({
  ...testbed,
  operation(...request) {
    const declared = testbed.operation(...request);
    return declared.type === measured ? alone.operation(...request) : declared;
  },
});

/**
 * Reads can need more servers than writes. So each operation is tried alone, or else after the measured one, and all are
 * tried in turn. Each list has the testbeds for one of these that work without a crash, the preferred one first.
 */
export function withOtherOperations(alone: Testbed, others: readonly Requests[]): Testbed[][] {
  const names = others.map(({ name }) => name);
  if (names.length === 0 || alone.cycle) return [];
  const { type } = alone.operation(alone.callers[0] ?? '', 0, 0);
  const working = (...cycle: readonly string[]): Testbed[] => {
    const declared = inTurn(alone, cycle);
    const isReplaced = !alone.repeated && cycle.includes(type);
    return [...(isReplaced ? [withOwnOperation(declared, alone, type)] : []), declared].filter(
      (one) => !failsWithoutCrash(one, 0),
    );
  };
  return [
    ...names.map((name) => [...working(name), ...(names.length > 1 ? working(type, name) : [])]),
    working(type, ...names),
  ];
}
