/** A thousand swarm profiles of Multi-Paxos, and the proofs that take longest. */
import { expect, test } from 'vitest';
import { type AnySystem, check } from '../../src/index.ts';
import { multiPaxosOverSet } from '../../src/protocols/index.ts';
import { expectExplained } from '../protocols/multi-paxos/explained.ts';

test.each([false, true])(
  'the invariants hold and no run is stuck under 1,000 swarm profiles, groupCommit=%s',
  (groupCommit) => {
    const counts = expectExplained(1000, groupCommit);
    console.log(Object.fromEntries(counts));
    for (const subject of ['recovered', 'blocked', 'applied', 'all exercised'])
      expect(counts.get(subject) ?? 0, subject).toBeGreaterThan(10);
  },
);

test('one leader, three servers', () => {
  const { verdict, complete, distinct } = check(multiPaxosOverSet as AnySystem, {
    parameters: { servers: 3, ballots: 1 },
    scope: { crashes: 0 },
    maxStates: 2_000_000,
  });
  console.log(distinct);
  expect([verdict, complete]).toEqual(['holds', true]);
});
