// A turnstile looks up each visitor's pass, and counts the entry. Twenty visitors arrive a second.
import { constant, exponential, integer } from 'counterpoint';
import { defineDesign, handler, service, withPolicies } from 'counterpoint/designs';
import { retry, timeout } from 'counterpoint/patterns';

export const system = defineDesign({
  name: 'turnstile',
  parameters: {
    visitors: integer(10, { min: 1, max: 1_000_000 }),
    timeoutMs: integer(200, { min: 1, max: 10_000 }),
  },
  services: {
    passes: service({ operations: { isValid: () => true }, time: exponential(10) }),
    counter: service({ state: { entries: 0 }, operations: { add: (state) => ++state.entries } }),
  },
  processes({ passes, counter }, { timeoutMs }) {
    const policies = [retry({ attempts: 2 }), timeout({ after: constant(timeoutMs) })];
    const isValid = withPolicies(passes.isValid, policies);
    return {
      gate: handler(function* () {
        if (yield* isValid()) yield* counter.add();
      }),
    };
  },
  properties: ({ invariant }) => [invariant('no exits', ({ counter }) => counter.entries >= 0)],
  scenarios: ({ visitors }) => ({
    open: {
      description: 'Visitors arrive at a steady rate.',
      latency: constant(1),
      workload: [
        {
          loop: 'open',
          arrivals: { kind: 'poisson', perSecond: 20 },
          mix: [{ operation: { type: 'REQUEST', service: 'gate' } }],
          fields: { call: { kind: 'serial' } },
          operations: visitors,
          untilMs: 1000 + 100 * visitors,
        },
      ],
    },
  }),
});
