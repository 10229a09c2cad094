/** Swarm runs of Raft with membership changes are safe, and every blocked run has a reason. */
import { expect } from 'vitest';
import { type AnySystem, run, swarm } from '../../../src/index.ts';
import { raftMembers } from '../../../src/protocols/index.ts';
import type { Observed } from '../../../src/protocols/logs/raft/observer.ts';
import { soakSeeds } from '../../seeds.ts';

/** The sequences of membership changes, each with its parameters. */
const changeSequences = [
  { orders: '+s4 -s1 >s2 =s3,s4,s5' },
  { orders: '=s3,s4,s5 =s1,s2 >s1', snapshotEvery: 2 },
  { orders: '>s2 >s3 >s1 +s4 >s4', preVote: false, checkQuorum: false },
  { orders: '+s4 +s5 -s1 -s2 -s3', catchUpRounds: 2, snapshotEvery: 1 },
  { orders: '-s1 -s2 =s2,s3,s4,s5 +s1', preVote: false, checkQuorum: false },
] as const;

/** Runs a swarm profile for each seed from `firstSeed`. Counts the outcomes and the events that occurred. */
export function expectMembersExplained(seeds: number, firstSeed = 1): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = (subject: string): void => void counts.set(subject, (counts.get(subject) ?? 0) + 1);
  for (const seed of soakSeeds(seeds, firstSeed)) {
    const parameters = changeSequences[
      seed % changeSequences.length
    ] as (typeof changeSequences)[number];
    const profile = swarm(raftMembers as AnySystem, seed, { parameters });
    // Changes run sequentially, so a run that is unfinished at the horizon gets ten more seconds.
    const runUntil = (horizonMs: number) =>
      run(raftMembers as AnySystem, { seed, parameters, ...profile, horizonMs });
    const firstRun = runUntil(profile.horizonMs);
    const result = ['stuck', 'unknown'].includes(firstRun.outcome)
      ? runUntil(profile.horizonMs + 10_000)
      : firstRun;
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    count(result.outcome);
    const { marks } = result.metrics;
    if ((marks['transfer given up'] ?? 0) > 0) count('transfer given up');
    if ((marks.installed ?? 0) > 0) count('snapshot installed');
    const { leaders, entries: applied } = result.end.observed as Observed;
    if (Object.keys(leaders).length > 1) count('several leaders');
    const configurations = Object.values(applied).flatMap(({ voters }) => voters ?? []);
    if (configurations.length > 0) count('members changed');
    if (Object.values(applied).some(({ voters }) => voters?.length === 2)) count('joint');
  }
  return counts;
}
