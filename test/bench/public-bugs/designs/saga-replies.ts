// An order service starts sagas, and consumes the replies of a participant. `--set fixed=false`: it
// subscribes only when it starts a saga, so after a crash the outstanding replies wait for the next
// order. The fix subscribes at startup.
import { database, defineDesign, job, queue, sleep, worker } from 'counterpoint/designs';

export const system = defineDesign({
  name: 'saga-replies',
  parameters: { fixed: true },
  services: {
    db: database<{ sagas: { id: string; isDone: boolean }; outbox: { id: string } }>({
      sagas: { unique: ['id'] },
      outbox: { unique: ['id'] },
    }),
    commands: queue<string>(),
    replies: queue<string>(),
  },
  processes({ db, commands, replies }, { fixed }) {
    const onOrders = { node: 'orders', memory: { isSubscribed: fixed } };
    const order = job(
      function* (id, memory) {
        memory.isSubscribed = true;
        yield* db.transaction(function* (tx) {
          yield* tx.insert('sagas', { id, isDone: false });
          yield* tx.insert('outbox', { id });
        });
      },
      { ...onOrders, restarts: false },
    );
    const relay = worker(function* () {
      yield* sleep(500);
      for (const { id } of yield* db.select('outbox')) {
        yield* commands.send(id);
        yield* db.delete('outbox', { id });
      }
    });
    const participant = worker(function* () {
      const { id, body } = yield* commands.receive();
      yield* replies.send(body);
      yield* commands.ack(id);
    });
    const manager = worker(function* (_name, memory) {
      if (!memory.isSubscribed) return yield* sleep(1000);
      const { id, body } = yield* replies.receive();
      yield* db.update('sagas', { id: body }, { isDone: true });
      yield* replies.ack(id);
    }, onOrders);
    return { order1: order, order2: order, relay, participant, manager };
  },
  properties: ({ eventuallyAlways }) => [
    eventuallyAlways('every saga ends', ({ db }) => db.sagas.every(({ isDone }) => isDone)),
  ],
});
