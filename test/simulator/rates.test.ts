/** The period of rates, aborts and outages of a user's own protocol, against times that are known in advance. */
import { expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import {
  constant,
  defineProcess,
  defineSystem,
  type Loops,
  mark,
  type RunOptions,
  run,
} from '../../src/index.ts';

/** Answers each request after 20 ms. */
function metricsOf(options: Partial<RunOptions>, response = {}) {
  const machine = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { ASK: 'busy' } },
      busy: { after: { work: { target: 'idle', actions: emit(mark('returned', response)) } } },
    },
  });
  const client = defineProcess({
    machine,
    delays: { work: constant(20) },
    operations: [{ type: 'ASK' }],
  });
  const system = defineSystem({ name: 'own', nodes: () => ({ client }) });
  return run(system, { seed: 1, horizonMs: 2050, ...options }).metrics;
}

const open = { loop: 'open', arrivals: { kind: 'constant', everyMs: 100 } } as const;
const closed = { loop: 'closed', think: constant(80) } as const;

test.each<[string, Loops, number]>([
  ['the end of the load', [{ ...open, fromMs: 500, untilMs: 990 }], 990 - 600],
  ['a later response', [{ ...open, untilMs: 1000 }], 1020 - 100],
  ['the horizon of an endless load', [open], 2050 - 100],
  ['the last of a number of operations', [{ ...open, operations: 3, untilMs: 990 }], 320 - 100],
  ['the end of a closed loop', [{ ...closed, untilMs: 550 }], 550 - 80],
  [
    'the later of two loops',
    [
      { ...open, untilMs: 990 },
      { ...open, untilMs: 250 },
    ],
    990 - 100,
  ],
])('rates are measured from the first arrival until %s', (_, workload, ms) => {
  const { returned, throughputPerSecond } = metricsOf({ workload }).operations;
  expect(throughputPerSecond).toBeCloseTo((1000 * returned) / ms, 9);
});

test('the offered rate of an overload does not depend on how long its backlog lasts', () => {
  const arrivals = { kind: 'constant', everyMs: 5 } as const;
  const { operations } = metricsOf({ workload: [{ ...open, arrivals, untilMs: 254.999 }] });
  expect(operations.offeredPerSecond).toBeCloseTo(200, 2);
  expect(operations.throughputPerSecond).toBeCloseTo(50, 9);
});

test('a closed loop that stalls is measured until its end', () => {
  const faults = [{ fault: 'crash', node: 'client', atMs: 290 }] as const;
  const { operations } = metricsOf({ workload: [{ ...closed, untilMs: 1080 }], faults });
  expect(operations).toMatchObject({ goodputPerSecond: 2, unanswered: 1 });
});

test.each([
  [{ aborted: true }, 10],
  [{ decision: 'abort' }, 10],
  [{ decision: 'abort', aborted: false }, 0],
  [{ result: 'abort' }, 0],
])('ten responses %j are %i aborts', (response, aborted) => {
  const { operations } = metricsOf({ workload: [{ ...open, untilMs: 1000 }] }, response);
  expect(operations).toMatchObject({
    aborted,
    availability: 1,
    goodputPerSecond: (10 - aborted) / 0.92,
  });
});

test('an outage lasts from the first request that fails until the next success', () => {
  const faults = [{ fault: 'crash', node: 'client', atMs: 310, forMs: 250 }] as const;
  const { availability } = metricsOf({ workload: [{ ...open, untilMs: 1000 }], faults });
  expect(availability).toMatchObject({ longestOutageMs: 580 - 300, endsInOutage: false });
});
