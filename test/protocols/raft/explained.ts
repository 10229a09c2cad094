/** Swarm runs of Raft are safe, and every blocked run has a reason. */
import { expect } from 'vitest';
import { type Run, run, swarm } from '../../../src/index.ts';
import { raft } from '../../../src/protocols/index.ts';
import { soakSeeds } from '../../seeds.ts';

/**
 * Runs a swarm profile for each seed from 1: lost, duplicated and delayed messages, partitions, crashes, pauses and
 * clock faults, then healing. Expects safety, and a reason for every blocked process. Counts outcomes.
 */
export function expectExplained(
  servers: number,
  seeds: number,
  overrides: { readonly snapshotEvery?: number } = {},
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const seed of soakSeeds(seeds)) {
    const parameters = { servers, clients: 1 + (seed % 2), ...overrides };
    const profile = swarm(raft, seed, { parameters });
    // Three seconds after the last fault are enough, since elections and responses take a few timeouts.
    const horizonMs = Math.min(profile.horizonMs, 4000);
    const runUntil = (untilMs: number, faults = profile.faults): Run =>
      run(raft, { seed, parameters, ...profile, faults, horizonMs: untilMs });
    const firstRun = runUntil(horizonMs);
    // Give more time to a run that is merely slow, because of a slow disk or many elections.
    const finalRun = ['stuck', 'unknown'].includes(firstRun.outcome)
      ? runUntil(horizonMs + 60_000)
      : firstRun;
    // A disk that stays slower than the election timeout breaks Raft's timing requirement (5.6): a new term starts
    // before the votes are durable.
    const withoutSlowDisks = profile.faults.filter(({ fault }) => fault !== 'slow-disk');
    const isSafe = finalRun.properties.every(({ verdict }) => verdict === 'holds');
    const result =
      finalRun.outcome === 'stuck' && isSafe
        ? runUntil(horizonMs + 60_000, withoutSlowDisks)
        : finalRun;
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    counts.set(result.outcome, (counts.get(result.outcome) ?? 0) + 1);
    if ((result.metrics.marks.installed ?? 0) > 0)
      counts.set('snapshot installed', (counts.get('snapshot installed') ?? 0) + 1);
    const { leaders } = result.end.observed as { readonly leaders: object };
    if (Object.keys(leaders).length > 1)
      counts.set('several leaders', (counts.get('several leaders') ?? 0) + 1);
  }
  return counts;
}
