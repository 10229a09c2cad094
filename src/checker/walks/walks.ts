/** Random walks in the scope of a check, which evaluate its safety properties. */
import seedrandom from 'seedrandom';
import type { Random } from '../../model/data/random-choice.ts';
import type { Property } from '../../model/system/property.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { AnyTransitionSystem } from '../../model/system/transition-system.ts';
import type { View } from '../../model/system/view.ts';
import type { CheckOptions, CheckResult } from '../check-contract.ts';
import { resolveConfig } from '../config.ts';
import { pollBudget } from '../search/budget.ts';
import { abstractWalkable, systemWalkable, type Walkable } from './walkable.ts';

/** The step budgets: in total, and for each walk. */
export interface WalkBudget {
  readonly steps: number;
  readonly length: number;
}

/** A violation that a walk found: the property, the index of the initial state, and the path. */
export interface WalkViolation<L, V = View> {
  readonly property: Property<V>;
  readonly from: number;
  readonly path: readonly L[];
}

/** After `holds`, the walks take one step for every four states of the search, within these limits. */
const confirmationBudget = { min: 100, max: 1000, perState: 1 / 4 };

/** Runs random walks after a search, and adds their statistics and any violation to the result. */
export function withRandomWalks(
  system: AnySystem | AnyTransitionSystem,
  options: CheckOptions,
  result: CheckResult,
): CheckResult {
  // Also walk after an unfinished search with exact key order: such state spaces are often too large, and walks are
  // cheap.
  const shouldWalk =
    result.verdict === 'holds' || (result.verdict === 'unknown' && result.keyOrder === 'exact');
  if (!shouldWalk || result.timing === 'timed') return result;
  if (system.kind === 'transition-system')
    return walkAfterSearch(result, abstractWalkable(system, result));
  // The check may have allowed more copies of a message than its options specified.
  const scope = { ...options.scope, copies: result.scope?.copies };
  return walkAfterSearch(
    result,
    systemWalkable(resolveConfig(system, { ...options, scope }), options),
  );
}

function walkAfterSearch<S, L, V>(result: CheckResult, model: Walkable<S, L, V>): CheckResult {
  const properties = model.properties.filter(
    ({ name, kind }) =>
      ['invariant', 'transition', 'linearizable'].includes(kind) &&
      result.properties.some((checked) => checked.name === name),
  );
  if (properties.length === 0) return result;
  const steps = Math.min(
    confirmationBudget.max,
    Math.max(confirmationBudget.min, result.distinct * confirmationBudget.perState),
  );
  const budget = { steps, length: Math.min(steps, 2 * result.depth + 10) };
  const { found, ...statistics } = walk(
    { ...model, properties },
    budget,
    seedrandom.alea('random walks'),
  );
  if (found === undefined) return { ...result, randomWalks: statistics };
  return {
    ...withViolation(result, model, found),
    randomWalks: { ...statistics, violated: found.property.name },
  };
}

export function withViolation<S, L, V>(
  result: CheckResult,
  model: Walkable<S, L, V>,
  { property: { name, kind }, from, path }: WalkViolation<L, V>,
): CheckResult {
  const counterexample = model.counterexample(name, from, path);
  const violated = { name, kind, verdict: 'violated', exercised: true, counterexample } as const;
  const properties = result.properties.map((checked) =>
    checked.name === name ? violated : checked,
  );
  return { ...result, verdict: 'violated', properties };
}

export function walk<S, L, V>(
  model: Walkable<S, L, V>,
  budget: WalkBudget,
  random: Random,
): { readonly count: number; readonly steps: number; readonly found?: WalkViolation<L, V> } {
  let steps = 0;
  for (let count = 1; ; count++) {
    const from = Math.floor(random() * model.starts.length);
    let state = model.starts[from] as S;
    const step = model.walker(state, budget.length, random);
    const path: L[] = [];
    for (let before: V | undefined; ; steps++) {
      pollBudget(8);
      const view = model.view(state);
      if (!model.isWithinBounds(view)) break;
      const property = firstViolatedProperty(
        model.properties,
        path.length > 0 ? [before as V, view] : [view],
      );
      if (property !== undefined) return { count, steps, found: { property, from, path } };
      const next = path.length < budget.length ? step() : undefined;
      if (next === undefined) break;
      path.push(next.label);
      before = view;
      ({ state } = next);
    }
    if (steps + count >= budget.steps) return { count, steps };
  }
}

/** The first safety property that is violated by the given initial state, or by the given step or its target state. */
export function firstViolatedProperty<V>(
  properties: readonly Property<V>[],
  views: readonly [initial: V] | readonly [before: V, after: V],
): Property<V> | undefined {
  const view = views.at(-1) as V;
  return properties.find((property) => {
    if (property.kind === 'invariant') return !property.holds(view);
    if (property.kind === 'transition') return views.length === 2 && !property.allows(...views);
    return (
      property.kind === 'linearizable' &&
      property.judge({ history: (view as View).history }).verdict === 'violated'
    );
  });
}
