/** Counts the hangs among the runs of one system under one preset of faults. */
import { violationsOf } from '../../fuzzing/attempt.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { Run, RunOptions } from '../../simulator/options.ts';
import { isWaiting } from '../../simulator/verdicts/outcome.ts';
import { formatMs } from '../protocols/protocol-cells.ts';
import { type FaultKinds, hangByUndeclared, hangOf } from './undeclared-faults.ts';

export interface HangCounts {
  /** The runs that hang only because of an undeclared fault. They do not count as violated. */
  readonly hangs?: number;
  /** The least time for which a request had to be open to count as a hang. Absent if `settled` has decided them all. */
  readonly hangBoundMs?: number;
  /** The liveness properties that some of them violate, in which case no request need be waiting. */
  readonly misses?: readonly string[];
  /** The other runs that hang. Only `settled` would make them violations. */
  readonly unjudgedHangs?: number;
}

/** `hung` has the runs that hang only because of an undeclared fault, and `counted` the others. */
export function countHangs(
  instance: Instance,
  results: readonly Run[],
  optionsOf: (result: Run) => RunOptions,
  undeclared?: FaultKinds,
) {
  const hangs = results.map((result) =>
    undeclared?.length &&
    (result.verdict === 'violated' || isUnfinished(instance, result) || hasOpenRequest(result))
      ? hangByUndeclared(instance, optionsOf(result), undeclared)
      : undefined,
  );
  const hung = results.filter((_, index) => hangs[index] !== undefined);
  const counted = results.filter((result) => !hung.includes(result));
  // Without `settled` the other hangs are no violation, but a system must not look better for them.
  const waiting = (undeclared && instance.system.settled === undefined ? counted : [])
    .filter((result) => result.verdict !== 'violated' && hasOpenRequest(result))
    .flatMap((result) => hangOf(instance, optionsOf(result)) ?? []);
  const boundsMs = [...hangs, ...waiting].flatMap((hang) =>
    typeof hang === 'object' ? hang.boundMs : [],
  );
  const misses = instance.properties
    .map(({ name }) => name)
    .filter((name) => hung.some((result) => violationsOf(result).includes(name)));
  const counts: HangCounts = {
    ...(hung.length > 0 && { hangs: hung.length }),
    ...(boundsMs.length > 0 && { hangBoundMs: Math.min(...boundsMs) }),
    ...(misses.length > 0 && { misses }),
    ...(waiting.length > 0 && { unjudgedHangs: waiting.length }),
  };
  return { hung, counted, counts };
}

/** An `unknown` outcome can also mean that the system does not say when it has finished. */
export function isUnfinished(instance: Instance, result: Run): boolean {
  const { verdict, outcome, end } = result;
  if (verdict === 'violated' || outcome === 'recovered') return false;
  return outcome !== 'unknown' || hasOpenRequest(result) || isWaiting(instance, end);
}

const hasOpenRequest = ({ metrics: { operations } }: Run): boolean =>
  operations.returned + operations.errors < operations.arrived;

/** No finite run tells a hang from a slow response, so each system gets the bound that was used. */
export function hangBoundNotes(
  cells: readonly (HangCounts & { readonly system: string })[],
): readonly string[] {
  return [...new Set(cells.map(({ system }) => system))].flatMap((system) => {
    const boundMs = Math.min(
      ...cells.flatMap((cell) => (cell.system === system && cell.hangBoundMs) || []),
    );
    return boundMs < Infinity
      ? `A request of ${system} counts as hanging after ${formatMs(boundMs)} or more. A scenario's horizonMs can raise this bound.`
      : [];
  });
}
