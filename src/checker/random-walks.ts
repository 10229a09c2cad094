/**
 * A safety net behind `holds`: a few random walks in the scope of the check. They take each step with plain `apply` or `next`
 * and evaluate each predicate on the real state, so they share no cache, table or state comparison with the search.
 */
import seedrandom from 'seedrandom';
import { openImmediateChoices } from '../model/relation/choices.ts';
import { type Decision, isActing } from '../model/relation/decision.ts';
import { enabledDecisions } from '../model/relation/enabled.ts';
import { apply, initialState } from '../model/relation/relation.ts';
import { viewOf } from '../model/relation/state-view.ts';
import type { Property } from '../model/system/property.ts';
import type { State } from '../model/system/state.ts';
import type { AnySystem } from '../model/system/system.ts';
import {
  type AnyTransitionSystem,
  type Successor,
  searchable,
} from '../model/system/transition-system.ts';
import type { View } from '../model/system/view.ts';
import type { CheckedProperty, CheckOptions, CheckResult } from './check-contract.ts';
import { runFile, statePath } from './counterexample.ts';
import { questionOf } from './question.ts';
import { type Decisions, outsideOf } from './search/space.ts';

type Random = () => number;

/** A model as a walk sees it: states `S`, steps `L`, and what predicates see, `V`. */
interface Walkable<S, L, V> {
  readonly starts: readonly S[];
  readonly properties: readonly Property<V>[];
  /** A random step; undefined if there is none. */
  step(state: S, random: Random): { readonly label: L; readonly state: S } | undefined;
  view(state: S): V;
  isWithinBounds(view: V): boolean;
  counterexample(
    property: string,
    from: number,
    path: readonly L[],
  ): NonNullable<CheckedProperty['counterexample']>;
}

/** The walks take one step for every four states of the search, within these limits. */
const steps = { min: 100, max: 1000, perState: 1 / 4 };

/** The result with the number of steps that were walked, and with the violation if they found one. */
export function withRandomWalks(
  system: AnySystem | AnyTransitionSystem,
  options: CheckOptions,
  result: CheckResult,
): CheckResult {
  // With exact key order a search is often too large to finish, while a walk reaches its end at once.
  const isWorthIt =
    result.verdict === 'holds' || (result.verdict === 'unknown' && result.keyOrder === 'exact');
  if (!isWorthIt || result.timing === 'timed') return result;
  return system.kind === 'transition-system'
    ? walk(abstractWalkable(system, result), result)
    : walk(systemWalkable(system, options, result), result);
}

function walk<S, L, V>(model: Walkable<S, L, V>, result: CheckResult): CheckResult {
  const random: Random = seedrandom.alea('random walks');
  const checked = model.properties.filter(
    ({ name, kind }) =>
      ['invariant', 'transition', 'linearizable'].includes(kind) &&
      result.properties.some((one) => one.name === name),
  );
  if (checked.length === 0) return result;
  const budget = Math.min(steps.max, Math.max(steps.min, result.distinct * steps.perState));
  const maxLength = Math.min(budget, 2 * result.depth + 10);
  let taken = 0;
  for (let count = 1; ; count++) {
    const from = Math.floor(random() * model.starts.length);
    const path: L[] = [];
    let before: V | undefined;
    for (let state = model.starts[from] as S; ; ) {
      const view = model.view(state);
      if (!model.isWithinBounds(view)) break;
      const violated = checked.find((property) =>
        isViolated(property, before, view, path.length > 0),
      );
      if (violated !== undefined) {
        const { name, kind } = violated;
        const counterexample = model.counterexample(name, from, path);
        const found = { name, kind, verdict: 'violated', exercised: true, counterexample } as const;
        const properties = result.properties.map((one) => (one.name === name ? found : one));
        const randomWalks = { count, steps: taken, violated: violated.name };
        return { ...result, verdict: 'violated', properties, randomWalks };
      }
      const next = path.length < maxLength ? model.step(state, random) : undefined;
      if (next === undefined) break;
      taken++;
      path.push(next.label);
      before = view;
      ({ state } = next);
    }
    if (taken + count >= budget) return { ...result, randomWalks: { count, steps: taken } };
  }
}

function isViolated<V>(
  property: Property<V>,
  before: V | undefined,
  view: V,
  isAfterStep: boolean,
): boolean {
  if (property.kind === 'invariant') return !property.holds(view);
  if (property.kind === 'transition') return isAfterStep && !property.allows(before as V, view);
  return (
    property.kind === 'linearizable' &&
    property.judge({ history: (view as View).history }).verdict === 'violated'
  );
}

function pick<T>(items: readonly T[], random: Random): T | undefined {
  return items[Math.floor(random() * items.length)];
}

function abstractWalkable(
  declared: AnyTransitionSystem,
  { parameters }: CheckResult,
): Walkable<unknown, Successor<unknown>, unknown> {
  const system = searchable(declared);
  const starts: readonly unknown[] = system.initial(parameters);
  return {
    starts,
    properties: system.properties,
    step(state, random) {
      const successor = pick([...system.next(state, parameters)], random);
      return successor && { label: successor, state: successor.state };
    },
    view: (state) => state,
    isWithinBounds: (state) =>
      [system.boundary, system.constraint].every((bound) => bound?.(state, parameters) !== false),
    counterexample: (_, from, path) => statePath(starts[from], { path, from }),
  };
}

/** The share of steps that are faults. With equal odds for all decisions, a walk would spend its faults at once. */
const faultOdds = 0.1;
const progress: readonly Decision['type'][] = ['deliver', 'durable', 'choose', 'invoke', 'fire'];

function systemWalkable(
  system: AnySystem,
  options: CheckOptions,
  result: CheckResult,
): Walkable<State, Decisions, View> {
  // The check may have allowed more copies of a message than its options said.
  const question = questionOf(system, {
    ...options,
    scope: { ...options.scope, copies: result.scope?.copies },
  });
  const { instance, scope, beginning } = question;
  const timing = question.timing === 'synchronous' ? 'synchronous' : 'asynchronous';
  const { copies } = scope;

  /** Applies the decision, or with some odds its beginning up to a crash. */
  const take = (state: State, decision: Decision, random: Random): [Decision, State] => {
    const whole = apply(instance, state, decision, { copies });
    const mayCrash = isActing(decision) && whole.points > 0 && state.faults.crashes < scope.crashes;
    if (!mayCrash || random() >= faultOdds) return [decision, whole.state];
    const interrupted = { ...decision, crashAfter: Math.floor(random() * whole.points) };
    return [interrupted, apply(instance, state, interrupted, { copies }).state];
  };

  return {
    starts: beginning
      ? [beginning.state]
      : instance.starts.map((_, start) => initialState(instance, { copies, start }).state),
    properties: question.asked,
    step(from, random) {
      const enabled = enabledDecisions(instance, from, { scope, timing });
      const preferred =
        random() < faultOdds ? [] : enabled.filter(({ type }) => progress.includes(type));
      const label: Decision[] = [];
      let state = from;
      // Immediate choices belong to the step before them: no property sees the states in between.
      for (
        let next = pick(preferred.length > 0 ? preferred : enabled, random);
        next !== undefined;
      ) {
        const [decision, after] = take(state, next, random);
        label.push(decision);
        state = after;
        next = pick(openImmediateChoices(instance, state), random);
      }
      return label.length === 0 ? undefined : { label, state };
    },
    view: (state) => viewOf(instance, state),
    isWithinBounds: (view) => outsideOf(instance.system, view) === undefined,
    counterexample(property, from, path) {
      const before = beginning?.past.decisions ?? [];
      const settings = { ...options, scope, reduced: false, tickMs: undefined, before };
      return runFile(instance, property, settings, { path, from: beginning?.past.start ?? from });
    },
  };
}
