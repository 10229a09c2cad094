/**
 * Rounds: cycles within a fair component that are fair themselves. A class that is enabled in any state of the
 * cycle has to be taken on it. For a weak class it is enough that it is disabled in some state of the cycle.
 */
import { isReleased } from './fair-cycle.ts';
import type { FairnessClasses } from './fairness.ts';
import { breathe } from './pace.ts';
import type { Steps } from './steps.ts';

/** What a component owes to the executions in it: a bit for each class, and one for the visit. */
interface Owed {
  readonly members: ReadonlySet<number>;
  readonly bits: ReadonlyMap<number, number>;
  readonly visit: number;
}

/** A place on a way round: what was settled until there, and which classes were enabled. */
interface Place {
  readonly state: number;
  readonly settled: number;
  readonly met: number;
  readonly before: Place | undefined;
}

/** More classes than a number has bits are not told apart exactly. */
const mostClasses = 30;
/** Places that are looked at for one property, before any round will do. */
const mostPlaces = 200_000;

export class Rounds<L> {
  readonly #steps: Steps;
  readonly #classes: FairnessClasses<L>;
  readonly #mustVisit: ((state: number) => boolean) | undefined;
  readonly #owed = new Map<readonly number[], Owed | undefined>();
  #places = 0;

  constructor(
    steps: Steps,
    classes: FairnessClasses<L>,
    mustVisit: ((state: number) => boolean) | undefined,
  ) {
    this.#steps = steps;
    this.#classes = classes;
    this.#mustVisit = mustVisit;
  }

  /**
   * A shortest fair round from the state and back, of fewer steps than `below`; empty where the execution may
   * stop there. `isNeeded`: any round will do, if looking for a shortest one takes too long.
   */
  from(
    entry: number,
    component: readonly number[],
    below: number,
    isNeeded: boolean,
  ): readonly number[] | undefined {
    let owed = this.#owed.get(component);
    if (!this.#owed.has(component)) {
      owed = this.#owedIn(component);
      this.#owed.set(component, owed);
    }
    const found =
      owed === undefined || this.#places > mostPlaces
        ? undefined
        : this.#shortest(entry, owed, below);
    return found ?? (isNeeded ? this.#any(entry, new Set(component)) : undefined);
  }

  #owedIn(component: readonly number[]): Owed | undefined {
    const bits = new Map<number, number>();
    const visit = this.#mustVisit === undefined ? 0 : 1;
    for (const state of component)
      for (const fairness of this.#possible(state)) {
        if (bits.has(fairness)) continue;
        if (bits.size + 1 >= mostClasses) return undefined;
        bits.set(fairness, 1 << (bits.size + 1));
      }
    return { members: new Set(component), bits, visit };
  }

  #isReleased(fairness: number, state: number): boolean {
    return isReleased(this.#steps, this.#classes, fairness, state);
  }

  *#possible(state: number): Generator<number> {
    const steps = this.#steps;
    for (let step = steps.first(state); step < steps.past(state); step++) {
      const fairness = this.#classes.actionOf(steps.kind(step));
      if (fairness !== 0) yield fairness;
    }
  }

  #shortest(entry: number, owed: Owed, below: number): readonly number[] | undefined {
    const steps = this.#steps;
    const { members, bits, visit } = owed;
    const standingAt = (state: number, settled: number, met: number, before?: Place): Place => {
      let possible = 0;
      for (const fairness of this.#possible(state)) possible |= bits.get(fairness) as number;
      let released = this.#mustVisit?.(state) === true ? visit : 0;
      for (const [fairness, bit] of bits)
        if (((possible | settled) & bit) === 0 && this.#isReleased(fairness, state))
          released |= bit;
      // Only open obligations distinguish two places.
      const all = settled | released;
      return { state, settled: all, met: (met | possible) & ~all, before };
    };
    const isFair = ({ settled, met }: Place): boolean => ((visit | met) & ~settled) === 0;
    const first = standingAt(entry, 0, 0);
    if (isFair(first)) return [];
    const seen = new Set([keyOf(first)]);
    let level = [first];
    for (let length = 1; length < below && level.length > 0; length++) {
      const next: Place[] = [];
      for (const place of level) {
        breathe();
        for (let step = steps.first(place.state); step < steps.past(place.state); step++) {
          const target = steps.target(step);
          if (!members.has(target)) continue;
          let taken = 0;
          for (const one of this.#classes.settledBy(steps.kind(step))) taken |= bits.get(one) ?? 0;
          const reached = standingAt(target, place.settled | taken, place.met, place);
          if (target === entry && isFair(reached)) return statesTo(reached);
          const key = keyOf(reached);
          if (seen.has(key)) continue;
          seen.add(key);
          next.push(reached);
        }
      }
      this.#places += next.length;
      if (this.#places > mostPlaces) return undefined;
      level = next;
    }
    return undefined;
  }

  /** A round that settles one thing after the other, each on a shortest way from the one before. */
  #any(entry: number, members: ReadonlySet<number>): readonly number[] {
    const open = new Set<number>();
    for (const state of members) for (const fairness of this.#possible(state)) open.add(fairness);
    let isVisited = this.#mustVisit === undefined;
    const cycle: number[] = [];
    let at = entry;
    const stand = (state: number): void => {
      for (const fairness of open) if (this.#isReleased(fairness, state)) open.delete(fairness);
      isVisited ||= this.#mustVisit?.(state) === true;
      at = state;
    };
    const go = (isWanted: (state: number, settled: readonly number[]) => boolean): boolean => {
      const way = this.#wayTo(at, members, isWanted);
      for (const { state, settled } of way ?? []) {
        for (const fairness of settled) open.delete(fairness);
        cycle.push(state);
        stand(state);
      }
      return way !== undefined;
    };
    stand(entry);
    while (!isVisited) go((state) => this.#mustVisit?.(state) === true);
    // A strong class that is possible in the component is taken somewhere in it, since that is fair.
    while (open.size > 0) {
      const isSettled = (state: number, settled: readonly number[]): boolean => {
        if (settled.some((one) => open.has(one))) return true;
        return [...open].some((one) => this.#isReleased(one, state));
      };
      if (!go(isSettled)) break;
    }
    if (at !== entry) go((state) => state === entry);
    return cycle;
  }

  /** The steps of a shortest way within the component whose last one is wanted. */
  #wayTo(
    from: number,
    members: ReadonlySet<number>,
    isWanted: (state: number, settled: readonly number[]) => boolean,
  ): readonly { readonly state: number; readonly settled: readonly number[] }[] | undefined {
    interface Step {
      readonly state: number;
      readonly settled: readonly number[];
      readonly before: Step | undefined;
    }
    const steps = this.#steps;
    const seen = new Set<number>();
    const queue: (Step | undefined)[] = [undefined];
    for (let next = 0; next < queue.length; next++) {
      breathe();
      const before = queue[next];
      const source = before?.state ?? from;
      for (let step = steps.first(source); step < steps.past(source); step++) {
        const state = steps.target(step);
        if (!members.has(state)) continue;
        const settled = this.#classes.settledBy(steps.kind(step));
        const taken: Step = { state, settled, before };
        if (isWanted(state, settled)) {
          const way: Step[] = [];
          for (let at: Step | undefined = taken; at !== undefined; at = at.before) way.push(at);
          return way.reverse();
        }
        if (seen.has(state)) continue;
        seen.add(state);
        queue.push(taken);
      }
    }
    return undefined;
  }
}

function keyOf({ state, settled, met }: Place): string {
  return `${state} ${settled} ${met}`;
}

/** The states after the first place up to this one. */
function statesTo(place: Place): readonly number[] {
  const states: number[] = [];
  for (let at = place; at.before !== undefined; at = at.before) states.push(at.state);
  return states.reverse();
}
