/** The proofs of Multi-Paxos that take longest. */
import { expect, test } from 'vitest';
import { type AnySystem, check } from '../../src/index.ts';
import { multiPaxosOverSet } from '../../src/protocols/index.ts';

test('one leader, three servers', () => {
  const { verdict, complete, distinct } = check(multiPaxosOverSet as AnySystem, {
    parameters: { servers: 3, ballots: 1 },
    scope: { crashes: 0 },
    maxStates: 2_000_000,
  });
  console.log(distinct);
  expect([verdict, complete]).toEqual(['holds', true]);
});
