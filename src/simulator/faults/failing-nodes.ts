/** Finds the nodes that may crash. A system's `boundary` can exclude a node from failing. */
import { memoize } from '../../model/data/memoize.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import { apply, initialState } from '../../model/relation/relation.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import type { Instance } from '../../model/system/instance.ts';

/**
 * The nodes whose crash leaves the initial state within the system's `boundary`, outside which no property is checked.
 */
export const failingNodes = memoize((instance: Instance): readonly NodeId[] => {
  const ids = instance.nodes.map(({ id }) => id);
  const { boundary } = instance.system;
  if (boundary === undefined) return ids;
  const { state } = initialState(instance);
  const isWithinBoundary = (node: NodeId): boolean => {
    const crashed = viewOf(instance, apply(instance, state, { type: 'crash', node }).state);
    try {
      return boundary(crashed);
    } catch {
      // The predicate throws if it reads the context of the crashed process. Such a predicate is not meant to exclude
      // crashes, so the node may fail.
      return true;
    }
  };
  return ids.filter(isWithinBoundary);
});
