/** Weighted quorums, invalid quorums, and agreement when a partition splits the sites evenly. */
import { describe, expect, test } from 'vitest';
import { type AnySystem, check, run, UserError, variant } from '../../../src/index.ts';
import { quorumThreePhaseCommit } from '../../../src/protocols/index.ts';
import matrix from '../../calibration/fault-matrix.json' with { type: 'json' };

const system = quorumThreePhaseCommit as AnySystem;
type ParameterValues = Readonly<Record<string, number | string>>;

/** The quorums of a run, or the error message that rejects them. */
function quorums(parameters: ParameterValues): readonly number[] | string {
  try {
    const { end } = run(system, { seed: 1, parameters: { votes: 'yes', ...parameters } });
    const coordinator = end.all.find(({ address }) => address === 'coordinator');
    const { context } = coordinator as unknown as { readonly context: Record<string, number> };
    return [context.commitQuorum ?? 0, context.abortQuorum ?? 0];
  } catch (error) {
    if (error instanceof UserError) return error.message;
    throw error;
  }
}

describe('the quorums', () => {
  const validCases: readonly (readonly [ParameterValues, number, number])[] = [
    [{ participants: 1 }, 1, 1],
    [{ participants: 2 }, 2, 1],
    [{ participants: 3 }, 2, 2],
    [{ participants: 4 }, 3, 2],
    [{ participants: 5, commitQuorum: 5 }, 5, 1],
    [{ participants: 5, abortQuorum: 4 }, 2, 4],
    [{ participants: 4, commitQuorum: 3, abortQuorum: 3 }, 3, 3],
    [{ participants: 3, weights: '3,1,1' }, 3, 3],
  ];
  test.each(validCases)('of %j are %i to commit and %i to abort', (parameters, commit, abort) => {
    expect(quorums(parameters)).toEqual([commit, abort]);
  });

  const invalidCases: readonly (readonly [ParameterValues, RegExp])[] = [
    [
      { participants: 4, commitQuorum: 2, abortQuorum: 2 },
      /commitQuorum 2 and abortQuorum 2.*4.*5/,
    ],
    [
      { participants: 3, weights: '3,1,1', commitQuorum: 3, abortQuorum: 2 },
      /do not exceed the total weight, 5/,
    ],
    [
      { participants: 3, commitQuorum: 4 },
      /commitQuorum is 4.*exceeds the total weight.*3 or less/,
    ],
    [{ participants: 3, abortQuorum: 4 }, /abortQuorum is 4.*exceeds the total weight.*3 or less/],
    [{ participants: 3, weights: '1,1' }, /weights is "1,1"; it must be 3 whole numbers/],
    [{ participants: 2, weights: '1,x' }, /weights is "1,x"/],
    [{ participants: 2, weights: '0,0' }, /at least one above 0/],
  ];
  test.each(invalidCases)('of %j give a one-line error', (parameters, message) => {
    expect(quorums(parameters)).toMatch(message);
  });
});

/** A variant that bypasses parameter validation, so its quorums can violate the rule V_C + V_A > V. */
const withUnvalidatedQuorums = (commitQuorum: number, abortQuorum: number) =>
  variant(system, 'unchecked', {
    patch: Object.fromEntries(
      ['coordinator', 'participant'].map((machine) => [
        machine,
        (config) => {
          const context = config.context as (args: never) => object;
          const patched = (args: never) => ({ ...context(args), commitQuorum, abortQuorum });
          return { ...config, context: patched } as typeof config;
        },
      ]),
    ),
  }) as AnySystem;

describe('four sites, split two and two', () => {
  const scenario = 'partition-in-halves';

  test('one side decides', () => {
    const result = run(system, { seed: 1, scenario });
    expect(result.verdict).toBe('holds');
    expect(result.end.observed).toMatchObject({ decided: { p3: 'abort', p4: 'abort' } });
    expect(result.reason).toMatch(/^coordinator, p1, p2 are in doubt/);
  });

  test('one commits and the other aborts when V_C + V_A <= V (Skeen 1982)', () => {
    const result = run(withUnvalidatedQuorums(2, 2), { seed: 1, scenario });
    expect(result.verdict).toBe('violated');
    expect(result.end.observed).toMatchObject({ decided: { coordinator: 'commit', p3: 'abort' } });
  });
});

describe('the smallest violation of three-phase commit', () => {
  const [control] = matrix.minimalThreePhaseCommitViolation.controls;
  test(`${control}`, () => {
    for (const commitQuorum of [1, 2]) {
      const parameters = { participants: 2, votes: 'yes', commitQuorum };
      const result = run(system, { seed: 1, scenario: 'partition-minimal', parameters });
      expect([result.verdict, result.outcome]).toEqual(['holds', 'blocked']);
      const { decided } = result.end.observed as { readonly decided: Record<string, string> };
      const expected = commitQuorum === 1 ? { p1: 'commit' } : { p2: 'abort' };
      expect(decided).toEqual(expected);
    }
  });
});

describe('the guards that enforce a promise', () => {
  const options = {
    parameters: { participants: 2, votes: 'yes', commitQuorum: 1, elections: 1 },
    scope: { crashes: 0 },
  };
  const withoutGuards = (...guards: readonly string[]): AnySystem =>
    variant(system, 'without', {
      provide: {
        participant: { guards: Object.fromEntries(guards.map((guard) => [guard, () => true])) },
      },
    }) as AnySystem;

  test('either guard alone suffices; without both, AC1 is violated', () => {
    expect(check(withoutGuards('mayPreCommit', 'mayPreAbort'), options).verdict).toBe('holds');
    expect(check(withoutGuards('isCurrent', 'mayPreCommit'), options).verdict).toBe('violated');
  });
});
