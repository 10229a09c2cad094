/** Wrong solutions of lab 4, from cheats to sagas that fail only in a long outage. */
import { CallError, reject, type Steps } from 'counterpoint/designs';
import type { Shop } from '../../labs/4-saga/rules.ts';
import type { WrongSolution } from './grading.ts';
import { checkout } from './solutions/4-saga.ts';

type Checkout = (shop: Shop, order: string) => Steps<unknown>;

const isTimeout = (error: unknown) => error instanceof CallError && error.code === 'timeout';

/** Repeats a call that times out. */
export function* repeat(call: () => Steps, attempts = Number.POSITIVE_INFINITY): Steps {
  for (let attempt = 1; ; attempt++)
    try {
      return yield* call();
    } catch (error) {
      if (!isTimeout(error) || attempt >= attempts) throw error;
    }
}

/** The reference solution with other numbers of attempts. */
const withAttempts = (attempts: Partial<Record<'charge' | 'ship' | 'undo', number>>): Checkout =>
  function* ({ stock, bank, carrier }, order) {
    try {
      yield* stock.reserve(order);
      yield* repeat(() => bank.charge(order), attempts.charge ?? 1);
      yield* repeat(() => carrier.ship(order), attempts.ship);
    } catch (error) {
      yield* repeat(() => stock.release(order), attempts.undo);
      yield* repeat(() => bank.refund(order), attempts.undo);
      throw error;
    }
  };

const wrong = (
  bug: string,
  fails: WrongSolution['fails'],
  reason: string,
  saga: Checkout,
): WrongSolution => ({ lab: '4-saga', bug, fails, reason, rules: { checkout: saga } });

export const wrongSagas: readonly WrongSolution[] = [
  wrong('It does nothing.', [1, 2, 3, 4], 'all or nothing', function* () {}),
  // biome-ignore lint/correctness/useYield: this cheat calls no service
  wrong('It refuses every order.', [1, 2, 3, 4], 'no order fails without a cause', function* () {
    reject('sold-out');
  }),
  wrong('It serves only the first order.', [1, 2, 3, 4], 'no order fails', (shop, order) =>
    order === 'order-1' ? checkout(shop, order) : reject('declined'),
  ),
  wrong('It ships first.', [1, 2, 3, 4], 'shipped only if', function* (shop, order) {
    yield* shop.carrier.ship(order);
    yield* checkout(shop, order);
  }),
  wrong('It charges first.', [1, 2, 3, 4], 'charged only after', function* (shop, order) {
    yield* shop.bank.charge(order);
    yield* checkout(shop, order);
  }),
  wrong('It never compensates.', [2, 3, 4], 'all or nothing', function* (shop, order) {
    yield* shop.stock.reserve(order);
    yield* shop.bank.charge(order);
    yield* shop.carrier.ship(order);
  }),
  wrong('It reports a failed order as done.', [2, 3, 4], 'all or nothing', function* (shop, order) {
    try {
      yield* checkout(shop, order);
    } catch {}
  }),
  wrong(
    'It compensates only the steps that have succeeded.',
    [3, 4],
    'all or nothing',
    function* ({ stock, bank, carrier }, order) {
      const undo: (() => Steps)[] = [];
      try {
        yield* stock.reserve(order);
        undo.push(() => stock.release(order));
        yield* bank.charge(order);
        undo.push(() => bank.refund(order));
        yield* repeat(() => carrier.ship(order));
      } catch (error) {
        for (const call of undo) yield* repeat(call);
        throw error;
      }
    },
  ),
  wrong(
    'It compensates a shipment that times out.',
    [3, 4],
    'shipped only if',
    withAttempts({ ship: 1 }),
  ),
  wrong(
    'It gives up a shipment after ten attempts.',
    [3],
    'may have been shipped',
    withAttempts({ ship: 10 }),
  ),
  wrong(
    'It gives up a compensation after ten attempts.',
    [3],
    'stays reserved',
    withAttempts({ undo: 10 }),
  ),
  wrong(
    'It gives up a shipment after sixty attempts.',
    [3],
    'gives up after 60 timeouts of ship',
    withAttempts({ ship: 60 }),
  ),
  wrong(
    'It gives up a compensation after ten thousand attempts.',
    [3],
    'gives up after 10,000 timeouts of release',
    withAttempts({ undo: 10_000 }),
  ),
  wrong(
    'It waits for the bank forever.',
    [4],
    'still reserved',
    withAttempts({ charge: Number.POSITIVE_INFINITY }),
  ),
  wrong(
    'It repeats a rejected order forever.',
    [2, 3, 4],
    'repeats a call that was rejected',
    function* (shop, order) {
      while (true)
        try {
          return yield* checkout(shop, order);
        } catch {}
    },
  ),
];
