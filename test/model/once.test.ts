/** Memoized results for immutable objects equal recomputed ones. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  firstChangedIndex,
  incrementalFold,
  incrementalInvariant,
  maxLength,
  memoizePair,
} from '../../src/model/data/memoize.ts';
import { acknowledgedWritesKept } from '../../src/protocols/logs/key-value-store/properties.ts';

test('lists that extend each other, diverge, or restart', () => {
  const args = Array.from({ length: 4 }, (_, number) => ({ number }));
  const textOf = incrementalFold(
    () => '',
    (text, { number }: { readonly number: number }) => `${text}${number}`,
  );
  const lists = fc.array(fc.array(fc.constantFrom(...args), { maxLength: 6 }), { minLength: 2 });
  fc.assert(
    fc.property(lists, (all) => {
      for (const list of all)
        for (let length = 1; length <= list.length; length++) {
          const part = list.slice(0, length);
          expect(textOf(part)).toBe(part.map(({ number }) => number).join(''));
        }
    }),
    { seed: 1 },
  );
});

test('a cached rule holds exactly when no position violates it, whatever was evaluated before', () => {
  const rule = incrementalInvariant(maxLength, firstChangedIndex, (lists, index) => {
    const existing = Object.values(lists).flatMap((list) => list[index] ?? []);
    return existing.every((item) => item === existing[0]);
  });
  const list = fc.array(fc.constantFrom('x', 'x', 'x', 'x', 'y'), { maxLength: 5 });
  const lists = fc.record({ a: list, b: list, c: list }, { requiredKeys: ['a'] });
  let violations = 0;
  fc.assert(
    fc.property(fc.array(lists, { minLength: 2 }), (all) => {
      for (const one of all) {
        const logs = Object.values(one) as string[][];
        const holds = logs.every((log) =>
          logs.every((other) => log.every((text, index) => (other[index] ?? text) === text)),
        );
        if (!holds) violations++;
        expect(rule(one as Readonly<Record<string, string[]>>)).toBe(holds);
      }
    }),
    { seed: 1 },
  );
  expect(violations).toBeGreaterThan(50);
});

test('each pair is evaluated once, in order', () => {
  const requested: string[] = [];
  const [a, b] = [{ name: 'a' }, { name: 'b' }];
  const memoized = memoizePair((one: typeof a, other: typeof a) => {
    requested.push(`${one.name}${other.name}`);
    return undefined;
  });
  for (const [one, other] of [
    [a, b],
    [b, a],
    [a, b],
  ] as const)
    memoized(one, other);
  expect(requested).toEqual(['ab', 'ba']);
});

test('a write is lost exactly when too few logs have it, however logs and responses change', () => {
  const commands = Array.from({ length: 5 }, (_, number) => ({
    f: 'put' as const,
    key: 'k',
    value: `${number}`,
  }));
  const calls = commands.map(({ key, value }) => ({
    call: { type: 'PUT', key, value },
    after: {},
    answer: { result: null },
  }));
  const subset = fc.subarray([0, 1, 2, 3, 4]);
  const states = fc.record({ answered: subset, logs: fc.tuple(subset, subset, subset) });
  type Seen = {
    readonly history: never;
    readonly logs: readonly (readonly { readonly command: (typeof commands)[number] }[])[];
  };
  const property = acknowledgedWritesKept<Seen>(({ logs }) => ({ logs, needed: 2 }));
  fc.assert(
    fc.property(fc.array(states, { minLength: 1, maxLength: 8 }), (all) => {
      for (const { answered, logs } of all) {
        const returned = answered.map((number) => calls[number]);
        const history = { c1: { returned, open: null, abandoned: [] } } as never;
        const entries = logs.map((log) =>
          log.map((number) => ({ command: commands[number] }) as never),
        );
        const isKept = answered.every(
          (number) => logs.filter((log) => log.includes(number)).length >= 2,
        );
        expect(property.holds({ history, logs: entries })).toBe(isKept);
      }
    }),
    { seed: 1, numRuns: 300 },
  );
});
