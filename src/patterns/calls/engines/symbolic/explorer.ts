/** Computes the reachable states of one model for any bounds, and keeps the tables and the order of the columns between them. */
import { Diagrams } from '../../../../checker/diagrams/diagrams.ts';
import type { CallFaults, CallModel } from '../../model.ts';
import type { CallSearch } from '../../search.ts';
import { createTables } from '../../tables.ts';
import { Layout } from './layout.ts';
import { Moves } from './moves.ts';
import { firstOrder, type Groups, improvedOrder } from './order.ts';
import { type Reachable, reachableStates } from './reachable.ts';

/** Called at regular amounts of work. It ends the search by throwing. */
export type Poll = (moves: Moves) => void;

class TrialTooCostly extends Error {}

/**
 * The searches that choose the order. They are far cheaper than one with more faults, so each may try other orders for
 * `factor` times its own cost, up to `maxWork`.
 */
const trials = [
  { timeouts: 0, crashes: 0, factor: 40, maxWork: 1.5e7 },
  { timeouts: 0, crashes: 1, factor: 6, maxWork: 3e7 },
];

/** The order of a search that costs less does not matter. */
const minTunedCost = 5000;

export class Explorer {
  readonly #moves = new Map<string, Moves>();
  #groups: Groups | undefined;
  #trialsDone = 0;
  #cachedResponses = 0;

  /** As in the explicit search, the default bound on timeouts can grow with the calls that are seen. */
  explore({ model, faults: given }: CallSearch, isExact: boolean, poll: Poll): Reachable {
    const faults = { ...given, timeouts: given.timeouts ?? 0 };
    const moves = this.#movesFor(model, faults, isExact);
    this.#groups ??= firstOrder(model, moves.tables, faults);
    const bound = () => given.timeouts ?? moves.tables.needs.timeouts;
    for (const { timeouts, crashes, factor, maxWork } of trials.slice(this.#trialsDone)) {
      if (faults.crashes < crashes || bound() + faults.crashes <= crashes) break;
      const costOf = (groups: Groups, limit: number) =>
        trialCost(model, moves, { ...faults, timeouts, crashes }, groups, limit, poll);
      const start = { groups: this.#groups, cost: costOf(this.#groups, maxWork) };
      if (start.cost > minTunedCost)
        this.#groups = improvedOrder(start, Math.min(factor * start.cost, maxWork), costOf);
      this.#trialsDone++;
    }
    for (;;) {
      const timeouts = bound();
      const sets = new Diagrams(() => poll(moves));
      const reachable = reachableStates(
        model,
        new Layout(sets, moves, { ...faults, timeouts }, this.#groups.flat()),
      );
      if (bound() === timeouts) return reachable;
    }
  }

  /** Frees the tables, so that the explicit search has the memory. */
  forget(): void {
    this.#moves.clear();
  }

  #movesFor(model: CallModel, faults: CallFaults, isExact: boolean): Moves {
    // The steps of a cached fallback are valid only until its cache grows; see caches.ts.
    const cachedResponses = model.cachedResponses?.() ?? 0;
    if (cachedResponses !== this.#cachedResponses) this.forget();
    this.#cachedResponses = cachedResponses;
    // The rules of a caller depend on which kinds of faults there are, but not on their finite numbers.
    const key = [faults.crashes > 0, faults.duplication, faults.failover, isExact].join();
    const moves =
      this.#moves.get(key) ?? new Moves(createTables(model, faults, { hasLosses: false, isExact }));
    this.#moves.set(key, moves);
    return moves;
  }
}

function trialCost(
  model: CallModel,
  moves: Moves,
  faults: CallFaults,
  groups: Groups,
  limit: number,
  poll: Poll,
): number {
  const cost = () => sets.work + sets.usedWords / 16;
  const sets: Diagrams = new Diagrams(() => {
    poll(moves);
    if (cost() >= limit) throw new TrialTooCostly();
  });
  try {
    reachableStates(model, new Layout(sets, moves, faults, groups.flat()));
  } catch (error) {
    if (!(error instanceof TrialTooCostly)) throw error;
  }
  return cost();
}
