/** Swarm runs of linear and tree two-phase commit are safe, and every blocked run has a reason. */
import { expect } from 'vitest';
import { type AnySystem, run, swarm } from '../../../src/index.ts';
import { soakSeeds } from '../../seeds.ts';

/**
 * Runs a swarm profile for each seed from 1, varying sizes, votes, the termination protocol and the parameters from
 * `extraParameters`. Expects all properties to hold, and a reason for every blocked process. Counts outcomes and decisions.
 */
export function expectRelativeExplained(
  system: AnySystem,
  seeds: number,
  extraParameters = (_seed: number): Readonly<Record<string, number>> => ({}),
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = (subject: string): void => {
    counts.set(subject, (counts.get(subject) ?? 0) + 1);
  };
  for (const seed of soakSeeds(seeds)) {
    const votes = seed % 3 === 0 ? 'yes' : 'any';
    const cooperative = seed % 2 === 0;
    const parameters = {
      participants: 1 + (seed % 6),
      votes,
      cooperative,
      ...extraParameters(seed),
    };
    const profile = swarm(system, seed, { parameters });
    const result = run(system, { seed, parameters, ...profile });
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    if (result.outcome === 'blocked') {
      expect(result.reason).toMatch(/in doubt and .* is (down|cut off)$|^a node is paused or/);
      const healFault = profile.faults.at(-1);
      expect(healFault?.fault === 'heal' && healFault.nodes, `seed ${seed}`).toBeDefined();
    }
    count(result.outcome);
    const { decided } = result.end.observed as { readonly decided: Record<string, string> };
    for (const decision of new Set(Object.values(decided))) count(decision);
  }
  return counts;
}
