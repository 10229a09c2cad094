/** Predicates test tags as in XState. A misspelt tag is rejected, since its test would always be false. */
import { describe, expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import { check, defineProcess, defineSystem, type RunFile, run, send } from '../../src/index.ts';

const shop = createMachine({
  id: 'shop',
  tags: 'seller',
  type: 'parallel',
  states: {
    order: {
      initial: 'asking',
      states: {
        asking: { tags: ['busy', 'unpaid'], entry: emit(send('bank', { type: 'CHARGE' })) },
        paid: { initial: 'packing', states: { packing: { tags: 'busy' }, sent: {} } },
      },
      on: { CHARGED: '.paid' },
    },
    door: { initial: 'open', states: { open: { tags: 'busy' }, closed: {} } },
  },
  on: { CLOSE: '.door.closed', SEND: '.order.paid.sent' },
});
const bank = createMachine({
  id: 'bank',
  on: { CHARGE: { actions: emit(send('shop', { type: 'CHARGED' })) } },
});

const choices = [{ event: { type: 'CLOSE' } }, { event: { type: 'SEND' } }];
const sale = defineSystem({
  name: 'sale',
  nodes: () => ({
    shop: defineProcess({ machine: shop, choices }),
    bank: defineProcess({ machine: bank }),
  }),
  properties: ({ invariant }) => [
    invariant('tags are those of XState', ({ processes: { shop: process } }) => {
      if (!process.up) return !process.hasTag('busy') && !process.hasTag('seller');
      const snapshot = shop.resolveState({ value: process.value, context: {} });
      return ['seller', 'busy', 'unpaid'].every(
        (tag) => process.hasTag(tag) === snapshot.hasTag(tag),
      );
    }),
    invariant('somebody is busy', ({ all }) => all.some((process) => process.hasTag('busy'))),
    invariant('the same by states', ({ all }) =>
      all.some((process) =>
        ['order.asking', 'order.paid.packing', 'door.open'].some((path) => process.in(path)),
      ),
    ),
  ],
});

describe('tags in predicates', () => {
  test("match XState's tags in each state, with or without caching", () => {
    const { properties, distinct } = check(sale, { scope: { crashes: 1 }, stopAtViolation: false });
    expect(distinct).toBeGreaterThan(5);
    expect(properties.map(({ verdict }) => verdict)).toEqual(['holds', 'violated', 'violated']);
    const [, byTags, byStates] = properties;
    expect(byTags?.counterexample).toBeDefined();
    const decisionsOf = (property: typeof byTags): unknown =>
      (property?.counterexample as RunFile | undefined)?.decisions;
    expect(decisionsOf(byTags)).toEqual(decisionsOf(byStates));
  });

  test('are rejected if no state has them', () => {
    const misspelt = defineSystem({
      ...sale,
      properties: ({ invariant }) => [
        invariant('nobody is bussy', ({ all }) => all.every((process) => !process.hasTag('bussy'))),
      ],
    });
    const reason =
      /tests whether shop has the tag "bussy", which no state has; did you mean "busy"\?/;
    expect(() => check(misspelt)).toThrow(reason);
    expect(() => run(misspelt, { seed: 1 })).toThrow(reason);
  });
});
