// A site mirrors a subscription from webhooks that arrive in any order. `--set fixed=false`: it
// stores the status in the event, so an old one wins. The fix asks the provider for the status.
// A race remains: of two concurrent handlers, the one that has asked first can write last.
import { database, defineDesign, queue, service, worker, workflow } from 'counterpoint/designs';

const provider = service({
  state: { status: 'none' },
  operations: {
    change: (state, status: string) => void (state.status = status),
    retrieve: ({ status }) => status,
  },
  idempotent: true,
  readOnly: ['retrieve'],
});

export const system = defineDesign({
  name: 'event-payload',
  parameters: { fixed: true },
  services: {
    provider,
    hooks: queue<string>({ visibilityMs: 60_000 }),
    db: database<{ subscriptions: { id: string; status: string } }>({
      subscriptions: { unique: ['id'] },
    }),
  },
  processes({ provider, hooks, db }, { fixed }) {
    const signup = workflow(['s'], function* () {
      for (const status of ['incomplete', 'active']) {
        yield* provider.change(status);
        yield* hooks.send(status);
      }
    });
    const receiver = worker(function* () {
      const { id, body } = yield* hooks.receive();
      const status = fixed ? yield* provider.retrieve() : body;
      const [row] = yield* db.select('subscriptions', { id: 's' });
      if (row) yield* db.update('subscriptions', { id: 's' }, { status });
      else yield* db.insert('subscriptions', { id: 's', status });
      yield* hooks.ack(id);
    });
    return { signup, receiver1: receiver, receiver2: receiver };
  },
  properties: ({ eventuallyAlways }) => [
    eventuallyAlways('the member is active', ({ db }) => db.subscriptions[0]?.status === 'active'),
  ],
});
