// A cache restarts empty, before a database that can serve half of the load.
import { constant } from 'counterpoint';
import { cache, defineDesign, handler, job, service } from 'counterpoint/designs';
import { load } from './load.ts';

export const system = defineDesign({
  name: 'cold-cache',
  services: {
    memcached: cache<number>(),
    db: service({ operations: { read: () => 1 }, time: constant(200), concurrency: 2 }),
  },
  processes: ({ memcached, db }) => ({
    warm: job(function* () {
      for (let n = 1; n <= 200; n++) yield* memcached.set({ key: `k${n}`, value: 1 });
    }),
    api: handler(
      function* (key: string) {
        if ((yield* memcached.get(key)) === undefined)
          yield* memcached.set({ key, value: yield* db.read() });
      },
      { concurrency: 1000 },
    ),
  }),
  scenarios: {
    restart: {
      description: 'The cache restarts at second 3.',
      latency: constant(0.5),
      forceLatency: constant(0),
      workload: load(20, 30_000),
      faults: [{ fault: 'crash', node: 'memcached', atMs: 3000, forMs: 100, loseDisk: true }],
    },
  },
});
