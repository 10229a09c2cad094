/** Selects the states beyond the constraint whose waits `../cut-waits.ts` has to follow. */
import { empty } from '../../../../checker/diagrams/nodes.ts';
import type { CallerState } from '../../semantics/caller-state.ts';
import { endsWait, unlimitedWaits, withCutWaitsFollowed } from '../cut-waits.ts';
import type { EngineVerdict } from '../engine.ts';
import type { Reachable } from './reachable.ts';
import { Relation } from './relation.ts';

/** A state is left out if one step ends all waits of each caller. */
export function withCutWaitsOfSets(
  verdict: EngineVerdict,
  { layout, beyond }: Reachable,
  maxStates: number,
): EngineVerdict {
  const { sets, moves, faults } = layout;
  const cut = sets.filter(0, (left) => left === 0)(beyond);
  let blocked = empty;
  for (const [at, { caller, states }] of moves.tables.callers.entries()) {
    const own = moves.serviceCount + at;
    const waitsIn = (state: number) => unlimitedWaits(caller, states[state] as CallerState);
    const waiting = layout.where(cut, own, (state) => waitsIn(state).length > 0);
    const ending = new Relation(layout, {
      stays: true,
      step: (step, column, from) =>
        column === own && waitsIn(from).every((call) => endsWait(step, caller, call)),
    });
    blocked = sets.union(blocked, sets.difference(waiting, ending.image(waiting)));
  }
  if (layout.count(blocked) > maxStates) return verdict;
  function* rows() {
    for (const row of sets.rows(blocked)) yield layout.columnsOf(row);
  }
  return withCutWaitsFollowed(verdict, moves.tables, faults, rows());
}
