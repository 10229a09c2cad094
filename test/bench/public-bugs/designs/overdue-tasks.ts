// Each minute, a command lists the overdue tasks and runs them in turn. `--set fixed=false`: after
// a task of 90 s, it runs those that the next command has already done. The fix reads each task again
// before it starts, which suffices only while no two commands reach a task at the same moment.
import { all, database, defineDesign, job, service, sleep } from 'counterpoint/designs';

const rows = [90_000, 10_000, 10_000].map((takesMs, id) => ({ id, takesMs, status: 'overdue' }));

export const system = defineDesign({
  name: 'overdue-tasks',
  parameters: { fixed: true },
  services: {
    db: database<{ tasks: (typeof rows)[number] }>({ tasks: { unique: ['id'], rows } }),
    shop: service({
      state: { runs: [] as number[] },
      operations: { run: ({ runs }, id: number) => void runs.push(id) },
    }),
  },
  processes({ db, shop }, { fixed }) {
    function* command(minute: number) {
      yield* sleep(minute * 60_000);
      try {
        const tasks = yield* db.select('tasks', { status: 'overdue' }, { orderBy: 'id' });
        for (const { id, takesMs } of tasks) {
          if (fixed && (yield* db.select('tasks', { id, status: 'overdue' })).length === 0)
            continue;
          yield* db.update('tasks', { id }, { status: 'running' });
          yield* shop.run(id);
          yield* sleep(takesMs);
          yield* db.update('tasks', { id }, { status: 'done' });
        }
      } catch {
        // An error ends this command only.
      }
    }
    return { crontab: job(() => all([command(1), command(2), command(3)])) };
  },
  scope: { callsWithinMs: 200, startsWithinMs: 'any' },
  properties: ({ invariant, reachable }) => [
    invariant('no task runs twice', ({ shop }) => new Set(shop.runs).size === shop.runs.length),
    reachable('all are done', ({ db }) => db.tasks.every(({ status }) => status === 'done')),
  ],
});
