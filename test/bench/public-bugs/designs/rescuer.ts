// A job table with two workers and a rescuer of stuck jobs. `--set fixed=false`: the rescuer
// updates by id alone, and overwrites a job that has completed since it was read.
import { database, defineDesign, service, sleep, worker } from 'counterpoint/designs';

interface Job {
  id: number;
  state: string;
  attempt: number;
  isOld: boolean;
}
const MAX_ATTEMPTS = 2;

export const system = defineDesign({
  name: 'rescuer',
  parameters: { fixed: true, jobs: 2 },
  services: ({ jobs }) => ({
    db: database<{ jobs: Job }>({
      jobs: {
        unique: ['id'],
        rows: Array.from({ length: jobs }, (_, i) => ({
          id: i + 1,
          state: 'available',
          attempt: 0,
          isOld: false,
        })),
      },
    }),
    mail: service({
      state: { sent: {} as Record<number, boolean> },
      operations: { send: (state, id: number) => void (state.sent[id] = true) },
    }),
  }),
  processes({ db, mail }, { fixed }) {
    const work = worker(function* () {
      const [job] = yield* db.select('jobs', { state: 'available' });
      if (!job) return yield* sleep(1000);
      const claimed = yield* db.update(
        'jobs',
        { id: job.id, state: 'available' },
        { state: 'running', attempt: { increment: 1 }, isOld: false },
      );
      if (claimed === 0) return;
      yield* mail.send(job.id);
      yield* db.update('jobs', { id: job.id, state: 'running' }, { state: 'completed' });
    });
    // Stands for `attempted_at < now() - interval '1 hour'`.
    const clock = worker(function* () {
      yield* sleep(3_600_000);
      yield* db.update('jobs', { state: 'running' }, { isOld: true });
    });
    const rescuer = worker(function* () {
      yield* sleep(30_000);
      for (const { id, attempt } of yield* db.select('jobs', { state: 'running', isOld: true })) {
        const where = fixed ? { id, state: 'running', isOld: true } : { id };
        yield* db.update('jobs', where, {
          state: attempt < MAX_ATTEMPTS ? 'available' : 'discarded',
        });
      }
    });
    return { worker1: work, worker2: work, clock, rescuer };
  },
  properties: ({ transition, eventually }) => [
    transition('a completed job stays completed', (before, after) =>
      before.db.jobs.every(
        ({ id, state }) =>
          state !== 'completed' ||
          after.db.jobs.some((job) => job.id === id && job.state === state),
      ),
    ),
    eventually('every job ends', ({ db }) =>
      db.jobs.every(({ state }) => state === 'completed' || state === 'discarded'),
    ),
  ],
});
