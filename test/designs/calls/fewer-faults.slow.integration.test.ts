/** The preliminary searches with few faults find liveness violations early, and change no verdict. */
import { expect, test } from 'vitest';
import { checkCalls } from '../../../src/designs/calls/index.ts';
import { defineDesign, queue, service, worker, workflow } from '../../../src/designs/index.ts';
import type { AnySystem, CheckOptions, CheckResult } from '../../../src/index.ts';
import { sized } from '../../sizes.ts';
import { generatedDesign } from './generated-designs.ts';

const checked = (system: AnySystem, options: CheckOptions): CheckResult =>
  (checkCalls(system, options) as { result: CheckResult }).result;

/** A payment's webhook can overtake its order. With `acksFirst` the orders exist, and only a fault loses a payment. */
function webhooks(acksFirst: boolean): AnySystem {
  const ids = ['a', 'b'];
  const orders = service({
    state: { isPaid: (acksFirst ? { a: false, b: false } : {}) as Record<string, boolean> },
    operations: {
      create({ isPaid }, id: string) {
        isPaid[id] ??= false;
      },
      pay({ isPaid }, id: string) {
        if (id in isPaid) isPaid[id] = true;
      },
    },
  });
  return defineDesign({
    name: 'webhooks',
    services: { orders, payments: queue<string>({ messages: ids }) },
    processes: ({ orders, payments }) => ({
      checkout: workflow(ids, function* (id) {
        yield* orders.create(id);
      }),
      handler: worker(function* () {
        const { id, body } = yield* payments.receive();
        if (acksFirst) yield* payments.ack(id);
        yield* orders.pay(body);
        if (!acksFirst) yield* payments.ack(id);
      }),
    }),
    properties: ({ eventually, invariant }) => [
      eventually('paid', ({ orders }) => ids.every((id) => orders.isPaid[id] === true)),
      invariant('known orders', ({ orders }) => Object.keys(orders.isPaid).length <= 2),
    ],
  });
}

test.each([
  ['no fault', false, {}],
  ['a crash', true, {}],
  ['a timeout', true, { crashes: 0 }],
])('a violation that needs %s is found without the full search', (_, acksFirst, scope) => {
  const [system, options] = [webhooks(acksFirst), { scope, maxStates: 10_000 }];
  expect(checked(system, { ...options, stopAtViolation: false }).verdict).toBe('unknown');
  expect(checked(system, options)).toMatchObject({
    verdict: 'violated',
    complete: false,
    properties: [{ verdict: 'violated' }, { verdict: 'unknown' }],
  });
});

test('a violation with few faults is one with more, in generated designs', () => {
  const verdictOf = (seed: number, faults: number) =>
    checked(generatedDesign(seed, 'alone'), {
      scope: { timeouts: 2 * faults, crashes: faults },
      stopAtViolation: false,
    }).verdict;
  const seeds = Array.from({ length: sized(200, 30) }, (_, index) => index + 1);
  const violated = seeds.filter((seed) => verdictOf(seed, 0) === 'violated');
  expect(violated).not.toEqual([]);
  expect(violated.filter((seed) => verdictOf(seed, 1) === 'holds')).toEqual([]);
});
