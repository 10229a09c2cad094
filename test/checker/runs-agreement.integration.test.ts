/** A check finds every violation that a run shows, if it allows as many faults, with and without symmetry. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { schedules } from '../../src/fuzzing/index.ts';
import { type AnySystem, type CheckOptions, check, run, uniform } from '../../src/index.ts';
import { isUserError } from '../../src/model/data/errors.ts';
import { deepSized } from '../sizes.ts';
import { symmetricRecipes, symmetricSystemOf } from './random-symmetric.ts';
import { normalizeRecipe, propertiesOf, recipes, systemOf } from './random-systems.ts';

/** A property that a run shows to be violated, or reached. */
const isWitnessed = ({ kind, verdict }: { readonly kind: string; readonly verdict: string }) =>
  verdict === (kind === 'reachable' ? 'holds' : 'violated');

/**
 * The properties that the run violates and the check does not; undefined if the run violates none or the check does not
 * finish.
 */
function missedByCheck(system: AnySystem, seed: number, overrides: CheckOptions = {}) {
  const short = { crashPoints: false, beginsBeforeMs: 30, lastsAtMostMs: 20 } as const;
  const generated = schedules(system, { kinds: ['crash', 'partition'], atMost: 2, ...short });
  const [faults = []] = fc.sample(generated, { seed, numRuns: 1 });
  const result = run(system, { seed, faults, horizonMs: 40, latency: uniform(6, 20) });
  const witnessed = result.properties.filter(isWitnessed).map(({ name }) => name);
  if (witnessed.length === 0) return undefined;
  const scope = { ...result.end.faults, copies: 4 };
  const requested = {
    scope,
    timing: 'asynchronous',
    stopAtViolation: false,
    maxStates: 3000,
  } as const;
  const { properties, complete } = check(system, { ...requested, ...overrides });
  if (!complete) return undefined;
  const found = properties.filter(isWitnessed).map(({ name }) => name);
  return { shown: witnessed, faults, denied: witnessed.filter((name) => !found.includes(name)) };
}

test('of random systems', () => {
  const observed = { compared: 0, disturbed: 0 };
  const distributions = { delay: uniform(5, 15), after: uniform(5, 15), clock: false };
  fc.assert(
    fc.property(recipes, fc.nat(1000), (recipe, seed) => {
      const random = systemOf(
        normalizeRecipe({ ...recipe, bound: 'none', starts: false }),
        distributions,
      );
      const system = { ...random, properties: propertiesOf(random, 1) } as AnySystem;
      const found = missedByCheck(system, seed);
      if (found === undefined) return;
      expect(found.denied).toEqual([]);
      observed.compared++;
      if (found.faults.length > 0) observed.disturbed++;
    }),
    { seed: 1, numRuns: deepSized(3000, 60) },
  );
  for (const count of Object.values(observed)) expect(count).toBeGreaterThan(deepSized(300, 4));
});

test('of random symmetric systems, under symmetry reduction', () => {
  let compared = 0;
  fc.assert(
    fc.property(symmetricRecipes, fc.nat(1000), (recipe, seed) => {
      const system = symmetricSystemOf(recipe);
      try {
        const found = missedByCheck(system, seed, { symmetry: true });
        if (found === undefined) return;
        expect(found.denied).toEqual([]);
        compared++;
      } catch (error) {
        // Some systems are not symmetric.
        if (!isUserError(error)) throw error;
      }
    }),
    { seed: 1, numRuns: deepSized(3000, 60) },
  );
  expect(compared).toBeGreaterThan(deepSized(300, 4));
});
