/** docs/examples/outbox.ts with several orders, each of which is saved by a job of its own. */
import { integer } from 'counterpoint';
import { CallError, database, defineDesign, job, queue, sleep, worker } from 'counterpoint/designs';

interface Order {
  id: string;
}

export const system = defineDesign({
  name: 'outbox',
  parameters: { orders: integer(2, { min: 1, max: 3 }) },
  services: {
    db: database<{ orders: Order; outbox: Order; shipments: Order }>({
      orders: { unique: ['id'] },
      outbox: {},
      shipments: { unique: ['id'] },
    }),
    broker: queue<Order>({ visibilityMs: 300, maxReceives: 2 }),
  },
  processes({ db, broker }, { orders }) {
    const shop = job(function* (id) {
      yield* db.transaction(function* (tx) {
        yield* tx.insert('orders', { id });
        yield* tx.insert('outbox', { id });
      });
    });
    const relay = worker(function* () {
      const events = yield* db.select('outbox');
      for (const event of events) {
        yield* broker.send(event);
        yield* db.delete('outbox', event);
      }
      if (events.length === 0) yield* sleep(100);
    });
    const consumer = worker(function* () {
      const { id, body } = yield* broker.receive();
      try {
        if ((yield* db.select('shipments', body)).length === 0) yield* db.insert('shipments', body);
      } catch (error) {
        if (!(error instanceof CallError && error.code === 'duplicate-key')) throw error;
      }
      yield* broker.ack(id);
    });
    const shops = Object.fromEntries(['a', 'b', 'c'].slice(0, orders).map((id) => [id, shop]));
    return { ...shops, relay, consumer1: consumer, consumer2: consumer };
  },
  scope: { crashes: 1, timeouts: 1 },
  properties: ({ invariant, leadsTo }) => [
    invariant(
      'shipped at most once',
      ({ db }) => new Set(db.shipments.map(({ id }) => id)).size === db.shipments.length,
    ),
    leadsTo(
      'every saved order is shipped or dead-lettered',
      ({ db }) => db.orders.length > 0,
      ({ db, broker }) =>
        db.orders.every(({ id }) =>
          [...db.shipments, ...broker.deadLetters].some((order) => order.id === id),
        ),
    ),
  ],
});
