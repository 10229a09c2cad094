// Functions behind a queue write an idempotency record before they work. `--set fixed=false`: the
// record of a killed function stays "in progress" for an hour, so every redelivery is refused. The
// fix lets it lapse with the function's time limit.
import { defineDesign, queue, reject, service, sleep, worker } from 'counterpoint/designs';

const records = (inProgressMs: number) =>
  service({
    state: { status: {} as Record<string, 'in-progress' | 'completed'> },
    operations: {
      begin({ status }, key: string) {
        if (status[key] === 'completed') return false;
        if (status[key]) reject('already-in-progress');
        status[key] = 'in-progress';
        return true;
      },
      complete: ({ status }, key: string) => void (status[key] = 'completed'),
      remove: ({ status }, key: string) => void delete status[key],
    },
    timers: ({ status }) =>
      Object.keys(status)
        .filter((key) => status[key] === 'in-progress')
        .map((key) => ({
          name: `the record of ${key} lapses`,
          afterMs: inProgressMs,
          fire: (state) => delete state.status[key],
        })),
  });

export const system = defineDesign({
  name: 'in-progress',
  parameters: { fixed: true, messages: 2 },
  services: ({ fixed, messages }) => ({
    inbox: queue<string>({
      visibilityMs: 180_000,
      maxReceives: 5,
      messages: ['a', 'b', 'c'].slice(0, messages),
    }),
    records: records(fixed ? 30_000 : 3_600_000),
    billing: service({
      state: { billed: {} as Record<string, boolean> },
      operations: { bill: ({ billed }, key: string) => void (billed[key] = true) },
    }),
  }),
  processes({ inbox, records, billing }) {
    const run = worker(function* () {
      const { id, body } = yield* inbox.receive();
      if (yield* records.begin(body)) {
        try {
          yield* sleep(5000);
          yield* billing.bill(body);
        } catch (error) {
          yield* records.remove(body);
          throw error;
        }
        yield* records.complete(body);
      }
      yield* inbox.ack(id);
    });
    return { function1: run, function2: run };
  },
  scope: { callsWithinMs: 200 },
  properties: ({ invariant, eventually }) => [
    invariant('no dead letter', ({ inbox }) => inbox.deadLetters.length === 0),
    eventually(
      'all are billed',
      ({ billing, parameters }) => Object.keys(billing.billed).length === parameters.messages,
    ),
  ],
});
