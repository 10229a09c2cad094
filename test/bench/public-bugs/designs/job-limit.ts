// A job queue in SQL runs one job per key. A job that finds no permit is parked, and a job that
// finishes wakes the next. With `locks=false` the permit is read without a lock, so a job is parked
// just after the last one has looked for it.
import { database, defineDesign, job, sleep, worker } from 'counterpoint/designs';

export const system = defineDesign({
  name: 'job-limit',
  parameters: { locks: true, workers: 2 },
  services: {
    db: database<{ permits: { key: string; free: number }; jobs: { id: string; state: string } }>({
      permits: { unique: ['key'], rows: [{ key: 'k', free: 1 }] },
      jobs: { unique: ['id'] },
    }),
  },
  processes({ db }, { locks, workers }) {
    const enqueue = job(function* (id) {
      yield* db.transaction(function* (tx) {
        const [permit] = yield* locks ? tx.selectForUpdate('permits') : tx.select('permits');
        const taken =
          permit!.free > 0 &&
          (yield* tx.update('permits', { free: { gt: 0 } }, { free: { increment: -1 } })) > 0;
        yield* tx.insert('jobs', { id, state: taken ? 'ready' : 'parked' });
      });
    });
    const runner = worker(function* () {
      const [next] = yield* db.select('jobs', { state: 'ready' });
      if (!next) return yield* sleep(100);
      yield* db.transaction(function* (tx) {
        if ((yield* tx.update('jobs', next, { state: 'done' })) === 0) return;
        yield* tx.update('permits', {}, { free: { increment: 1 } });
        const [parked] = yield* tx.selectForUpdate('jobs', { state: 'parked' });
        if (!parked) return;
        yield* tx.update('permits', {}, { free: { increment: -1 } });
        yield* tx.update('jobs', parked, { state: 'ready' });
      });
    });
    return {
      first: enqueue,
      second: enqueue,
      runner1: runner,
      ...(workers > 1 && { runner2: runner }),
    };
  },
  properties: ({ invariant, eventuallyAlways }) => [
    invariant(
      'one job at a time',
      ({ db }) => db.jobs.filter(({ state }) => state === 'ready').length <= 1,
    ),
    eventuallyAlways('every job runs', ({ db }) => db.jobs.every(({ state }) => state === 'done')),
  ],
});
