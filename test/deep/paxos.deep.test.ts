/** The proofs of Paxos that take longest. */
import { expect, test } from 'vitest';
import { type AnySystem, type CheckOptions, check } from '../../src/index.ts';
import { paxosOverSet } from '../../src/protocols/index.ts';

const configs: readonly (readonly [string, CheckOptions])[] = [
  ['3 acceptors and 2 proposers on shared nodes, 1 crash', { scope: { crashes: 1 } }],
  [
    '3 acceptors and 2 proposers on nodes of their own',
    { parameters: { placement: 'apart' }, scope: { crashes: 0 } },
  ],
  [
    '2 acceptors and 2 proposers on nodes of their own, 1 crash',
    { parameters: { acceptors: 2, placement: 'apart' }, scope: { crashes: 1 } },
  ],
  [
    '3 acceptors and 1 proposer on shared nodes, 1 crash',
    { parameters: { proposers: 1 }, scope: { crashes: 1 } },
  ],
];

test.each(configs)('safe and non-blocking: %s', (subject, options) => {
  const { verdict, complete, distinct } = check(paxosOverSet as AnySystem, {
    ...options,
    maxStates: 12_000_000,
  });
  console.log(subject, distinct);
  expect([verdict, complete]).toEqual(['holds', true]);
});

test('4 acceptors, quorums of 3 and 2, 2 proposers: no violation in the first million states', () => {
  const { properties } = check(paxosOverSet as AnySystem, {
    parameters: { acceptors: 4, phase1Quorum: 3, phase2Quorum: 2 },
    scope: { crashes: 0 },
    maxStates: 1_000_000,
  });
  expect(properties.filter(({ verdict }) => verdict === 'violated')).toEqual([]);
});
