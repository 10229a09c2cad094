// An unchanged machine as a node whose promises call modelled services.
import { expect, test } from 'vitest';
import { assign } from 'xstate';
import { machineProcess } from '../../../src/code/index.ts';
import { check, constant, defineSystem, run } from '../../../src/index.ts';
import { defineServices } from '../../../src/patterns/index.ts';
import { end, machineWith } from './machines.ts';

const machine = machineWith({
  idle: { on: { PAY: 'paying' } },
  paying: {
    invoke: {
      src: 'charge',
      input: { total: 5 },
      onDone: { target: 'paid', actions: assign({ receipt: ({ event }) => event.output }) },
      onError: 'failed',
    },
    after: { 100: 'failed' },
  },
  paid: end,
  failed: end,
});

function shop(effects: 'once' | 'every', serviceMs = 10) {
  const services = defineServices({ payments: { effects, time: constant(serviceMs) } });
  const calls = { charge: 'payments', reserve: 'payments', release: 'payments' };
  return defineSystem({
    name: 'shop',
    nodes: () => ({
      shop: machineProcess(machine, { services, calls, operations: [{ type: 'PAY' }] }),
      ...services.nodes,
    }),
    properties: ({ invariant }) => [
      invariant('charged once', ({ records }) => records('payments/desk').durable.length < 2),
      invariant(
        'never fails',
        ({ processes: { shop } }) => !shop.up || shop.context.value !== 'failed',
      ),
      invariant(
        'no receipt',
        ({ processes: { shop } }) => !shop.up || shop.context.context.receipt?.total !== 5,
      ),
    ],
  });
}

const violatedIn = (serviceMs: number) =>
  run(shop('once', serviceMs), { seed: 1 }).properties.flatMap(({ name, verdict }) =>
    verdict === 'violated' ? [name] : [],
  );

test('a response resolves the promise, unless the timer of the machine fires first', () => {
  expect(violatedIn(10)).toEqual(['no receipt']);
  expect(violatedIn(500)).toEqual(['never fails']);
});

test('a restore repeats a pending call, which charges twice unless the service is idempotent', () => {
  const verdict = (effects: 'once' | 'every', crashes: number) =>
    check(shop(effects), { properties: ['charged once'], scope: { crashes } }).verdict;
  expect([verdict('every', 0), verdict('every', 1), verdict('once', 1)]).toEqual([
    'holds',
    'violated',
    'holds',
  ]);
});

test('a promise without a service is rejected', () => {
  expect(() => machineProcess(machine)).toThrow('there is no service "reserve"');
});
