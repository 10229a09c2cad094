/** Swarm profiles of primary-backup: no property is violated, and every blocked run has a reason. */
import { type AnySystem, run, swarm } from 'counterpoint';
import { primaryBackup } from 'counterpoint/protocols';
import { expect } from 'vitest';
import { soakSeeds } from '../../seeds.ts';

const system = primaryBackup as AnySystem;

/** Longer intervals than the defaults, since servers keep pinging until the run ends. */
export const parameters = { operations: 2, pingMs: 100, checkMs: 150 };

/** Counts the outcomes of the swarm profiles, and the runs in which the view server changed views after a failure. */
export function expectExplained(profiles: number): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = (subject: string) => counts.set(subject, (counts.get(subject) ?? 0) + 1);
  for (const seed of soakSeeds(profiles)) {
    const profile = swarm(system, seed, { parameters });
    const runUntil = (horizonMs: number) =>
      run(system, { seed, parameters, ...profile, horizonMs });
    const firstRun = runUntil(profile.horizonMs);
    // Extend the horizon if a fault came too late for the run to settle.
    const result = firstRun.outcome === 'unknown' ? runUntil(profile.horizonMs + 10_000) : firstRun;
    expect(result.verdict, `seed ${seed}`).toBe('holds');
    expect(['recovered', 'blocked'], `seed ${seed}`).toContain(result.outcome);
    count(result.outcome);
    const { view } = result.end.observed as { view: { number: number } };
    if (view.number > 2) count('went on');
  }
  return counts;
}
