/**
 * Swarm tests of replicated stores. Clients read and write random keys during partitions, crashes, pauses, clock faults
 * and disk failures, which then heal. The history must be linearizable, and no acknowledged write may be lost.
 */
import { expect } from 'vitest';
import { type AnySystem, exponential, type Run, run, swarm } from '../../src/index.ts';
import { acknowledgedWrites, writesIn } from '../../src/protocols/index.ts';
import type { ServerContext as ServerOfMultiPaxos } from '../../src/protocols/logs/multi-paxos/server-state.ts';
import type { ServerContext as ServerOfRaft } from '../../src/protocols/logs/raft/core/state.ts';
import { soakSeeds } from '../seeds.ts';

/** Each client's operations: three writes for every two reads, on a few keys, at random times. */
export const storeWorkload = [
  {
    loop: 'closed',
    think: exponential(60),
    mix: [
      { operation: { type: 'PUT' }, weight: 1 },
      { operation: { type: 'APPEND' }, weight: 2 },
      { operation: { type: 'GET' }, weight: 2 },
    ],
    fields: { key: { kind: 'uniform', keys: 2 }, value: { kind: 'serial' } },
    operations: 8,
  },
] as const;

/** c1 only reads, so no write takes it back to the leader. */
const workloadWithReader = [
  {
    ...storeWorkload[0],
    processes: ['c1'],
    mix: [{ operation: { type: 'GET' }, weight: 1 }],
    operations: 24,
  },
  { ...storeWorkload[0], processes: ['c2', 'c3'] },
] as const;

/** A run under the swarm profile of a seed. */
export function swarmRunOfStore(system: AnySystem, seed: number, { hasReader = false } = {}): Run {
  const parameters = { servers: seed % 2 === 0 ? 3 : 5, clients: 3 };
  const profile = swarm(system, seed, { parameters });
  const workload = hasReader ? workloadWithReader : storeWorkload;
  const runUntil = (horizonMs: number, faults = profile.faults): Run =>
    run(system, { seed, parameters, ...profile, faults, horizonMs, workload });
  const firstRun = runUntil(profile.horizonMs);
  if (firstRun.outcome !== 'stuck') return firstRun;
  // Give more time to a run that is merely slow, because of a slow disk or many elections.
  const finalRun = runUntil(profile.horizonMs + 60_000);
  const isSafe = finalRun.properties.every(({ verdict }) => verdict === 'holds');
  if (finalRun.outcome !== 'stuck' || !isSafe) return finalRun;
  // A disk that stays slower than the election timeout breaks Raft's timing requirement (5.6): a new term starts before
  // the votes are durable.
  const withoutSlowDisks = profile.faults.filter(({ fault }) => fault !== 'slow-disk');
  return runUntil(profile.horizonMs + 60_000, withoutSlowDisks);
}

/** Returns the commands that a server has applied, given its context. */
export type AppliedBy = (context: unknown) => readonly unknown[];

/**
 * The acknowledged writes missing from any live server with the longest applied log. If no server is up, every
 * acknowledged write counts as lost.
 */
export function lostWrites(result: Run, appliedBy: AppliedBy): readonly string[] {
  const logs = result.end.all
    .filter(({ address }) => address.startsWith('s'))
    .flatMap((server) => (server.up ? [appliedBy(server.context)] : []));
  const longest = Math.max(0, ...logs.map((log) => log.length));
  const writeSets = logs
    .filter((log) => log.length === longest)
    .map((log) => writesIn(log as never));
  return acknowledgedWrites(result.end.history).filter(
    (write) => writeSets.length === 0 || writeSets.some((writeSet) => !writeSet.has(write)),
  );
}

/** Runs a swarm profile for each seed from 1, expects the guarantees of a store, and counts the outcomes. */
export function expectStore(
  system: AnySystem,
  appliedBy: AppliedBy,
  seeds: number,
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const count = (subject: string): void => {
    counts.set(subject, (counts.get(subject) ?? 0) + 1);
  };
  for (const seed of soakSeeds(seeds)) {
    const result = swarmRunOfStore(system, seed);
    expect([result.verdict, result.outcome === 'stuck'], `seed ${seed}`).toEqual(['holds', false]);
    count(result.outcome);
    if (result.outcome === 'recovered') {
      expect(lostWrites(result, appliedBy), `seed ${seed}`).toEqual([]);
      if (acknowledgedWrites(result.end.history).length > 0) count('writes kept');
    }
    for (const kind of new Set(result.faults.map(({ fault }) => fault))) count(kind);
    if (result.metrics.operations.attempts > result.metrics.operations.invoked) count('retried');
  }
  return counts;
}

export const appliedByRaft: AppliedBy = (context) => {
  const { log, applied } = context as ServerOfRaft;
  return log.slice(0, applied).map((entry) => (entry.type === 'command' ? entry.command : null));
};

export const appliedByMultiPaxos: AppliedBy = (context) => (context as ServerOfMultiPaxos).log;
