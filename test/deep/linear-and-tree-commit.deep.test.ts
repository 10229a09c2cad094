/** The proofs of linear and of tree two-phase commit that take longest. */
import { expect, test } from 'vitest';
import { type AnySystem, check } from '../../src/index.ts';
import { linearCommit, treeCommit } from '../../src/protocols/index.ts';

const reliable = { loss: false, duplication: false };
const oneCrash = { crashes: 1, ...reliable };

test.each([
  { of: linearCommit, parameters: { participants: 3 }, scope: { crashes: 1, loss: true } },
  { of: linearCommit, parameters: { participants: 2 }, scope: { crashes: 2, ...reliable } },
  { of: treeCommit, parameters: { participants: 3, votes: 'yes' }, scope: oneCrash },
  { of: treeCommit, parameters: { participants: 2, cooperative: true }, scope: oneCrash },
])('all properties hold: $of.name, $parameters, $scope', ({ of, parameters, scope }) => {
  const config = { parameters, scope, maxStates: 10_000_000 };
  const { verdict, complete, distinct } = check(of as AnySystem, config);
  console.log(of.name, parameters, scope, distinct);
  expect([verdict, complete]).toEqual(['holds', true]);
});
