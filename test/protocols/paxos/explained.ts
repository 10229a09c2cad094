/** Swarm runs of Paxos within its fault model are safe, and every blocked run has a reason. */
import { expect } from 'vitest';
import { run, swarm } from '../../../src/index.ts';
import { paxos } from '../../../src/protocols/index.ts';
import { soakSeeds } from '../../seeds.ts';

/**
 * Runs a swarm profile for each seed from 1, varying sizes, placements and quorums. Expects all invariants to hold and
 * every blocked process to have a reason. Counts outcomes and values.
 */
export function expectExplained(seeds: number): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = (subject: string): void => {
    counts.set(subject, (counts.get(subject) ?? 0) + 1);
  };
  for (const seed of soakSeeds(seeds)) {
    const flexible = seed % 7 === 0;
    const parameters = {
      proposers: 1 + (seed % 3),
      acceptors: flexible ? 4 : 3 + 2 * (seed % 2),
      learners: seed % 4,
      placement: seed % 5 === 0 ? ('together' as const) : ('apart' as const),
      thrifty: seed % 6 === 0,
      ...(flexible && { phase1Quorum: 3, phase2Quorum: 2 }),
    };
    const result = run(paxos, { seed, parameters, ...swarm(paxos, seed, { parameters }) });
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    if (result.outcome === 'blocked')
      expect(result.reason, `seed ${seed}`).toMatch(
        /reaches \d of \d acceptors, and phase \d needs \d|reaches no node that knows|^a node is paused or/,
      );
    count(result.outcome);
    const { decided } = result.end.observed as { readonly decided: Record<string, string> };
    for (const value of new Set(Object.values(decided))) count(value);
  }
  return counts;
}
