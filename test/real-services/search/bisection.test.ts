import fc from 'fast-check';
import { expect, test } from 'vitest';
import { bisected, firstOf } from '../../../src/real-services/search/bisection.ts';

test('on sorted items, the binary searches agree with linear ones', () => {
  const sorted = fc.array(fc.nat(30), { maxLength: 16 }).map((all) => all.sort((a, b) => a - b));
  const tens = (item: number) => Math.floor(item / 10);
  fc.assert(
    fc.property(sorted, fc.nat(30), (items, least) => {
      expect(firstOf(items, (item) => (item >= least ? item : undefined))).toBe(
        items.find((item) => item >= least),
      );
      expect(bisected(items, tens, String)).toEqual(items.map(tens));
    }),
    { seed: 1 },
  );
});
