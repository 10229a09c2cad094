// A worker claims jobs from a table, and a rescuer frees those that have run for too long. A design has no clock to
// read, so the rescuer's timer stands for `started_at < now() - interval '2 seconds'`: a row is that old if it is
// unchanged after the sleep. With `--set checksAttempt=false`, the rescuer updates it by its id alone.
import { database, defineDesign, sleep, worker } from 'counterpoint/designs';

const maxAttempts = 2;
const rows = [{ id: 1, state: 'ready', attempt: 0 }];

export const system = defineDesign({
  name: 'job-table',
  parameters: { checksAttempt: true },
  services: { db: database({ jobs: { unique: ['id'], rows } }) },
  processes({ db }, { checksAttempt }) {
    const claim = () =>
      db.transaction(function* (tx) {
        const oldest = { orderBy: 'id', limit: 1, skipLocked: true } as const;
        const [job] = yield* tx.selectForUpdate('jobs', { state: 'ready' }, oldest);
        if (job === undefined) return undefined;
        const running = { ...job, state: 'running', attempt: job.attempt + 1 };
        yield* tx.update('jobs', { id: job.id }, running);
        return running;
      });
    const runner = worker(function* () {
      const job = yield* claim();
      if (job === undefined) return yield* sleep(5000);
      yield* sleep(500); // The work.
      yield* db.update('jobs', job, { state: 'done' });
    });
    const rescuer = worker(function* () {
      yield* sleep(300);
      const running = yield* db.select('jobs', { state: 'running' });
      yield* sleep(2000);
      for (const job of running) {
        const state = job.attempt < maxAttempts ? 'ready' : 'discarded';
        yield* db.update('jobs', checksAttempt ? job : { id: job.id }, { state });
      }
    });
    return { runner, rescuer };
  },
  properties: ({ transition, eventually }) => [
    transition('a job stays done', (before, after) =>
      before.db.jobs.every(
        ({ id, state }) =>
          state !== 'done' || after.db.jobs.some((job) => job.id === id && job.state === state),
      ),
    ),
    eventually('every job ends', ({ db }) =>
      db.jobs.every(({ state }) => state === 'done' || state === 'discarded'),
    ),
  ],
});
