// A retry storm that outlasts its trigger. Run: npx counterpoint run storm.ts
import { constant } from 'counterpoint';
import { defineDesign, handler, service, withPolicies } from 'counterpoint/designs';
import { retry, timeout } from 'counterpoint/patterns';
import { load } from './load.ts';

export const system = defineDesign({
  name: 'storm',
  parameters: { queue: 1000 },
  services: ({ queue }) => ({
    prices: service({ operations: { get: () => 5 }, time: constant(100), concurrency: 1, queue }),
  }),
  processes({ prices }) {
    const get = withPolicies(prices.get, [
      retry({ attempts: 3, backoff: { kind: 'constant', ms: 50 } }),
      timeout({ after: constant(800), cancelLosers: false }),
    ]);
    return { api: handler(() => get(), { concurrency: 1000 }) };
  },
  scenarios: {
    slow: {
      description: 'At half of its capacity, prices is ten times slower for three seconds.',
      latency: constant(0.5),
      workload: load(5, 30_000),
      faults: [{ fault: 'slow', node: 'prices', factor: 10, atMs: 5000, forMs: 3000 }],
    },
  },
});
