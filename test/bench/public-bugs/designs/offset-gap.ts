// A subscriber follows an outbox table by its serial column. `--set fixed=false`: a lower number
// commits later, and is skipped. The fix follows transaction ids, and reads only below the oldest
// open one (pg_snapshot_xmin).
import { database, defineDesign, job, service, sleep, worker } from 'counterpoint/designs';

// The database has no sequences and does not tell its open transactions, so this service mirrors them.
const ids = service({
  state: { next: 1, open: [] as number[] },
  operations: {
    begin(state) {
      state.open.push(state.next);
      return state.next++;
    },
    end: (state, id: number) => void (state.open = state.open.filter((other) => other !== id)),
    xmin: ({ open, next }) => Math.min(next, ...open),
  },
  readOnly: ['xmin'],
  // The transaction of a dead client ends, later than the database's own timeout of 2 s.
  timers: ({ open }) =>
    open.map((id) => ({
      name: `${id} is aborted`,
      afterMs: 5000,
      fire: (state) => (state.open = state.open.filter((other) => other !== id)),
    })),
});

export const system = defineDesign({
  name: 'offset-gap',
  parameters: { fixed: true },
  services: {
    db: database<{ messages: { id: number }; offsets: { acked: number } }>({
      messages: { unique: ['id'] },
      offsets: { rows: [{ acked: 0 }] },
    }),
    ids,
    sink: service({
      state: { seen: {} as Record<number, boolean> },
      operations: { handle: ({ seen }, id: number) => void (seen[id] = true) },
    }),
  },
  processes({ db, ids, sink }, { fixed }) {
    const publish = job(function* () {
      const id = yield* db.transaction(function* (tx) {
        const id = yield* ids.begin();
        yield* tx.insert('messages', { id });
        return id;
      });
      yield* ids.end(id);
    });
    const subscriber = worker(function* () {
      yield* sleep(1000);
      yield* db.transaction(function* (tx) {
        const { acked } = (yield* tx.selectForUpdate('offsets'))[0]!;
        const [message] = yield* tx.select('messages', {
          id: fixed ? { gt: acked, lt: yield* ids.xmin() } : { gt: acked },
        });
        if (!message) return;
        yield* sink.handle(message.id);
        yield* tx.update('offsets', {}, { acked: message.id });
      });
    });
    return { publisher1: publish, publisher2: publish, subscriber };
  },
  scope: { callsWithinMs: 100, startsWithinMs: 'any' },
  properties: ({ invariant, eventuallyAlways }) => [
    invariant('no message is skipped', ({ db, sink }) =>
      db.messages.every(({ id }) => id > db.offsets[0]!.acked || sink.seen[id]),
    ),
    eventuallyAlways('every message is handled', ({ db, sink }) =>
      db.messages.every(({ id }) => sink.seen[id]),
    ),
  ],
});
