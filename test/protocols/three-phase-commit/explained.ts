/** Swarm runs of three-phase commit within its fault model are safe, and every blocked run has a reason. */
import { expect } from 'vitest';
import { run, swarm } from '../../../src/index.ts';
import { threePhaseCommit } from '../../../src/protocols/index.ts';
import { soakSeeds } from '../../seeds.ts';

/**
 * Runs a swarm profile for each seed from 1, with temporary and permanent crashes, duplicates and short delays only,
 * since the system assumes synchronous timing and a lossless network. Expects AC1 to AC3, and blocking only after a
 * total failure. Counts outcomes and decisions.
 */
export function expectExplained(seeds: number): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = (subject: string): void => {
    counts.set(subject, (counts.get(subject) ?? 0) + 1);
  };
  for (const seed of soakSeeds(seeds)) {
    const votes = seed % 3 === 0 ? ('yes' as const) : ('any' as const);
    const parameters = { participants: 1 + (seed % 5), votes };
    const result = run(threePhaseCommit, {
      seed,
      parameters,
      ...swarm(threePhaseCommit, seed, { parameters }),
    });
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    if (result.outcome === 'blocked')
      expect(result.reason, `seed ${seed}`).toMatch(/back in doubt and .* may have failed last$/);
    count(result.outcome);
    const { decided } = result.end.observed as { readonly decided: Record<string, string> };
    for (const decision of new Set(Object.values(decided))) count(decision);
  }
  return counts;
}
