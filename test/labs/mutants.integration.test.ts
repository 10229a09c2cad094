/** Mutation testing of the graders: a mutant of a reference solution gets full marks only if it is correct too. */
import { expect, test } from 'vitest';
import { type Lab, labs } from '../../src/labs/index.ts';
import { deepSized } from '../sizes.ts';
import { gradeOf } from './grading.ts';
import { type Mutant, mutantsOf } from './mutants.ts';

/** The mutants that are equivalent to the reference solution on every possible input. */
const equivalent = [
  // A count is never negative.
  'committable > 0 -> committable !== 0',
  // No entry in a leader's log has a later term than the leader.
  'term === currentTerm -> term >= currentTerm',
  // No other record sorts after `prepared`.
  "last === 'prepared' -> last >= 'prepared'",
  // The first record of a coordinator is always its decision.
  "one.record !== 'end' -> one.record < 'end'",
  "one.record !== 'end' -> one.record <= 'end'",
  "one.record !== 'end' -> true",
  "one.record -> 'commit' in one.record !== 'end'",
  "one.record -> 'abort' in one.record !== 'end'",
  // A call throws nothing but a CallError.
  'error instanceof CallError -> error',
  'error instanceof CallError -> CallError',
  "error instanceof CallError && error.code === 'timeout' -> error.code === 'timeout'",
  "error instanceof CallError && error.code === 'duplicate-key' -> error.code === 'duplicate-key'",
  // The other errors of these calls sort later.
  "error.code === 'timeout' -> error.code <= 'timeout'",
  "error.code === 'duplicate-key' -> error.code <= 'duplicate-key'",
  // The order of statements in a transaction does not show.
  'update before insert',
];

/** The mutants of lab 6 that meet its objectives as well. Many settings do. */
const alsoCorrect = [
  'circuitBreaker before retry',
  '4 -> 40 in attempts: 4',
  '10 -> 100 in ms: 10',
  '10 -> 1 in ms: 10',
  '10 -> 100 in failures: 10',
  '500 -> 5000 in constant(500)',
  '500 -> 50 in constant(500)',
];

const survivors = [...equivalent, ...alsoCorrect];

const mutants = Object.keys(labs).flatMap(mutantsOf);

/** The requirements of lab 1 that call each rule. */
const requirementsOf: Readonly<Record<string, readonly number[]>> = {
  restartParticipant: [1, 2, 3],
  restartCoordinator: [4, 5],
  answerUnknown: [6],
};

function losesPoints({ lab, rule, rules }: Mutant): boolean {
  const allRequirements = (labs[lab] as Lab).requirements.map((_, index) => index + 1);
  return (requirementsOf[rule] ?? allRequirements).some(
    (requirement) => gradeOf(lab, rules, requirement).points === 0,
  );
}

test('every lab has mutants, and every listed exception is one of them', () => {
  for (const lab of Object.keys(labs))
    expect(mutantsOf(lab).length).toBeGreaterThan(Number.parseInt(lab, 10) <= 3 ? 30 : 15);
  const changes = mutants.map(({ change }) => change);
  expect(survivors.filter((change) => !changes.includes(change))).toEqual([]);
});

const stride = deepSized(1, 11);

test.each(mutants.filter((_, index) => index % stride === 0))('$rule: $change', (mutant) => {
  expect(losesPoints(mutant)).toBe(!survivors.includes(mutant.change));
});
