/** Names the states of machines that lie beyond a bounded proof, which then says nothing about them. */
import type { AnyStateNode, StateValue } from 'xstate';
import { joinWithAnd } from '../model/data/join-with-and.ts';
import { definitionOf } from '../model/node/node.ts';
import type { Remark } from './remarks.ts';
import type { Moves } from './states/moves.ts';

export function unenteredStates(moves: Moves): readonly Remark[] {
  const roots = new Set<AnyStateNode>();
  // Replicas may have a machine each, so states are told apart by their ids.
  const entered = new Set<string>();
  const enter = (node: AnyStateNode, value: StateValue): void => {
    entered.add(node.id);
    for (const [key, inner = {}] of Object.entries(
      typeof value === 'string' ? { [value]: {} } : value,
    ))
      enter(node.states[key] as AnyStateNode, inner);
  };
  for (const definition of moves.instance.nodes)
    for (let id = 0; id < moves.stateCountOf(definition.index); id++) {
      // The target of a step beyond the bounds has an id too, but was never expanded.
      if (moves.cachedMoves(definition.index, id).local === undefined) continue;
      for (const { address, state } of moves.node(definition.index, id).running) {
        const { root } = definitionOf(definition, address).process.machine;
        roots.add(root);
        enter(root, state.snapshot.value);
      }
    }
  const missedBelow = (node: AnyStateNode): readonly string[] =>
    (Object.values(node.states) as AnyStateNode[]).flatMap((child) =>
      entered.has(child.id)
        ? missedBelow(child)
        : isTransient(child)
          ? []
          : child.id.replace('(machine).', ''),
    );
  const subjects = [...new Set([...roots].flatMap(missedBelow))];
  if (subjects.length === 0) return [];
  const message = `Within these bounds, no step ends in the ${subjects.length === 1 ? 'state' : 'states'} ${joinWithAnd(subjects)}, so the proof says nothing about what happens there.`;
  return [{ kind: 'never-entered', processes: [], subjects, message }];
}

/** Whether a step can pass through the state without a trace. A final state ends its parent or its process. */
const isTransient = ({ type, always = [] }: AnyStateNode): boolean =>
  type === 'history' || type === 'final' || always.some(({ guard }) => guard === undefined);
