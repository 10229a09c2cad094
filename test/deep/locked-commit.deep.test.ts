/** The proofs of transactions under locks that take longest. */
import { expect, test } from 'vitest';
import { type AnySystem, check } from '../../src/index.ts';
import { lockedCommit } from '../../src/protocols/index.ts';

const system = lockedCommit as AnySystem;

test.each([
  { parameters: { clients: 2 }, timing: 'asynchronous', scope: { crashes: 0 } },
  {
    parameters: { clients: 2, order: 'opposite', participants: 2 },
    timing: 'synchronous',
    scope: { crashes: 1 },
  },
  { parameters: { clients: 3 }, timing: 'synchronous', scope: { crashes: 0 } },
  { parameters: { clients: 2, audit: true }, timing: 'synchronous', scope: { crashes: 1 } },
] as const)('all properties hold: $parameters, $timing, $scope', (config) => {
  const { verdict, complete, distinct } = check(system, { ...config, maxStates: 10_000_000 });
  console.log(JSON.stringify(config), distinct);
  expect([verdict, complete]).toEqual(['holds', true]);
});
