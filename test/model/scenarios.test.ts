// Scenarios can read the parameters of their run.
import {
  type AnySystem,
  constant,
  defineSystem,
  integer,
  run,
  runFileOf,
  variant,
} from 'counterpoint';
import { defineDesign, handler, service } from 'counterpoint/designs';
import { expect, test } from 'vitest';
import { reproduce } from '../../src/simulator/replay/recorded-run.ts';

const load = (operations: number) =>
  ({
    description: 'Some requests.',
    workload: [
      {
        loop: 'open',
        arrivals: { kind: 'constant', everyMs: 100 },
        mix: [{ operation: { type: 'REQUEST', service: 'api' } }],
        fields: { call: { kind: 'serial' } },
        operations,
      },
    ],
  }) as const;

const design = defineDesign({
  name: 'counted',
  parameters: { count: integer(3, { min: 1, max: 20 }) },
  services: { db: service({ operations: { get: () => 1 } }) },
  processes: ({ db }) => ({ api: handler(() => db.get()) }),
  scenarios: ({ count }) => ({
    plain: { ...load(count), latency: constant(count) },
    own: { ...load(count), parameters: { count: 7 } },
  }),
});

const requestsOf = (system: AnySystem, scenario: string, parameters = {}) =>
  run(system, { seed: 1, scenario, parameters }).metrics.operations.arrived;

test('a given value comes before that of the scenario, of a variant, and the default', () => {
  const five = variant(design, 'five', { parameters: { count: 5 } });
  expect([
    requestsOf(five, 'own', { count: '9' }),
    requestsOf(five, 'own'),
    requestsOf(five, 'plain'),
    requestsOf(design, 'plain'),
  ]).toEqual([9, 7, 5, 3]);
});

test('a variant can keep such a scenario, replace it, or bring its own', () => {
  const withScenarios = (scenarios: Parameters<typeof variant>[2]['scenarios'] & object) =>
    requestsOf(variant(design as AnySystem, 'other', { scenarios }), 'plain', { count: 4 });
  expect([
    withScenarios({ ...design.scenarios, extra: load(1) }),
    withScenarios({ plain: load(1) }),
    withScenarios(({ count }) => ({ plain: load(2 * Number(count)) })),
  ]).toEqual([4, 1, 8]);
});

test('a copy of a system has its own defaults', () => {
  const parameters = { ...design.parameters, count: integer(8, { min: 1, max: 20 }) };
  expect(requestsOf({ ...design, parameters }, 'plain')).toBe(8);
});

test('a run file is simulated again with its own parameters', () => {
  const first = run(design, { seed: 1, parameters: { count: 6 }, trace: 'decisions' });
  expect(reproduce(design, runFileOf(first))?.digest).toBe(first.digest);
});

test.each([
  [() => undefined, /scenarios returns undefined; it must return them by name/],
  [() => ({ calm: { description: '', horizon: 1 } }), /horizon/],
  [
    ({ count }: { count: number }) => ({ [`at${count}`]: load(1) }),
    /must not depend on parameters/,
  ],
])('wrong scenarios %# get a message', (scenarios, message) => {
  const parameters = { count: 4 };
  const { name, nodes } = design;
  const define = () =>
    defineSystem({ name, nodes, parameters: design.parameters, scenarios } as never);
  expect(() => run(define(), { seed: 1, parameters })).toThrow(message);
});
