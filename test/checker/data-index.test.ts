import fc from 'fast-check';
import { expect, test } from 'vitest';
import { DataIndex } from '../../src/checker/states/data-index.ts';
import { aliasingKey, canonical, withExactKeys } from '../../src/model/data/plain-data.ts';
import { expectIfPinned } from '../seeds.ts';

const shared = [0];
const leaf = fc
  .constantFrom<() => unknown>(
    () => 0,
    () => -0,
    () => undefined,
    () => shared,
    () => [0],
    () => ({ 0: 0 }),
    () => Array.from({ length: 50 }, () => []),
  )
  .map((create) => create());
const value = fc
  .tuple(leaf, leaf, fc.nat(3))
  .map(([a, b, shape]) => [{ a, b }, { b, a }, [a, b], [...Array(50)].map(() => [a, b])][shape]);

const exactKey = (data: unknown) => withExactKeys(() => canonical(data) + aliasingKey(data));

test('equal values share an id, and are identical only if their exact encodings agree', () => {
  let alternatives = 0;
  const property = fc.property(fc.array(value, { minLength: 60 }), (values) => {
    const index = new DataIndex('a value');
    const keys = [...new Set(values.map((one) => canonical(one)))];
    for (const one of values) {
      const id = index.add(one);
      expect(id).toBe(keys.indexOf(canonical(one)));
      expect(index.wasIdentical).toBe(exactKey(one) === exactKey(index.values[id]));
      if (!index.wasIdentical) alternatives++;
    }
  });
  fc.assert(property, { seed: 1, numRuns: 20, endOnFailure: true });
  expectIfPinned(alternatives).toBeGreaterThan(100);
});
