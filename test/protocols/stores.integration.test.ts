/**
 * Both replicated stores under the same workload and the same kinds of faults; 2,000 profiles are in the deep suite.
 */
import { expect, test } from 'vitest';
import type { AnySystem } from '../../src/index.ts';
import { kvMultiPaxos, kvRaft } from '../../src/protocols/index.ts';
import { expectIfPinned } from '../seeds.ts';
import { appliedByMultiPaxos, appliedByRaft, expectStore, swarmRunOfStore } from './stores.ts';

test.each([
  ['kv-raft', kvRaft as AnySystem, appliedByRaft, 20],
  ['kv-multi-paxos', kvMultiPaxos as AnySystem, appliedByMultiPaxos, 30],
] as const)(
  '%s is linearizable, loses no acknowledged write, and blocks only for a stated reason',
  (_, system, appliedBy, seeds) => {
    const counts = expectStore(system, appliedBy, seeds);
    for (const subject of ['writes kept', 'retried', 'partition', 'crash', 'pause', 'failed-write'])
      expectIfPinned(counts.get(subject) ?? 0, subject).toBeGreaterThan(1);
  },
);

test('a client that stays cut off does not keep the servers of kv-multi-paxos busy forever', () => {
  expect(swarmRunOfStore(kvMultiPaxos as AnySystem, 43).outcome).toBe('blocked');
  // With seed 71, a client can reach only a follower.
  expect(swarmRunOfStore(kvMultiPaxos as AnySystem, 71).outcome).toBe('blocked');
});
