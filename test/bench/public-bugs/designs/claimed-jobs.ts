// Two threads of a daemon claim jobs, and all claims are released when it starts. `--set fixed=false`:
// a job whose code throws stays claimed, and looks active until a restart. The fix parks it.
// A gap remains: the claim also stays if the statement that claims, ends or parks the job fails.
import {
  choose,
  database,
  defineDesign,
  reject,
  service,
  sleep,
  worker,
} from 'counterpoint/designs';

const processor = service({
  state: {},
  operations: {
    run(_state, _id: number) {
      if (choose([false, true])) reject('exception');
    },
  },
});

export const system = defineDesign({
  name: 'claimed-jobs',
  parameters: { fixed: true },
  services: {
    processor,
    db: database<{ jobs: { id: number; status: string } }>({
      jobs: { unique: ['id'], rows: [1, 2].map((id) => ({ id, status: 'queued' })) },
    }),
  },
  processes({ processor, db }, { fixed }) {
    const onDaemon = { node: 'daemon', memory: { isReady: false } };
    const startup = worker(function* (_name, memory) {
      if (memory.isReady) return yield* sleep(60_000);
      yield* db.update('jobs', { status: 'claimed' }, { status: 'queued' });
      memory.isReady = true;
    }, onDaemon);
    const thread = worker(function* (_name, memory) {
      yield* sleep(1000);
      if (!memory.isReady) return;
      const [row] = yield* db.select('jobs', { status: 'queued' });
      if (!row || (yield* db.update('jobs', row, { status: 'claimed' })) === 0) return;
      try {
        yield* processor.run(row.id);
        yield* db.delete('jobs', { id: row.id });
      } catch {
        if (fixed) yield* db.update('jobs', { id: row.id }, { status: 'parked' });
      }
    }, onDaemon);
    return { startup, thread1: thread, thread2: thread };
  },
  properties: ({ eventuallyAlways }) => [
    eventuallyAlways('every job ends or is parked', ({ db }) =>
      db.jobs.every(({ status }) => status === 'parked'),
    ),
  ],
});
