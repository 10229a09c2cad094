/** The proofs of Raft that take longest. */
import { expect, test } from 'vitest';
import { type AnySystem, check } from '../../src/index.ts';
import { raftOverSet } from '../../src/protocols/index.ts';
import { incompleteChecks, largeChecks } from '../protocols/raft/check-configs.ts';

test.each(largeChecks)('%s', { timeout: 3_600_000 }, (subject, options) => {
  const { verdict, complete, distinct } = check(raftOverSet as AnySystem, {
    ...options,
    store: 'fingerprints',
    maxStates: 20_000_000,
  });
  console.log(subject, distinct);
  expect([verdict, complete]).toEqual(['holds', true]);
});

test.each(incompleteChecks)(
  '%s: no violation in the first 300,000 states',
  { timeout: 3_600_000 },
  (_, options) => {
    const { properties } = check(raftOverSet as AnySystem, {
      ...options,
      store: 'fingerprints',
      maxStates: 300_000,
    });
    expect(properties.filter(({ verdict }) => verdict === 'violated')).toEqual([]);
  },
);
