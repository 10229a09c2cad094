/**
 * No property is vacuous: some mutation of the machines violates it. Each group of mutants specifies its own
 * configuration; a system's defaults (test/golden/defaults.json) are never changed to suit a mutant.
 */
import { describe, expect, test } from 'vitest';
import { type AnySystem, check, variant } from '../../src/index.ts';
import { deep } from '../sizes.ts';
import { defaultChecks } from './default-bugs.ts';

describe.each(defaultChecks.map((config) => [config.system.name, config] as const))(
  'the default check of %s',
  (_, { system, parameters = {}, mutants, maxStates, isLarge }) => {
    (isLarge ? deep.test : test)('holds, and the search is complete', () => {
      const { verdict, complete, properties } = check(system, { parameters });
      expect([verdict, complete]).toEqual(['holds', true]);
      expect(properties.filter(({ exercised }) => exercised === false)).toEqual([]);
    });

    test.each(mutants)('detects: %s', (_what, variation, breaks) => {
      const broken = variant(system, 'broken', variation) as AnySystem;
      const { properties } = check(broken, { parameters, stopAtViolation: false, maxStates });
      const violated = properties.flatMap(({ name, verdict }) =>
        verdict === 'violated' ? name : [],
      );
      expect(violated).toEqual(expect.arrayContaining([...breaks]));
    });

    test('has an injected bug for each property that it checks', () => {
      const violatedProperties = new Set(mutants.flatMap(([, , breaks]) => breaks));
      const checkedProperties = check(system, { maxStates: 1 }).properties.map(({ name }) => name);
      expect([...violatedProperties].sort()).toEqual([...checkedProperties].sort());
    });
  },
);
