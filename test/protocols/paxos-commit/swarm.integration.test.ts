/** Paxos Commit and its faster variant under swarm profiles, in all placements. */
import { expect, test } from 'vitest';
import { type AnySystem, run, swarm } from '../../../src/index.ts';
import { fasterPaxosCommit, paxosCommit } from '../../../src/protocols/index.ts';
import { expectIfPinned, soakSeeds } from '../../seeds.ts';

const systems: readonly AnySystem[] = [paxosCommit, fasterPaxosCommit];
const placements = ['apart', 'leader-is-acceptor', 'co-located'] as const;

test.each(systems)('$name: AC1 to AC3 hold and no run is stuck under swarm profiles', (system) => {
  const counts = new Map<string, number>();
  const count = (subject: string): void => {
    counts.set(subject, (counts.get(subject) ?? 0) + 1);
  };
  for (const seed of soakSeeds(200)) {
    const parameters = {
      participants: 1 + (seed % 5),
      votes: seed % 3 === 0 ? 'yes' : 'any',
      acceptorFailures: seed % 4 === 0 ? 2 : seed % 2,
      leaders: 1 + (seed % 3),
      placement: placements[Math.floor(seed / 7) % 3],
      bundled: seed % 11 !== 0,
    };
    const result = run(system, { seed, parameters, ...swarm(system, seed, { parameters }) });
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    if (result.outcome === 'blocked')
      expect(result.reason, `seed ${seed}`).toMatch(
        /in doubt and reach(es)? no leader that reaches a majority|^a node is paused or/,
      );
    count(result.outcome);
    const { decided } = result.end.observed as { readonly decided: Record<string, string> };
    for (const decision of new Set(Object.values(decided))) count(decision);
  }
  for (const subject of ['recovered', 'blocked', 'commit', 'abort'])
    expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(0);
});
