/**
 * Looks for a workflow or job that waits forever, which `run` and `fuzz` report as stuck. This is the liveness property
 * that each of them ends. A worker never ends, so an idle one violates nothing.
 */
import { check } from '../../checker/check.ts';
import {
  type CheckedProperty,
  type CheckOptions,
  type CheckResult,
  withoutCheckpoint,
} from '../../checker/check-contract.ts';
import { sealRunFile } from '../../model/relation/run-checksum.ts';
import type { RunFile } from '../../model/relation/trace.ts';
import { eventually, infinitelyOften, leadsTo, worseVerdict } from '../../model/system/property.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { fairnessDescription } from '../../patterns/calls/semantics/fairness.ts';
import type { CallCheck, CallResult } from '../../patterns/calls/verdicts.ts';
import { replay } from '../../simulator/replay/replay.ts';
import type { Parts } from '../design.ts';
import type { HostView } from '../host.ts';
import { waitsForHandlers } from '../messages/view.ts';
import type { AnyDesignView } from '../view.ts';
import { decideWithRisingBounds, violatedWithFewFaults } from './rising-bounds.ts';

export const stuck = 'stuck';

/** Adds the verdict on waiting to a result of the call level, unless it holds. */
export function withStuckCalls(given: CallCheck, parts: Parts, result: CallResult): CallResult {
  const { model, faults, options, config } = given;
  if (!result.mayWaitForever || result.verdict === 'violated' || options.safetyOnly) return result;
  const isSettled = (view: unknown) => model.isSettled?.(view) !== false;
  // A handler can start after everything else has ended.
  const ends = model.services.some(({ isPool }) => isPool)
    ? leadsTo<unknown>(stuck, (view) => !isSettled(view), isSettled)
    : eventually<unknown>(stuck, isSettled);
  const goals = [ends, ...freePools(parts)];
  const ofOutcomes = { ...model, properties: goals };
  const check = { ...given, model: ofOutcomes, faults: { ...faults, timeouts: result.timeouts } };
  const { system } = config.instance;
  if (!result.complete) return withWaiting(system, result, violatedWithFewFaults(check, goals)[0]);
  const { properties, complete, assumptions = [] } = decideWithRisingBounds(check, goals);
  const found =
    properties.find(({ verdict }) => verdict === 'violated') ?? properties.find(mayWait);
  // The result is complete, but a lasso from a search that is not need not be the shortest.
  const foundWithin = { timeouts: result.timeouts, crashes: faults.crashes };
  const isPartial = !complete && found?.verdict === 'violated';
  return {
    ...withWaiting(system, result, found && isPartial ? { foundWithin, ...found } : found),
    fairness: fairnessDescription,
    assumptions: [...new Set([...(result.assumptions ?? []), ...assumptions])],
  };
}

/**
 * Workers can keep a handler busy forever, but it has a free unit between two requests. So one that stays full never ends
 * a request, and each deadlock of pools has such a handler.
 */
function freePools({ processes, hosts }: Parts) {
  if (waitsForHandlers(processes)) return [];
  return hosts.flatMap(({ name, handler }) => {
    if (handler === undefined) return [];
    const { concurrency = 1 } = handler.capacity;
    const isFree = (view: unknown) =>
      ((view as AnyDesignView)[name] as HostView).running < concurrency;
    return infinitelyOften(`${stuck} at ${name}`, isFree);
  });
}

/** The same for a result of the message level. A node that is down excuses waiting there, so no fault is allowed. */
export function withStuckMessages(system: AnySystem, options: CheckOptions, result: CheckResult) {
  const { settled } = system;
  const { safetyOnly, after, operations, workload } = options;
  if (result.verdict !== 'holds' || settled === undefined || safetyOnly) return result;
  if ((after ?? operations ?? workload) !== undefined) return result;
  const { properties: _, ...others } = withoutCheckpoint(options);
  const scope = { ...options.scope, crashes: 0, partitions: 0, loss: false };
  const { properties } = check(
    { ...system, properties: [leadsTo(stuck, (view) => !settled(view), settled)] },
    { ...others, scope, symmetry: false, randomWalks: false },
  );
  return withWaiting(system, result, properties[0]);
}

/** An execution that a bound cuts off, or whose timers are held back, has not been shown to wait. */
const mayWait = ({ verdict, reason }: CheckedProperty): boolean =>
  verdict !== 'holds' && reason !== 'bounds' && reason !== 'late timers';

function withWaiting<R extends Pick<CheckResult, 'verdict' | 'properties'>>(
  system: AnySystem,
  result: R,
  found: CheckedProperty | undefined,
): R {
  if (found === undefined || !mayWait(found)) return result;
  const { counterexample: file, counterexamples: _, ...verdict } = found;
  const property = {
    ...verdict,
    name: stuck,
    kind: 'eventually',
    ...(file && { counterexample: asStuck(system, file as RunFile) }),
  };
  return {
    ...result,
    verdict: worseVerdict(result.verdict, found.verdict),
    properties: [...result.properties, property],
  };
}

/** The file of a stuck run names no property, since the system has none for it. */
function asStuck(system: AnySystem, file: RunFile): RunFile {
  const { property: _, loopsFrom: __, ...header } = file.header;
  const reason = 'a workflow or job waits forever';
  return sealRunFile(
    { ...file, header, footer: { state: file.footer.state } },
    { system: system.name, verdict: 'violated', violated: [], outcome: 'stuck', reason },
    replay(system, file).end,
  );
}
