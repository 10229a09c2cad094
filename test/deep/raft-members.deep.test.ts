/** The proofs and planted bugs of Raft with membership changes that take longest. */
import { expect, test } from 'vitest';
import { type AnySystem, check, type RunFile, replay, variant } from '../../src/index.ts';
import { raftMembersOverSet } from '../../src/protocols/index.ts';
import { largeBugs } from '../bugs/raft-membership-bugs.ts';
import { largeMembershipChecks } from '../protocols/raft/membership-configs.ts';

test.each(largeMembershipChecks)('%s', { timeout: 3_600_000 }, (subject, options) => {
  const { verdict, complete, distinct } = check(raftMembersOverSet as AnySystem, {
    ...options,
    store: 'fingerprints',
    maxStates: 20_000_000,
  });
  console.log(subject, distinct);
  expect([verdict, complete]).toEqual(['holds', true]);
});

test.each(largeBugs)(
  '$name: $mutation',
  { timeout: 3_600_000 },
  ({ name, variation, breaks, parameters, scope }) => {
    const broken = variant(raftMembersOverSet as AnySystem, name, variation) as AnySystem;
    const buggyResult = check(broken, { parameters, scope });
    const violated = buggyResult.properties.find(({ verdict }) => verdict === 'violated');
    expect(breaks).toContain(violated?.name);
    const { counterexample } = violated as { readonly counterexample: RunFile };
    expect(replay(broken, counterexample).violated).toContain(violated?.name);
    console.log(name, buggyResult.distinct);
    // Check the correct protocol on twice as many states as it took to find the bug, to show that the intact rule
    // prevents the violation.
    const maxStates = 2 * buggyResult.distinct;
    const correctResult = check(raftMembersOverSet as AnySystem, { parameters, scope, maxStates });
    expect(correctResult.properties.filter(({ verdict }) => verdict === 'violated')).toEqual([]);
  },
);
