/** Verdicts on the states that reference-relation.ts finds, as sections 12 and 13 of docs/semantics.md define them. */
import type { Verdict } from '../../src/index.ts';
import type { Step, Visited } from './reference-relation.ts';
import type { Avoided } from './reference-steps.ts';
import type { PropertyView } from './reference-worlds.ts';

export interface Claim {
  readonly name: string;
  readonly kind:
    | 'invariant'
    | 'transition'
    | 'reachable'
    | 'alwaysPossible'
    | 'eventually'
    | 'leadsTo'
    | 'infinitelyOften'
    | 'eventuallyAlways'
    | 'linearizable';
  readonly goal: (observed: PropertyView) => boolean;
  /** The trigger of a transition, leads-to or always-possible property. */
  readonly from: (observed: PropertyView) => boolean;
  /** The type of decision that an always-possible property may not rely on. */
  readonly without: Avoided | undefined;
  /** For a linearizability property: the object that the clients share. */
  readonly object?: number;
}

interface VerdictResult {
  readonly verdict: Verdict;
  /** For a safety property: the length of a shortest counterexample. */
  readonly steps?: number;
}

/** `isStrong`: whether an action that is enabled infinitely often must be taken infinitely often. */
export function referenceVerdict(
  states: readonly Visited[],
  { kind, goal, from, without }: Claim,
  isStrong: (action: string) => boolean,
): VerdictResult {
  const all = [...states.keys()];
  const isGoal = states.map(({ seen }) => goal(seen));
  const isTrigger = states.map(({ seen }) => from(seen));
  const isOpen = states.some(({ cut }) => cut);
  const violatedAt = (isBad: (state: number) => boolean, last = 0): VerdictResult => {
    const depths = all.filter(isBad).map((state) => (states[state] as Visited).depth + last);
    return depths.length === 0
      ? { verdict: 'holds' }
      : { verdict: 'violated', steps: Math.min(...depths) };
  };
  const targets = (state: number): number[] => (states[state] as Visited).steps.map(({ to }) => to);
  const canReach = (goals: readonly boolean[]): readonly boolean[] => {
    const found = [...goals];
    for (let hasGrown = true; hasGrown; ) {
      hasGrown = false;
      for (const state of all) {
        const { steps } = states[state] as Visited;
        const isUsed = ({ type }: Step): boolean => type === undefined || type !== without;
        if (!found[state] && steps.some((step) => isUsed(step) && found[step.to])) {
          found[state] = true;
          hasGrown = true;
        }
      }
    }
    return found;
  };
  /** `violated` if a fair execution stays within the region; otherwise `unknown` if the bounds cut one off. */
  const livenessVerdict = (
    starts: readonly number[],
    region: readonly boolean[],
    accepting?: readonly boolean[],
  ): VerdictResult => {
    const reached = new Set(starts.filter((state) => region[state]));
    for (const state of reached) for (const to of targets(state)) if (region[to]) reached.add(to);
    if (hasFairCycle(states, reached, isStrong, accepting)) return { verdict: 'violated' };
    return { verdict: [...reached].some((state) => states[state]?.cut) ? 'unknown' : 'holds' };
  };
  const notGoal = isGoal.map((atGoal) => !atGoal);
  switch (kind) {
    case 'linearizable':
    case 'invariant':
      return violatedAt((state) => !isGoal[state]);
    case 'transition':
      return violatedAt(
        (state) => isTrigger[state] === true && targets(state).some((to) => !isGoal[to]),
        1,
      );
    case 'reachable':
      if (isGoal.includes(true)) return { verdict: 'holds' };
      return { verdict: isOpen ? 'unknown' : 'violated' };
    case 'alwaysPossible': {
      // A state beyond the bounds may satisfy the goal.
      const mayReachGoal = canReach(
        isGoal.map((atGoal, state) => atGoal || states[state]?.cut === true),
      );
      const doomed = violatedAt((state) => isTrigger[state] === true && !mayReachGoal[state]);
      if (doomed.verdict === 'violated') return doomed;
      const reachesGoal = canReach(isGoal);
      return {
        verdict: all.some((state) => isTrigger[state] && !reachesGoal[state]) ? 'unknown' : 'holds',
      };
    }
    case 'eventually':
      return livenessVerdict(
        all.filter((state) => states[state]?.depth === 0),
        notGoal,
      );
    case 'leadsTo':
      return livenessVerdict(
        all.filter((state) => isTrigger[state]),
        notGoal,
      );
    case 'infinitelyOften': {
      const found = livenessVerdict(all, notGoal);
      return found.verdict === 'holds' && isOpen ? { verdict: 'unknown' } : found;
    }
    case 'eventuallyAlways':
      return livenessVerdict(
        all,
        all.map(() => true),
        notGoal,
      );
  }
}

/**
 * Whether a fair execution stays in the region and visits a state of `accepting` infinitely often. A finite execution stays
 * in its last state, where no fair action may be enabled.
 */
function hasFairCycle(
  states: readonly Visited[],
  region: ReadonlySet<number>,
  isStrong: (action: string) => boolean,
  accepting: readonly boolean[] | undefined,
): boolean {
  return componentsOf(states, region).some((component) => {
    const members = new Set(component);
    const at = component.map((state) => states[state] as Visited);
    const discharged = new Set(
      at.flatMap(({ steps }) =>
        steps.filter(({ to }) => members.has(to)).flatMap((step) => step.settles),
      ),
    );
    const obligations = new Set(
      at.flatMap(({ possible }) => [...possible].filter((item) => !discharged.has(item))),
    );
    if ([...obligations].some((item) => at.every(({ possible }) => possible.has(item))))
      return false;
    const neverDisabled = (one: string): boolean =>
      at.every(({ possible, suspended }) => possible.has(one) || suspended().has(one));
    const strong = [...obligations].filter((item) => isStrong(item) || neverDisabled(item));
    if (strong.length === 0)
      return accepting === undefined || component.some((state) => accepting[state]);
    const rest = component.filter(
      (state) => !strong.some((item) => states[state]?.possible.has(item)),
    );
    return hasFairCycle(states, new Set(rest), isStrong, accepting);
  });
}

/** The strongly connected components: states that reach each other (Kosaraju). */
function componentsOf(states: readonly Visited[], region: ReadonlySet<number>): number[][] {
  const before = new Map<number, number[]>();
  const left: number[] = [];
  const observed = new Set<number>();
  for (const root of region) {
    const path = observed.has(root) ? [] : [{ state: root, next: 0 }];
    observed.add(root);
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const to = states[top.state]?.steps[top.next++]?.to;
      if (to === undefined) {
        left.push(top.state);
        path.pop();
      } else if (region.has(to)) {
        before.set(to, [...(before.get(to) ?? []), top.state]);
        if (!observed.has(to)) path.push({ state: to, next: 0 });
        observed.add(to);
      }
    }
  }
  const assigned = new Set<number>();
  return left.reverse().flatMap((root) => {
    if (assigned.has(root)) return [];
    assigned.add(root);
    const component = [root];
    for (const state of component)
      for (const one of before.get(state) ?? [])
        if (!assigned.has(one)) {
          assigned.add(one);
          component.push(one);
        }
    return [component];
  });
}
