/**
 * The graders give the reference solutions full marks and the wrong solutions fewer, each with a distinct reason. Here
 * a wrong solution is graded on one requirement; test/deep/labs.deep.test.ts grades it on all.
 */
import type { Clients, Steps } from 'counterpoint/designs';
import { expect, expectTypeOf, test } from 'vitest';
import * as sagaStarter from '../../labs/4-saga/rules.ts';
import * as consumerStarter from '../../labs/5-consumer/rules.ts';
import * as policiesStarter from '../../labs/6-policies/rules.ts';
import { gradeText } from '../../src/cli/output/lab-output.ts';
import { type AnySystem, replay } from '../../src/index.ts';
import type { Services as ConsumerServices } from '../../src/labs/consumer.ts';
import { labs } from '../../src/labs/index.ts';
import type { Services as SagaServices } from '../../src/labs/saga.ts';
import { deepSampled } from '../sizes.ts';
import { gradeOf, solutions } from './grading.ts';
import { otherSolutions } from './other-solutions.ts';
import { wrongSolutions } from './wrong-solutions.ts';

test.each(Object.keys(labs))('the reference solution of %s has full marks', (name) => {
  const { points, maxPoints, requirements } = gradeOf(name, {});
  expect(requirements.filter(({ failure }) => failure !== undefined)).toEqual([]);
  expect([points, maxPoints]).toEqual([10, 10]);
});

test.each(deepSampled(otherSolutions.toReversed(), 6))('%s accepts %s', (lab, _idea, rules) => {
  expect(gradeOf(lab, rules).requirements.filter(({ failure }) => failure)).toEqual([]);
});

test.each([
  ['4-saga', sagaStarter, 1, 'stock.reserve("order-1") succeeds'],
  ['5-consumer', consumerStarter, 3, 'the visibility timeout of message 1 expires'],
  ['6-policies', policiesStarter, 1, 'seconds  requests   current  degraded'],
])('the starter file of %s runs, and gets a trace to learn from', (lab, rules, number, step) => {
  expect(gradeOf(lab, rules, number).requirements[0]?.failure?.trace).toContain(step);
});

test('the starter files declare the services that the graders provide', () => {
  expectTypeOf<Clients<SagaServices>>().toExtend<sagaStarter.Shop>();
  expectTypeOf<Clients<ConsumerServices>>().toExtend<consumerStarter.Services>();
});

const seenFeedback = new Set<string>();

/** CI grades a sample, and always the rules of labs 1 and 4 that only a direct call shows to be wrong. */
const graded = new Set([
  ...deepSampled(wrongSolutions, 3),
  ...wrongSolutions.filter(({ reason }) => /^With \d participants|after 60 timeouts/.test(reason)),
]);

test.each([...graded])('$lab: $bug', ({ lab, rules, fails: [first], reason }) => {
  const grade = gradeOf(lab, rules, first);
  const failure = grade.requirements[0]?.failure;
  expect(grade.points).toBe(0);
  expect(failure?.reason).toContain(reason);
  // No other wrong solution gets the same feedback.
  const feedback = JSON.stringify([lab, first, failure]);
  expect(seenFeedback.has(feedback)).toBe(false);
  seenFeedback.add(feedback);
  for (const line of gradeText(grade, 80).split('\n')) expect(line.length).toBeLessThanOrEqual(80);
  // The counterexample must replay on the system of the failed test, because the editor replays it there.
  const tests = labs[lab]?.requirements[first - 1]?.tests({ ...solutions[lab], ...rules });
  const system = tests?.[failure?.test ?? 0]?.system;
  if (failure?.file !== undefined)
    expect(replay(system as AnySystem, failure.file).trace.length).toBeGreaterThan(0);
});

test.each([
  [() => JSON.parse('') as unknown, 'mayCommit threw: Unexpected end of JSON input'],
  [() => undefined, 'mayCommit returned undefined; it must return true or false.'],
  [async () => true, 'mayCommit returned a promise; it must return true or false.'],
  [
    () => {
      throw new Error('not written yet');
    },
    'mayCommit is not written yet.',
  ],
])('a programming error is reported without a hint: %#', (mayCommit, reason) => {
  const [result] = gradeOf('3-commit-rule', { mayCommit }, 1).requirements;
  expect(result?.failure).toEqual({ reason, test: 0 });
});

test.each([
  [async () => {}, /^checkout returned a promise; it must return a generator/],
  [
    function* ({ stock }: sagaStarter.Shop, order: string) {
      stock.reserve(order);
      yield* stock.release(order);
    },
    /never runs stock.reserve\(...\); write yield\* before it/,
  ],
  [
    function* ({ stock }: sagaStarter.Shop, order: string) {
      yield* stock.reserve(order);
      JSON.parse('');
    },
    /^checkout threw: Unexpected end of JSON input/,
  ],
  [
    function* ({ bank }: { bank: { pay(order: string): Steps } }) {
      yield* bank.pay('a');
    },
    /bank has no operation "pay"/,
  ],
])('so is an error in a generator: %#', (checkout, reason) => {
  const [result] = gradeOf('4-saga', { checkout }, 1).requirements;
  expect(result?.failure).toEqual({ reason: expect.stringMatching(reason), test: 0 });
});
