/**
 * What `check SYSTEM` answers without arguments says something about each property: a mistake in the machines breaks
 * it. Otherwise `holds` would be an empty promise.
 */
import { describe, expect, test } from 'vitest';
import { answeredSoon } from '../../src/cli/output/smaller-question.ts';
import { type AnySystem, type CheckResult, check, variant } from '../../src/index.ts';
import { builtInSystems } from '../../src/patterns/registry.ts';
import { counterpoint, words } from '../cli/terminal.ts';
import { defaultQuestions } from './default-mistakes.ts';

describe.each(defaultQuestions.map((one) => [one.system.name, one] as const))(
  'the default question of %s',
  (_, { system, mistakes, maxStates, isLarge }) => {
    test.skipIf(isLarge)('holds, and is answered wholly', () => {
      const { verdict, complete, properties } = check(system);
      expect([verdict, complete]).toEqual(['holds', true]);
      expect(properties.filter(({ exercised }) => exercised === false)).toEqual([]);
    });

    test.each(mistakes)('notices: %s', (_what, variation, breaks) => {
      const broken = variant(system, 'broken', variation) as AnySystem;
      const { properties } = check(broken, { stopAtViolation: false, maxStates });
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
describe('the smaller question for', () => {
  test.each(Object.entries(answeredSoon))('%s is answered: check %s', async (name, question) => {
    expect(builtInSystems().map((one) => one.name)).toContain(name);
    const { code, out } = await counterpoint(['check', ...words(question), '--json']);
    const { complete, distinct, properties } = JSON.parse(out) as CheckResult;
    expect([code, complete]).toEqual([0, true]);
    expect(distinct).toBeLessThan(400_000);
    expect(properties.filter(({ exercised }) => exercised === false)).toEqual([]);
  });
});
