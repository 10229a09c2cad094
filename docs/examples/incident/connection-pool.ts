// Each request holds one of five connections while it calls a service that becomes slow.
import { constant } from 'counterpoint';
import { block, defineDesign, handler, service } from 'counterpoint/designs';
import { load } from './load.ts';

export const system = defineDesign({
  name: 'connection-pool',
  services: {
    pool: service({
      state: { free: 5 },
      operations: {
        acquire: (state) => (state.free > 0 ? --state.free : block()),
        release: (state) => ++state.free,
      },
    }),
    tax: service({ operations: { rate: () => 1 }, time: constant(30), concurrency: 100 }),
  },
  processes: ({ pool, tax }) => ({
    api: handler(
      function* () {
        yield* pool.acquire();
        try {
          yield* tax.rate();
        } finally {
          yield* pool.release();
        }
      },
      { concurrency: 1000 },
    ),
  }),
  scenarios: {
    slow: {
      description: 'The tax service takes 600 ms for five seconds.',
      latency: constant(0.5),
      forceLatency: constant(0),
      workload: load(20, 10_000),
      faults: [{ fault: 'slow', node: 'tax', factor: 20, atMs: 2000, forMs: 5000 }],
    },
  },
});
