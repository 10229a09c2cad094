/** Selects the states beyond the constraint whose waits `../cut-waits.ts` has to follow. */
import type { Diagrams, Row } from '../../../../checker/diagrams/diagrams.ts';
import { empty } from '../../../../checker/diagrams/nodes.ts';
import type { CallerState } from '../../semantics/caller-state.ts';
import { endsWait, unlimitedWaits, withCutWaitsFollowed } from '../cut-waits.ts';
import type { EngineVerdict } from '../engine.ts';
import type { Reachable } from './reachable.ts';
import { Relation } from './relation.ts';

/** Up to so many states are all followed, as in the explicit search. */
const fewStates = 10_000;

/** Among more, those in which one step ends all waits of each caller are followed only once for each value of each column. */
export function withCutWaitsOfSets(
  verdict: EngineVerdict,
  { layout, beyond }: Reachable,
  maxStates: number,
): EngineVerdict {
  const { sets, moves, faults } = layout;
  const cut = sets.filter(0, (left) => left === 0)(beyond);
  let [blocked, anyWaiting] = [empty, empty];
  for (const [at, { caller, states }] of moves.tables.callers.entries()) {
    const own = moves.serviceCount + at;
    const waitsIn = (state: number) => unlimitedWaits(caller, states[state] as CallerState);
    const waiting = layout.where(cut, own, (state) => waitsIn(state).length > 0);
    anyWaiting = sets.union(anyWaiting, waiting);
    const ending = new Relation(layout, {
      stays: true,
      step: (step, column, from) =>
        column === own && waitsIn(from).every((call) => endsWait(step, caller, call)),
    });
    blocked = sets.union(blocked, sets.difference(waiting, ending.image(waiting)));
  }
  if (layout.count(blocked) > maxStates) return verdict;
  const followed =
    layout.count(anyWaiting) <= fewStates
      ? anyWaiting
      : sets.union(blocked, withEachValue(sets, anyWaiting));
  function* rows() {
    for (const row of sets.rows(followed)) yield layout.columnsOf(row);
  }
  return withCutWaitsFollowed(verdict, moves.tables, faults, rows());
}

function withEachValue(sets: Diagrams, set: number): number {
  const rows = new Map<string, Row>();
  sets.forEachEdge(set, (level, value, _, row) => {
    if (!rows.has(`${level} ${value}`)) rows.set(`${level} ${value}`, row());
  });
  return sets.of([...rows.values()]);
}
