/** Evaluates the properties of a run of real services, and remembers when and why each became false. */
import type { Change } from '../../model/system/opaque-execution.ts';
import type { State } from '../../model/system/state.ts';
import type { Simulation } from '../events/simulation.ts';
import type { PropertyEvaluator } from '../verdicts/property-evaluator.ts';
import { PurgeLog } from './purges.ts';

export interface Breach {
  readonly property: string;
  readonly isInvariant: boolean;
  readonly atMs: number;
  /** Undefined if no write has caused it, but an operation, an exit or the clock. */
  readonly change: Change | undefined;
}

export interface BreachEvaluator extends PropertyEvaluator {
  /** The invariants that have been violated, and the end conditions that are false now. */
  readonly breaches: ReadonlyMap<string, Breach>;
  readonly purges: PurgeLog;
}

/** The run of a model has no look-ahead, and records none. */
export function withBreaches(
  evaluator: PropertyEvaluator,
  simulation: Simulation,
): BreachEvaluator {
  const { watch } = simulation;
  const breaches = new Map<string, Breach>();
  const purges = new PurgeLog(simulation.instance.system.execution?.settleWithinMs ?? 0);
  if (watch === undefined) return { ...evaluator, breaches, purges };
  let before = simulation.state;
  const note = (property: string, isInvariant: boolean, after: State): void => {
    if (breaches.has(property)) return;
    const change = watch.changeBetween(before.observed, after.observed, property);
    breaches.set(property, { property, isInvariant, atMs: simulation.now / 1000, change });
  };
  const close = (property: string, after: State): void => {
    const breach = breaches.get(property);
    if (breach === undefined) return;
    breaches.delete(property);
    const change = watch.changeBetween(before.observed, after.observed, property);
    for (const purge of change?.purges ?? [])
      purges.addBreach({ property, purge, sinceMs: breach.atMs, atMs: simulation.now / 1000 });
  };
  return {
    ...evaluator,
    breaches,
    purges,
    evaluateState(state) {
      for (const purge of watch.takePurges())
        purges.add(purge, simulation.now / 1000, breaches.size > 0);
      const isSafe = evaluator.evaluateState(state);
      for (const { name, verdict } of isSafe ? [] : evaluator.verdicts())
        if (verdict === 'violated') note(name, true, state);
      for (const { property, isViolated } of evaluator.liveness)
        if (isViolated) note(property.name, false, state);
        else close(property.name, state);
      before = state;
      return isSafe;
    },
  };
}
