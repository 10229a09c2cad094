/** Correct solutions that differ from the reference solutions. A grader that rejects one raises a false alarm. */
import { constant } from 'counterpoint';
import { all, CallError, type Steps, sleep } from 'counterpoint/designs';
import { circuitBreaker, fallback, retry, timeout } from 'counterpoint/patterns';
import type { Shop } from '../../labs/4-saga/rules.ts';
import type { Rules } from '../../src/labs/index.ts';
import { consumerOf } from './wrong-consumers.ts';
import { repeat } from './wrong-sagas.ts';

function* withBackoff(call: () => Steps): Steps {
  for (let waitMs = 100; ; waitMs *= 2)
    try {
      return yield* call();
    } catch (error) {
      if (!(error instanceof CallError && error.code === 'timeout')) throw error;
      yield* sleep(waitMs);
    }
}

const oldPrice = fallback({ value: { kind: 'value', value: 'old' } });

export const otherSolutions: readonly (readonly [lab: string, idea: string, rules: Rules])[] = [
  [
    '4-saga',
    'three attempts to charge, a back-off, and compensations in parallel',
    {
      *checkout({ stock, bank, carrier }: Shop, order: string) {
        yield* withBackoff(() => stock.reserve(order));
        try {
          yield* repeat(() => bank.charge(order), 3);
          yield* withBackoff(() => carrier.ship(order));
        } catch (error) {
          yield* all([
            withBackoff(() => bank.refund(order)),
            withBackoff(() => stock.release(order)),
          ]);
          throw error;
        }
      },
    },
  ],
  [
    '5-consumer',
    'a locked balance, and the id last',
    {
      consume: consumerOf((db, { body }) =>
        db.transaction(function* (tx) {
          const where = { id: body.account };
          const [{ balance } = { balance: 0 }] = yield* tx.selectForUpdate('accounts', where);
          yield* tx.update('accounts', where, { balance: balance + body.amount });
          yield* tx.insert('processed', { id: body.id });
        }),
      ),
    },
  ],
  [
    '6-policies',
    'a retry budget in place of the breaker',
    {
      policies: () => [
        oldPrice,
        retry({
          attempts: 4,
          backoff: { kind: 'constant', ms: 0 },
          budget: { kind: 'tokens', capacity: 20, callsPerRetry: 3 },
        }),
        timeout({ after: constant(240) }),
      ],
    },
  ],
  [
    '4-saga',
    'one compensation for each step',
    {
      *checkout({ stock, bank, carrier }: Shop, order: string) {
        const undo: (() => Steps)[] = [];
        try {
          undo.push(() => stock.release(order));
          yield* stock.reserve(order);
          undo.push(() => bank.refund(order));
          yield* bank.charge(order);
          yield* repeat(() => carrier.ship(order));
        } catch (error) {
          for (const call of undo) yield* repeat(call);
          throw error;
        }
      },
    },
  ],
  [
    '5-consumer',
    'a serializable transaction that looks for the id',
    {
      consume: consumerOf(
        (db, { body }) =>
          db.transaction(function* (tx) {
            if ((yield* tx.select('processed', { id: body.id })).length > 0) return;
            yield* tx.insert('processed', { id: body.id });
            const where = { id: body.account };
            const [{ balance } = { balance: 0 }] = yield* tx.select('accounts', where);
            yield* tx.update('accounts', where, { balance: balance + body.amount });
          }, 'serializable'),
        () => false,
      ),
    },
  ],
  [
    '6-policies',
    'a breaker with a window of calls, and an exponential back-off',
    {
      policies: () => [
        oldPrice,
        retry({ attempts: 5, backoff: { kind: 'exponential', ms: 5 } }),
        circuitBreaker({ window: { kind: 'count', size: 20, ratio: 0.7 }, open: constant(1000) }),
        timeout({ after: constant(200) }),
      ],
    },
  ],
];
