// A payment provider announces each change of a subscription, at least once and in any order. Two
// handlers mirror it. `fix=refetch` reads the provider and then writes, so a slow handler restores
// an old status. `fix=newest` drops older events in a transaction.
import { oneOf } from 'counterpoint';
import { database, defineDesign, queue, service, worker, workflow } from 'counterpoint/designs';

interface Change {
  at: number;
  status: string;
}

const provider = service({
  state: { at: 0, status: 'none' },
  operations: {
    change: (state, status: string): Change => Object.assign(state, { at: state.at + 1, status }),
    retrieve: (state) => state.status,
  },
  idempotent: true,
  readOnly: ['retrieve'],
});

export const system = defineDesign({
  name: 'webhooks',
  parameters: { fix: oneOf(['newest', 'refetch']), events: 2 },
  services: {
    provider,
    hooks: queue<Change>({ visibilityMs: 60_000 }),
    db: database<{ subscriptions: Change & { id: string } }>({ subscriptions: { unique: ['id'] } }),
  },
  processes({ provider, hooks, db }, { fix, events }) {
    const customer = workflow(['s'], function* () {
      for (const status of ['incomplete', 'active', 'cancelled'].slice(0, events))
        yield* hooks.send(yield* provider.change(status));
    });
    const handler = worker(function* () {
      const {
        id,
        body: { at },
      } = yield* hooks.receive();
      const status = yield* provider.retrieve();
      yield* db.transaction(function* (tx) {
        const [row] = yield* tx.selectForUpdate('subscriptions', { id: 's' });
        if (!row) yield* tx.insert('subscriptions', { id: 's', at, status });
        else if (fix === 'refetch' || row.at < at)
          yield* tx.update('subscriptions', { id: 's' }, { at, status });
      });
      yield* hooks.ack(id);
    });
    return { customer, handler1: handler, handler2: handler };
  },
  properties: ({ eventuallyAlways }) => [
    eventuallyAlways(
      'the copy catches up',
      ({ db, provider }) => db.subscriptions[0]?.status === provider.status,
    ),
  ],
});
