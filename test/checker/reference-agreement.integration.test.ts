/**
 * A check agrees with a reference implementation of docs/semantics.md on states, verdicts and counterexample lengths, with
 * all faults, networks, timings and kinds of properties.
 */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { deepSized } from '../sizes.ts';
import { compareWithReference } from './reference-comparison.ts';
import { choiceRecipes, clientRecipes, referenceRecipes } from './reference-recipes.ts';

const runs = deepSized(3000, 60);

it('on random systems', () => {
  const observed = {
    compared: 0,
    timed: 0,
    synchronous: 0,
    shared: 0,
    family: 0,
    crashed: 0,
    bounded: 0,
    violated: 0,
    unknown: 0,
  };
  fc.assert(
    fc.property(referenceRecipes, (recipe) => {
      const found = compareWithReference(recipe);
      if (found === undefined) return;
      expect(found.differences).toEqual([]);
      observed.compared++;
      if (recipe.timing !== 'asynchronous') observed[recipe.timing]++;
      if (recipe.layout === 'together') observed.shared++;
      if (recipe.layout === 'family') observed.family++;
      if (recipe.scope.crashes > 0) observed.crashed++;
      if (found.outside > 0) observed.bounded++;
      for (const verdict of found.verdicts)
        if (verdict === 'violated' || verdict === 'unknown') observed[verdict]++;
    }),
    { seed: 1, numRuns: runs },
  );
  // Ensure that the generator still produces enough small systems.
  for (const count of Object.values(observed)) expect(count).toBeGreaterThan(runs / 40);
});

it('on processes with several choices in time', () => {
  let several = 0;
  fc.assert(
    fc.property(choiceRecipes, (recipe) => {
      const found = compareWithReference(recipe);
      expect(found?.differences ?? []).toEqual([]);
      if (found?.hasRacingChoices) several++;
    }),
    { seed: 1, numRuns: deepSized(2000, 40) },
  );
  expect(several).toBeGreaterThan(10);
});

it('on the histories of clients', () => {
  const checked = { holds: 0, violated: 0 };
  fc.assert(
    fc.property(clientRecipes, (recipe) => {
      const found = compareWithReference(recipe);
      expect(found?.differences ?? []).toEqual([]);
      const last = found?.verdicts.at(-1);
      if (last === 'holds' || last === 'violated') checked[last]++;
    }),
    { seed: 1, numRuns: deepSized(2000, 40) },
  );
  expect(Math.min(checked.holds, checked.violated)).toBeGreaterThan(1);
});
