/** The proofs of three-phase commit that take longest. */
import { expect, test } from 'vitest';
import { type AnySystem, check } from '../../src/index.ts';
import { threePhaseCommit } from '../../src/protocols/index.ts';

test.each([
  { participants: 3, crashes: 2 },
  { participants: 2, crashes: 3 },
])('safe and non-blocking: $participants participants, $crashes crashes', (config) => {
  const { participants, crashes } = config;
  const { verdict, complete, distinct } = check(threePhaseCommit as AnySystem, {
    parameters: { participants, votes: 'yes' },
    scope: { crashes, duplication: false },
    maxStates: 10_000_000,
  });
  console.log(participants, crashes, distinct);
  expect([verdict, complete]).toEqual(['holds', true]);
});
