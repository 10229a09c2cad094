// Which timeout, how many attempts, and a circuit breaker or none? Run: npx counterpoint compare gateway.ts
import { constant, defineSystem, logNormal } from 'counterpoint';
import {
  circuitBreaker,
  defineClient,
  defineServices,
  parallel,
  retry,
  task,
  timeout,
  withCompositions,
} from 'counterpoint/patterns';

const backend = { time: logNormal(10, 0.8), concurrency: 32, errorRate: 0.01 };
const backends = defineServices({ users: backend, prices: backend, stock: backend });
const page = parallel(task('users'), task('prices'), task('stock'));

export const system = defineSystem({
  name: 'gateway',
  parameters: { timeoutMs: 100, attempts: 3, breaker: false },
  nodes: ({ timeoutMs, attempts, breaker }) => {
    const policies = [
      retry({ attempts, backoff: { kind: 'constant', ms: 5 } }),
      ...(breaker ? [circuitBreaker()] : []),
      timeout({ after: constant(timeoutMs) }),
    ];
    const services = withCompositions(backends, { page }, { policies });
    return { client: defineClient(services), ...services.nodes };
  },
  scenarios: {
    slow: {
      description: 'At 500 requests a second, prices is three times slower for one second.',
      latency: constant(1),
      workload: [
        {
          loop: 'open',
          arrivals: { kind: 'poisson', perSecond: 500 },
          mix: [{ operation: { type: 'REQUEST', service: 'page' } }],
          fields: { call: { kind: 'serial' } },
          untilMs: 2000,
        },
      ],
      faults: [{ fault: 'slow', node: 'prices', factor: 3, atMs: 500, forMs: 1000 }],
    },
  },
  sweeps: {
    policies: {
      vary: { timeoutMs: [50, 100, 400], attempts: [1, 3], breaker: [false, true] },
      objectives: { availability: { atLeast: 0.99 }, p99Ms: 'lowest' },
    },
  },
});
