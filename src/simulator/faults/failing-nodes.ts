/** Finds the nodes that may crash. A system's `boundary` can exclude a node from failing. */
import type { NodeId } from '../../model/machine/effects.ts';
import { apply, initialState } from '../../model/relation/relation.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import type { Instance } from '../../model/system/instance.ts';

/** The nodes whose crash stays within the system's `boundary`. No property is checked outside it. */
export function failingNodes(instance: Instance): readonly NodeId[] {
  const ids = instance.nodes.map(({ id }) => id);
  const { boundary } = instance.system;
  if (boundary === undefined) return ids;
  const { state } = initialState(instance);
  const isWithinBoundary = (node: NodeId): boolean => {
    const crashed = viewOf(instance, apply(instance, state, { type: 'crash', node }).state);
    try {
      return boundary(crashed);
    } catch {
      // The predicate threw because it reads the context of a crashed process, so it does not restrict which nodes may
      // fail.
      return true;
    }
  };
  return ids.filter(isWithinBoundary);
}
