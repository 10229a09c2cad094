// Invalid definitions are rejected immediately, so that a typo cannot produce a verdict.
import {
  check,
  defineProcess,
  defineSystem,
  defineTransitionSystem,
  instantiate,
  invariant,
  type Variation,
  variant,
} from 'counterpoint';
import { expect, test } from 'vitest';
import { setup } from 'xstate';

const machine = setup({
  guards: { mayOpen: () => false },
  delays: { patience: 10 },
}).createMachine({
  id: 'door',
  initial: 'shut',
  states: {
    shut: { after: { patience: { guard: 'mayOpen', target: 'open' } } },
    open: {},
  },
});

const door = defineSystem({
  name: 'door',
  nodes: () => ({ door: defineProcess({ machine }) }),
  properties: ({ invariant }) => [invariant('shut', ({ processes }) => !processes.door.in('open'))],
});

const instantiating = (variation: Variation) => () =>
  instantiate(variant(door, 'other', variation));

test('a variant replaces a rule by its name', () => {
  const open = variant(door, 'open', { provide: { door: { guards: { mayOpen: () => true } } } });
  expect([check(door).verdict, check(open).verdict]).toEqual(['holds', 'violated']);
});

test('a variant that misspells a rule would change nothing, and is rejected', () => {
  expect(instantiating({ provide: { door: { guards: { mayOpne: () => true } } } })).toThrow(
    'a variant changes "mayOpne", which is not among the guards of machine "door"; did you mean "mayOpen"?',
  );
  expect(instantiating({ provide: { door: { delays: { patence: 1 } } } })).toThrow(
    'not among the delays of machine "door"; did you mean "patience"?',
  );
});

test('a variant that patches the machine may bring rules of its own', () => {
  const patched = variant(door, 'patched', {
    patch: {
      door: (config) => ({
        ...config,
        states: { ...config.states, shut: { always: { guard: 'isNew', target: 'open' } } },
      }),
    },
    provide: { door: { guards: { isNew: () => true } } },
  });
  expect(check(patched).verdict).toBe('violated');
});

test('property names must be unique, in a list and in a function', () => {
  const message = 'has two properties called "same"; property names must be unique';
  const nodes = () => ({ door: defineProcess({ machine }) });
  const sameNamed = () => invariant('same', () => true);
  expect(() => defineSystem({ name: 'x', nodes, properties: [sameNamed(), sameNamed()] })).toThrow(
    message,
  );
  expect(() =>
    defineTransitionSystem({
      name: 'x',
      initial: () => [0],
      next: () => [],
      properties: ({ invariant }) => [invariant('same', () => true), invariant('same', () => true)],
    }),
  ).toThrow(message);
  expect(() => variant(door, 'twice', { properties: [sameNamed(), sameNamed()] })).toThrow(message);
});

test('a transition system has no decisions, so it rejects the `without` option', () => {
  expect(() =>
    defineTransitionSystem({
      name: 'counter',
      initial: () => [0],
      next: () => [],
      properties: ({ alwaysPossible }) => [
        alwaysPossible('zero', (n) => n === 0, { without: () => true }),
      ],
    }),
  ).toThrow('is a transition system, which has no decisions; property "zero"');
});

test("an error in a transition system's state formatter names its source", () => {
  const system = defineTransitionSystem({
    name: 'counter',
    initial: () => [{ n: 0 }],
    next: () => [],
    describe: ({ n }) => {
      if (n === 0) throw new Error('it has no words for 0');
      return `${n} is counted`;
    },
  });
  expect(() => system.describe?.({ n: 0 })).toThrow(
    'describe of "counter" threw "it has no words for 0" where {"n":0}',
  );
});
