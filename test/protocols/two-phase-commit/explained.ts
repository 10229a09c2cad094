/** Swarm runs of the two-phase commit family are safe, and every blocked run has a reason. */
import { expect } from 'vitest';
import { run, type System, swarm } from '../../../src/index.ts';
import type { twoPhaseCommit } from '../../../src/protocols/index.ts';
import { soakSeeds } from '../../seeds.ts';

type Family =
  typeof twoPhaseCommit extends System<infer P, infer N, infer O> ? System<P, N, O> : never;

/**
 * Runs a swarm profile for each seed from 1, varying the size (up to five), the votes and the termination protocol.
 * `readersOf` gives the number of read-only participants, by default none. Expects AC1 to AC3, and a reason for every
 * blocked process. Counts outcomes and decisions.
 */
export function expectExplained(
  system: Family,
  seeds: number,
  readersOf = (_participants: number): number => 0,
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = (subject: string): void => {
    counts.set(subject, (counts.get(subject) ?? 0) + 1);
  };
  for (const seed of soakSeeds(seeds)) {
    const participants = 1 + (seed % 5);
    const parameters = {
      participants,
      readers: readersOf(participants),
      votes: seed % 3 === 0 ? ('yes' as const) : ('any' as const),
      cooperative: seed % 2 === 0,
    };
    const profile = swarm(system, seed, { parameters });
    const result = run(system, { seed, parameters, ...profile });
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    if (result.outcome === 'blocked') {
      expect(result.reason).toMatch(/^p\d.* in doubt and the coordinator is|^a node is paused or/);
      const healFault = profile.faults.at(-1);
      expect(healFault?.fault === 'heal' && healFault.nodes, `seed ${seed}`).toBeDefined();
    }
    count(result.outcome);
    const { decided } = result.end.observed as { readonly decided: Record<string, string> };
    for (const decision of new Set(Object.values(decided))) count(decision);
  }
  return counts;
}
