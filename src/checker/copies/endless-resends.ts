/** Tells whether a system can fill every limit on the copies of a message. */
import { withBudget } from '../search/budget.ts';
import { edgesOnCycles } from '../search/components.ts';
import type { Moves } from '../states/moves.ts';

/** Whether some node, by the moves that a search has seen, can send forever without receiving anything. */
export function resendsEndlessly(moves: Moves): boolean {
  return moves.instance.nodes.some(({ index }) => {
    const edges = Array.from({ length: moves.stateCountOf(index) }, (_, source) => {
      const {
        steps = [],
        operations = [],
        expirations = [],
      } = moves.cachedMoves(index, source).local ?? {};
      return [...steps, ...operations, ...expirations.map(({ move }) => move)].map(
        ({ uninterrupted: { next, sends } }) => ({ source, target: next, sends }),
      );
    }).flat();
    return withBudget(undefined, () => edgesOnCycles(edges))?.some(({ sends }) => sends.length > 0);
  });
}
