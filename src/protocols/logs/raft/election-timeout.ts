/** The randomized election timeout (Raft 5.2), which a scenario can bias to choose its first leaders. */
import { constant, type Distribution, uniform } from '../../../model/data/distribution.ts';
import type { Address } from '../../../model/machine/effects.ts';
import type { ServerContext } from './core/state.ts';

/**
 * The first candidate of the next term gets the shortest timeout, and the others draw from the upper half of the range.
 * Raft could have drawn each of these timeouts and none is ignored, so another server takes over if that one fails.
 */
export function electionTimeout(
  minMs: number,
  maxMs: number,
  firstCandidates: readonly (readonly Address[])[],
): Distribution | ((server: { readonly context: ServerContext }) => Distribution) {
  const unbiased = uniform(minMs, maxMs);
  if (firstCandidates.length === 0) return unbiased;
  const [early, late] = [constant(minMs), uniform((minMs + maxMs) / 2, maxMs)];
  return ({ context: { self, term } }) => {
    const first = firstCandidates[term] ?? [];
    if (first.length === 0) return unbiased;
    return first.includes(self) ? early : late;
  };
}
