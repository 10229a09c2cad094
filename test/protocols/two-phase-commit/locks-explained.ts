/** Swarm runs of transactions under locks are serializable, and every blocked run has a reason. */
import { expect } from 'vitest';
import { type AnySystem, run, swarm } from '../../../src/index.ts';
import { lockedCommit } from '../../../src/protocols/index.ts';
import { soakSeeds } from '../../seeds.ts';

const system = lockedCommit as AnySystem;

/** Runs a swarm profile for each seed, varying sizes, lock orders and audits. Counts outcomes and decisions. */
export function expectLocksExplained(seeds: number): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = (subject: string): void => {
    counts.set(subject, (counts.get(subject) ?? 0) + 1);
  };
  for (const seed of soakSeeds(seeds)) {
    const parameters = {
      clients: 1 + (seed % 4),
      participants: 2 + (seed % 2),
      transactions: 1 + (seed % 4),
      rows: 1 + (seed % 3),
      order: seed % 2 === 0 ? 'same' : 'opposite',
      audit: seed % 5 === 0,
    };
    const result = run(system, { seed, parameters, ...swarm(system, seed, { parameters }) });
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    if (result.outcome === 'blocked')
      expect(result.reason).toMatch(/in doubt and c\d+ is (down|cut off)$|^a node is paused or/);
    count(result.outcome);
    const { decided } = result.end.observed as { readonly decided: Record<string, string> };
    for (const decision of new Set(Object.values(decided))) count(decision);
    for (const { name, exercised } of result.properties) if (exercised) count(name);
  }
  return counts;
}
