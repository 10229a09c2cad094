/**
 * Finds fair executions that stay in a set of states (the region) forever. These are the counterexamples to
 * `eventually`, `leadsTo` and `infinitelyOften`. An execution may also stop: every state has a stuttering step, which
 * fairness forbids repeating forever while a fair action is enabled.
 *
 * A strongly connected component of the region is fair if each class that is enabled somewhere in it is taken in it, or
 * is weak and disabled somewhere in it. A component that fails a class is searched again without the states where that
 * class is enabled (Emerson and Lei 1987; Lichtenstein and Pnueli 1985).
 */
import { stronglyConnectedComponents } from './components.ts';
import type { FairnessClasses } from './fairness.ts';
import type { Steps } from './steps.ts';

/** Yields the states of each strongly connected component of the region that contains a fair cycle. */
export function* fairComponents<L>(
  steps: Steps,
  inRegion: Uint8Array,
  classes: FairnessClasses<L>,
): Generator<readonly number[]> {
  const pending: Uint8Array[] = [inRegion];
  for (let region = pending.pop(); region !== undefined; region = pending.pop()) {
    for (const component of stronglyConnectedComponents(steps, region)) {
      const classification = classifyComponent(steps, component, region, classes);
      if (classification === 'fair') yield component;
      if (classification === 'fair' || classification === 'unfair') continue;
      const subregion = new Uint8Array(region.length);
      for (const state of component) if (!classification.has(state)) subregion[state] = 1;
      if (classification.size < component.length) pending.push(subregion);
    }
  }
}

/**
 * Whether visiting the state satisfies the weak fairness of the class: the class is neither enabled nor suspended
 * there.
 */
export function meetsWeakFairness<L>(
  steps: Steps,
  classes: FairnessClasses<L>,
  fairness: number,
  state: number,
): boolean {
  if (classes.isStrong(fairness)) return false;
  for (let step = steps.first(state); step < steps.endOf(state); step++)
    if (classes.actionOf(steps.kind(step)) === fairness) return false;
  return classes.isSuspended?.(fairness, state) !== true;
}

/** Classifies a component as fair, as unfair, or as containing states that a fair execution must eventually avoid. */
function classifyComponent<L>(
  steps: Steps,
  component: readonly number[],
  region: Uint8Array,
  classes: FairnessClasses<L>,
): 'fair' | 'unfair' | ReadonlySet<number> {
  const members = new Set(component);
  const enabledCounts = new Map<number, number>();
  const taken = new Set<number>();
  for (const state of component) {
    const enabledHere = new Set<number>();
    for (let step = steps.first(state); step < steps.endOf(state); step++) {
      const kind = steps.kind(step);
      const fairness = classes.actionOf(kind);
      if (fairness !== 0) enabledHere.add(fairness);
      const target = steps.target(step);
      if (members.has(target) && region[target] === 1)
        for (const discharged of classes.settledBy(kind)) taken.add(discharged);
    }
    for (const fairness of enabledHere)
      enabledCounts.set(fairness, (enabledCounts.get(fairness) ?? 0) + 1);
  }
  const starved = new Set<number>();
  for (const [fairness, states] of enabledCounts) {
    if (taken.has(fairness)) continue;
    if (states === component.length) return 'unfair';
    if (!component.some((state) => meetsWeakFairness(steps, classes, fairness, state)))
      starved.add(fairness);
  }
  if (starved.size === 0) return 'fair';
  const left = new Set<number>();
  for (const state of component)
    for (let step = steps.first(state); step < steps.endOf(state); step++)
      if (starved.has(classes.actionOf(steps.kind(step)))) left.add(state);
  return left;
}
