/** A retry storm outlasts its cause. Change the policies, so that the last 30 customers are served. */
// Editor: --scenario storm --only run
import { constant } from 'counterpoint';
import { defineDesign, service, withPolicies, workflow } from 'counterpoint/designs';
import { retry, timeout } from 'counterpoint/patterns';

// The outermost comes first. You can also import circuitBreaker and bulkhead.
const policies = [
  retry({ attempts: 3, backoff: { kind: 'constant', ms: 0 } }),
  timeout({ after: constant(1000), cancelLosers: false }),
];

// The service, the customers and the faults. There is nothing to change below.

const payments = service({ operations: { quote: () => 42 }, time: constant(100) });
const customers = Array.from({ length: 120 }, (_, index) => index + 1);

export const system = defineDesign({
  name: 'retry-storm',
  services: { payments },
  processes({ payments }) {
    const quote = withPolicies(payments.quote, policies);
    return { checkout: workflow(customers, () => quote()) };
  },
  resendAfter: constant(60_000),
  properties: ({ invariant }) => [
    invariant(
      'the last 30 customers are served in time',
      // When the last one has a response, none of them has failed or is still waiting.
      ({ checkout }) =>
        checkout.at(-1)?.status === 'running' ||
        checkout.slice(-30).every(({ status }) => status === 'completed'),
    ),
  ],
  scenarios: {
    storm: {
      description: 'Six customers a second. Payments pauses, and later misses some messages.',
      latency: constant(1),
      operations: customers.map((number) => ({
        process: 'client/main',
        operation: { type: 'REQUEST', service: 'checkout', call: `c${number}` },
        atMs: 166 * number,
      })),
      faults: [
        { fault: 'pause', node: 'payments', atMs: 2000, forMs: 3000 },
        { fault: 'partition', groups: [['payments']], atMs: 17_000, forMs: 200 },
      ],
    },
  },
});
