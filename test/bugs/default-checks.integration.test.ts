/**
 * No property is vacuous: some mutation of the machines violates it. A mutant names its own configuration; the
 * defaults of a system (test/golden/defaults.json) are never changed to suit one.
 */
import { describe, expect, test } from 'vitest';
import { type AnySystem, check, variant } from '../../src/index.ts';
import { defaultChecks } from './default-bugs.ts';

describe.each(defaultChecks.map((config) => [config.system.name, config] as const))(
  'the default check of %s',
  (_, { system, parameters = {}, mutants: mistakes, maxStates, isLarge }) => {
    test.skipIf(isLarge)('holds, and the search is complete', () => {
      const { verdict, complete, properties } = check(system, { parameters });
      expect([verdict, complete]).toEqual(['holds', true]);
      expect(properties.filter(({ exercised }) => exercised === false)).toEqual([]);
    });

    test.each(mistakes)('detects: %s', (_what, variation, breaks) => {
      const broken = variant(system, 'broken', variation) as AnySystem;
      const { properties } = check(broken, { parameters, stopAtViolation: false, maxStates });
      const violated = properties.flatMap(({ name, verdict }) =>
        verdict === 'violated' ? name : [],
      );
      expect(violated).toEqual(expect.arrayContaining([...breaks]));
    });

    test('has an injected bug for each property that it checks', () => {
      const broken = new Set(mistakes.flatMap(([, , breaks]) => breaks));
      const requested = check(system, { maxStates: 1 }).properties.map(({ name }) => name);
      expect([...broken].sort()).toEqual([...requested].sort());
    });
  },
);
