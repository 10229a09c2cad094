/** The proofs of quorum three-phase commit and of E3PC that take longest. */
import { describe, expect, test } from 'vitest';
import { assign } from 'xstate';
import { type AnySystem, type CheckOptions, check, variant } from '../../src/index.ts';
import { enhancedThreePhaseCommit, quorumThreePhaseCommit } from '../../src/protocols/index.ts';

const systems = [
  quorumThreePhaseCommit,
  enhancedThreePhaseCommit,
] as unknown as readonly AnySystem[];

describe.each(systems)('$name', (system) => {
  const allVoteYes = (participants: number, elections: number) => ({
    participants,
    elections,
    votes: 'yes',
  });
  const reliable = { loss: false, duplication: false };
  const proofs: readonly (readonly [string, CheckOptions])[] = [
    [
      '2 participants, losses and copies, 1 crash, 1 election',
      { parameters: allVoteYes(2, 1), scope: { crashes: 1 } },
    ],
    [
      '2 participants, losses and copies, 2 elections',
      { parameters: allVoteYes(2, 2), scope: { crashes: 0 } },
    ],
    [
      '2 participants, losses and copies, 1 partition, 1 election',
      { parameters: allVoteYes(2, 1), scope: { crashes: 0, partitions: 1 } },
    ],
    [
      '3 participants, 1 crash, where time-outs are true, and any votes',
      {
        parameters: { participants: 3 },
        timing: 'synchronous',
        scope: { crashes: 1, ...reliable },
      },
    ],
  ];
  test.each(proofs)('is safe and AC5 holds: %s', (name, config) => {
    const { verdict, complete, distinct } = check(system, { ...config, maxStates: 10_000_000 });
    console.log(system.name, name, distinct);
    expect([verdict, complete]).toEqual(['holds', true]);
  });

  test('a coordinator that never queries a site again after its acknowledgement may not learn the decision', () => {
    const withoutInquiries = variant(system, 'asks-no-more', {
      provide: { coordinator: { actions: { inquireOfAcknowledged: assign({}) } } },
    });
    const { properties } = check(withoutInquiries, {
      parameters: allVoteYes(2, 1),
      scope: { crashes: 0, partitions: 1 },
    });
    const violated = properties.filter(({ verdict }) => verdict === 'violated');
    expect(violated.map(({ name }) => name)).toEqual(['decision spreads']);
  });
});
