// The browser and a webhook both run the saga that turns a paid cart into an order, under a lock of
// two minutes. `--set fixed=false`: the compensation of a failed run refunds the payment of the
// other run's order. The fix first looks for an order.
import {
  choose,
  database,
  defineDesign,
  lease,
  reject,
  service,
  workflow,
} from 'counterpoint/designs';

const payments = service({
  state: { status: 'captured' },
  operations: {
    authorize: ({ status }) => void (status === 'captured' || reject('not-paid')),
    refund: (state) => void (state.status = 'refunded'),
  },
  idempotent: true,
});
const inventory = service({
  state: { reserved: {} as Record<string, boolean> },
  operations: {
    validate: () => void (choose([true, false]) || reject('invalid')),
    reserve: ({ reserved }, order: string) =>
      void (reserved[order] = choose([true, false]) || reject('sold-out')),
    release: ({ reserved }, order: string) => void delete reserved[order],
  },
  idempotent: true,
});

export const system = defineDesign({
  name: 'cart-refund',
  parameters: { fixed: true },
  services: {
    db: database<{ orders: { id: string } }>({ orders: { unique: ['id'] } }),
    lock: lease({ ttlMs: 120_000 }),
    payments,
    inventory,
  },
  processes: ({ db, lock, payments, inventory }, { fixed }) => ({
    complete: workflow(['browser', 'webhook'], function* (id) {
      const token = yield* lock.acquire('cart');
      try {
        const existing = yield* db.select('orders');
        yield* inventory.validate();
        if (existing.length > 0) return;
        yield* db.insert('orders', { id });
        yield* inventory.reserve(id);
        yield* payments.authorize();
      } catch (error) {
        yield* inventory.release(id);
        yield* db.delete('orders', { id });
        if (!fixed || (yield* db.select('orders')).length === 0) yield* payments.refund();
        throw error;
      } finally {
        yield* lock.release(token);
      }
    }),
  }),
  scope: { callsWithinMs: 200 },
  properties: ({ invariant }) => [
    invariant(
      'in the end, there is one paid order or a refund',
      ({ complete, db, payments }) =>
        complete.some(({ status }) => status === 'running') ||
        db.orders.length === (payments.status === 'captured' ? 1 : 0),
    ),
  ],
});
