/** Each always-possible property has its own `without`, however many properties there are. */
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { check, defineProcess, defineSystem } from '../../src/index.ts';

const machine = createMachine({
  initial: 'waiting',
  states: { waiting: { after: { 10: 'done' } }, done: {} },
});

/** Only a timeout reaches the goal, so exactly the first `restricted` properties are violated. */
const systemWith = (count: number, restricted: number) =>
  defineSystem({
    name: 'many',
    nodes: () => ({ p: defineProcess({ machine }) }),
    properties: ({ alwaysPossible }) =>
      Array.from({ length: count }, (_, index) =>
        alwaysPossible(
          `goal ${index}`,
          ({ processes }) => processes.p.in('done'),
          index < restricted ? { without: () => true } : {},
        ),
      ),
  });

test('the 33rd property does not inherit the restriction of the first', () => {
  const { properties } = check(systemWith(40, 1));
  expect(properties.map(({ verdict }) => verdict)).toEqual([
    'violated',
    ...Array(39).fill('holds'),
  ]);
});

test('more restricted properties than a step has bits for are rejected', () => {
  expect(check(systemWith(30, 30)).properties.every(({ verdict }) => verdict === 'violated')).toBe(
    true,
  );
  expect(() => check(systemWith(31, 31))).toThrow('31 always-possible properties have `without`');
});
