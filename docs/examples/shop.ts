import { constant, exponential, integer } from 'counterpoint';
import { defineDesign, service, withPolicies, workflow } from 'counterpoint/designs';
import { timeout } from 'counterpoint/patterns';

const payments = service({
  state: { charges: 0 },
  operations: { charge: (state, _order: number) => ++state.charges },
  idempotent: true,
  time: exponential(100),
  concurrency: 4,
});

const load = (perSecond: number) =>
  ({
    latency: constant(1),
    forceLatency: constant(1),
    answerWithinMs: 1000,
    workload: [
      {
        loop: 'open',
        arrivals: { kind: 'poisson', perSecond },
        mix: [{ operation: { type: 'REQUEST', service: 'order' } }],
        fields: { call: { kind: 'serial' } },
        untilMs: 10_000,
      },
    ],
  }) as const;

export const system = defineDesign({
  name: 'shop',
  parameters: { rate: integer(30, { min: 1, max: 200 }) },
  services: { payments },
  resendAfter: constant(2000),
  processes({ payments }) {
    const limit = timeout({ after: constant(1000), cancelLosers: false });
    return { order: workflow((number) => number, withPolicies(payments.charge, [limit])) };
  },
  properties: ({ invariant }) => [
    invariant('no extra charge', ({ payments, order }) => payments.charges <= order.length),
  ],
  scenarios: ({ rate }) => ({
    calm: { description: 'Steady orders for 10 s.', ...load(rate) },
    slow: {
      description: 'Payments take three times as long from 2 s to 4 s.',
      ...load(rate),
      faults: [{ fault: 'slow', node: 'payments', atMs: 2000, forMs: 2000, factor: 3 }],
    },
    leader: {
      description: 'The orchestrator is down from 2 s to 4 s.',
      ...load(rate),
      faults: [{ fault: 'crash', node: 'leader', atMs: 2000, forMs: 2000 }],
    },
  }),
});
