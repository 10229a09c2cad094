// An order of three calls, on any engine, through a crash of the leading orchestrator.
import { constant } from 'counterpoint';
import { defineDesign, service, workflow } from 'counterpoint/designs';

const step = () =>
  service({
    operations: { call: () => 'done' },
    readOnly: ['call'],
    time: constant(10),
    concurrency: 100,
  });

export const system = defineDesign({
  name: 'engines',
  services: { stock: step(), payment: step(), shipping: step() },
  processes: ({ stock, payment, shipping }) => ({
    order: workflow(
      (n) => n,
      function* () {
        yield* stock.call();
        yield* payment.call();
        yield* shipping.call();
      },
    ),
  }),
  properties: ({ eventually }) => [
    eventually('every order ends', ({ order }) =>
      order.every(({ status }) => status !== 'running'),
    ),
  ],
  scenarios: {
    crash: {
      description: 'Five orders a second for ten seconds. The leader is down for three.',
      latency: constant(0.5),
      forceLatency: constant(2),
      faults: [{ fault: 'crash', node: 'leader', atMs: 2000, forMs: 3000 }],
      workload: [
        {
          loop: 'open',
          arrivals: { kind: 'poisson', perSecond: 5 },
          mix: [{ operation: { type: 'REQUEST', service: 'order' } }],
          fields: { call: { kind: 'serial' } },
          untilMs: 10_000,
        },
      ],
    },
  },
});
