// A server caches its settings for 30 minutes. `--set fixed=false`: a read that began before an update
// caches the old value after the invalidation. The fix counts invalidations in memory, and a read
// caches nothing if the count has changed. It relies on one connection to Redis, which keeps the
// commands in order. Calls can overtake each other, so here the writes are numbered.
import { database, defineDesign, job, reject, service } from 'counterpoint/designs';

const redis = service({
  state: { theme: null as string | null, lastWrite: 0 },
  operations: {
    get: ({ theme }) => theme,
    write(state, { number, theme }: { number: number; theme: string | null }) {
      if (number < state.lastWrite) reject('connection-lost');
      Object.assign(state, { theme, lastWrite: number });
    },
  },
  readOnly: ['get'],
  timers: ({ theme }) =>
    theme
      ? [{ name: `${theme} expires`, afterMs: 1_800_000, fire: (state) => (state.theme = null) }]
      : [],
});

export const system = defineDesign({
  name: 'write-back',
  parameters: { fixed: true },
  services: {
    db: database<{ settings: { theme: string } }>({ settings: { rows: [{ theme: 'old' }] } }),
    redis,
  },
  processes({ db, redis }, { fixed }) {
    const onServer = { node: 'server', memory: { generation: 0, writes: 0 }, restarts: false };
    const read = job(function* (_name, memory) {
      if ((yield* redis.get()) !== null) return;
      const { generation } = memory;
      const [row] = yield* db.select('settings');
      if (row && (!fixed || generation === memory.generation))
        yield* redis.write({ number: ++memory.writes, theme: row.theme });
    }, onServer);
    const update = job(function* (_name, memory) {
      yield* db.update('settings', {}, { theme: 'new' });
      memory.generation++;
      yield* redis.write({ number: ++memory.writes, theme: null });
    }, onServer);
    return { read1: read, read2: read, update };
  },
  properties: ({ invariant }) => [
    invariant(
      'nothing stale after an update',
      ({ update, redis }) => update.status !== 'completed' || redis.theme !== 'old',
    ),
  ],
});
