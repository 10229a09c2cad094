/** Swarm runs of Multi-Paxos within its fault model are safe, and every blocked run has a reason. */
import { expect } from 'vitest';
import { type Run, run, swarm } from '../../../src/index.ts';
import { multiPaxos } from '../../../src/protocols/index.ts';
import { soakSeeds } from '../../seeds.ts';

/** Runs a swarm profile for each seed from 1, varying sizes and quorums. Counts outcomes and log lengths. */
export function expectExplained(seeds: number, groupCommit = false): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = (subject: string): void => {
    counts.set(subject, (counts.get(subject) ?? 0) + 1);
  };
  for (const seed of soakSeeds(seeds)) {
    const flexible = seed % 7 === 0;
    const parameters = {
      groupCommit,
      servers: flexible ? 4 : 3 + 2 * (seed % 2),
      clients: 1 + (seed % 3),
      commands: 1 + (seed % 4),
      ...(flexible && { phase1Quorum: 3, phase2Quorum: 2 }),
    };
    const profile = swarm(multiPaxos, seed, { parameters });
    const runUntil = (horizonMs: number): Run =>
      run(multiPaxos, { seed, parameters, ...profile, horizonMs });
    const firstRun = runUntil(profile.horizonMs);
    // A slow disk takes seconds per record, so give a run that is merely slow more time.
    const result = ['stuck', 'unknown'].includes(firstRun.outcome)
      ? runUntil(profile.horizonMs + 60_000)
      : firstRun;
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    if (result.outcome === 'blocked')
      expect(result.reason, `seed ${seed}`).toMatch(
        /no (server|leader) that reaches a quorum$|^a node is paused or/,
      );
    count(result.outcome);
    const { applied } = result.end.observed as {
      readonly applied: Record<string, readonly string[]>;
    };
    const longest = Object.values(applied).reduce((a, b) => (b.length > a.length ? b : a), []);
    count(longest.length > 0 ? 'applied' : 'nothing applied');
    if (longest.includes('null')) count('no-op');
    if (result.properties.every(({ exercised }) => exercised)) count('all exercised');
  }
  return counts;
}
