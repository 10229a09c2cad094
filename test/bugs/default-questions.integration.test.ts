/**
 * No property is vacuous: some mutation of the machines violates it. A mutant names its own configuration; the
 * defaults of a system (test/golden/defaults.json) are never changed to suit one.
 */
import { describe, expect, test } from 'vitest';
import type { Answer } from '../../src/cli/arguments/question.ts';
import { answeredSoon } from '../../src/cli/output/smaller-question.ts';
import { type AnySystem, type CheckResult, check, variant } from '../../src/index.ts';
import { builtInSystem, builtInSystems } from '../../src/patterns/registry.ts';
import { counterpoint, words } from '../cli/terminal.ts';
import { defaultQuestions } from './default-mistakes.ts';

describe.each(defaultQuestions.map((one) => [one.system.name, one] as const))(
  'the default question of %s',
  (_, { system, parameters = {}, mistakes, maxStates, isLarge }) => {
    test.skipIf(isLarge)('holds, and is answered wholly', () => {
      const { verdict, complete, properties } = check(system, { parameters });
      expect([verdict, complete]).toEqual(['holds', true]);
      expect(properties.filter(({ exercised }) => exercised === false)).toEqual([]);
    });

    test.each(mistakes)('notices: %s', (_what, variation, breaks) => {
      const broken = variant(system, 'broken', variation) as AnySystem;
      const { properties } = check(broken, { parameters, stopAtViolation: false, maxStates });
      const violated = properties.flatMap(({ name, verdict }) =>
        verdict === 'violated' ? name : [],
      );
      expect(violated).toEqual(expect.arrayContaining([...breaks]));
    });

    test('has a mistake for each property that is asked', () => {
      const broken = new Set(mistakes.flatMap(([, , breaks]) => breaks));
      const asked = check(system, { maxStates: 1 }).properties.map(({ name }) => name);
      expect([...broken].sort()).toEqual([...asked].sort());
    });
  },
);

/** Where the default question is too large, `check` names another, which must keep its word. */
describe('a smaller question', () => {
  test('is given only for built-in systems', () => {
    const names = builtInSystems().map((one) => one.name);
    expect(names).toEqual(expect.arrayContaining(Object.keys(answeredSoon)));
  });

  test.each([...new Set(Object.values(answeredSoon))])(
    'is answered: check %s',
    async (question) => {
      const { code, out } = await counterpoint(['check', ...words(question), '--json']);
      const {
        system,
        complete,
        distinct,
        properties,
        alsoChecked = [],
      } = JSON.parse(out) as CheckResult & Pick<Answer, 'alsoChecked'>;
      expect([code, complete]).toEqual([0, true]);
      expect(distinct).toBeLessThan(400_000);
      let unexercised = unexercisedIn(properties);
      for (const { parameters, verdict } of alsoChecked) {
        expect(verdict).toBe('holds');
        const there = unexercisedIn(
          check(builtInSystem(system) as AnySystem, { parameters }).properties,
        );
        unexercised = unexercised.filter((name) => there.includes(name));
      }
      expect(unexercised).toEqual([]);
    },
  );
});

function unexercisedIn(properties: CheckResult['properties']): readonly string[] {
  return properties.filter(({ exercised }) => exercised === false).map(({ name }) => name);
}
