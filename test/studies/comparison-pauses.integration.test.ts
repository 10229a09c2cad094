/** A server that pauses for a share of the time delays that share of the requests. A pause of the benchmark ends no lease. */
import { expect, test } from 'vitest';
import { assign, createMachine, emit, enqueueActions, setup } from 'xstate';
import {
  defineProcess,
  defineSystem,
  integer,
  mark,
  type Received,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { numberOf, rowOf } from './comparisons.ts';

/** A `dirty` server skips the pause unless it has had a request, and the timer of a `lazy` one starts with a request. */
type Kind = 'always' | 'dirty' | 'lazy' | 'refusing';

/** It answers at once, except in the last `pauseMs` of each period. */
function pausing(periodMs: number, pauseMs: number, benchmark: object, kind: Kind = 'always') {
  const server = setup({
    types: {} as {
      context: { held: string[]; isDirty: boolean };
      events: Received<{ type: 'DO' }>;
    },
    actions: {
      answer: emit(({ event }) => send(event.from, { type: 'DONE' })),
      refuse: emit(({ event }) => send(event.from, { type: 'BUSY' })),
      hold: assign(({ context, event }) => ({ held: [...context.held, event.from] })),
      soil: assign({ isDirty: true }),
    },
  }).createMachine({
    context: { held: [], isDirty: false },
    initial: kind === 'lazy' ? 'clean' : 'up',
    states: {
      clean: { on: { DO: { target: 'up', actions: 'answer' } } },
      up: {
        after: {
          [periodMs - pauseMs]: [
            { guard: ({ context }) => kind !== 'dirty' || context.isDirty, target: 'paused' },
            { target: 'up', reenter: true },
          ],
        },
        on: { DO: { actions: ['answer', 'soil'] } },
      },
      paused: {
        after: { [pauseMs]: kind === 'lazy' ? 'clean' : 'up' },
        on: { DO: { actions: kind === 'refusing' ? 'refuse' : 'hold' } },
        exit: enqueueActions(({ context, enqueue }) => {
          for (const client of context.held) enqueue.emit(send(client, { type: 'DONE' }));
          enqueue.assign({ held: [], isDirty: false });
        }),
      },
    },
  });
  const client = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { PUT: 'waiting' } },
      waiting: {
        entry: emit(send('s1', { type: 'DO' })),
        on: {
          DONE: { target: 'idle', actions: emit(mark('returned')) },
          BUSY: { target: 'idle', actions: emit(mark('failed')) },
        },
      },
    },
  });
  return defineSystem({
    name: 'pausing',
    parameters: { clients: integer(1, { min: 1, max: 100 }) },
    nodes: ({ clients }) => ({
      ...replicate('s', 3, () => defineProcess({ machine: server })),
      ...replicate('c', clients, () =>
        defineProcess({ machine: client, operations: [{ type: 'PUT' }] }),
      ),
    }),
    benchmark,
  });
}

test.each([
  [3000, 100, {}, 0],
  [3000, 100, { timeoutMs: 1000 }, 0],
  [3000, 100, { timeoutMs: 1000 }, 200],
  [10_000, 500, { timeoutMs: 1000 }, 0],
  [10_000, 500, { timeoutMs: 1000, once: true }, 0],
])(
  'every %d ms a pause of %d ms, with %j at %d a second, has the p99 of the formula',
  (periodMs, pauseMs, benchmark, perSecond) => {
    const { p99Ms } = rowOf(
      'a',
      pausing(periodMs, pauseMs, benchmark),
      { perSecond },
      { quick: false },
    ).figures;
    const expectedMs = pauseMs - 0.01 * periodMs;
    expect(
      hasValue(p99Ms) && p99Ms.low < expectedMs && expectedMs < p99Ms.high,
      JSON.stringify(p99Ms),
    ).toBe(true);
  },
);

test.each<[Kind, 'p99Ms' | 'abortRate', number]>([
  ['dirty', 'p99Ms', 105],
  ['lazy', 'p99Ms', 105],
  ['refusing', 'abortRate', 0.04],
])('a %s server that pauses for 140 ms in 3,500 has the %s %d', (kind, name, expected) => {
  const system = pausing(3500, 140, { timeoutMs: 1000 }, kind);
  const figure = rowOf('a', system, {}, { quick: false }).figures[name];
  expect(
    hasValue(figure) && figure.low < expected && expected < figure.high,
    JSON.stringify(figure),
  ).toBe(true);
});

test('runs that are shorter than three periods give no p99', () => {
  const { figures } = rowOf('a', pausing(5000, 100, { timeoutMs: 1000 }), { perSecond: 500 });
  expect(figures.p99Ms).toEqual({ reason: expect.stringMatching(/periodic pauses/) });
  expect(numberOf(figures.p50Ms)).toBe(0);
});

test('a lease that lapses after three idle timeouts adds nothing to the outage', () => {
  const outageWith = (leaseMs: number) => {
    const machine = createMachine({
      initial: 'fresh',
      states: {
        fresh: { on: { PUT: 'writing' } },
        writing: {
          entry: emit(send(['s1', 's2', 's3'], { type: 'DO' })),
          on: { DONE: { target: 'leased', actions: emit(mark('returned')) } },
        },
        leased: { after: { [leaseMs]: 'lapsed' }, on: { PUT: 'writing' } },
        lapsed: { on: { PUT: { target: 'fresh', actions: emit(mark('failed')) } } },
      },
    });
    const server = createMachine({
      on: { DO: { actions: [emit(write('x', 'forced')), emit(send('c', { type: 'DONE' }))] } },
    });
    const nodes = () => ({
      ...replicate('s', 3, () => defineProcess({ machine: server })),
      c: defineProcess({ machine, operations: [{ type: 'PUT' }] }),
    });
    const system = defineSystem({ name: 'lease', nodes, benchmark: { timeoutMs: 1000 } });
    return numberOf(rowOf('a', system, {}, { quick: false }).figures.crashOutageMs);
  };
  expect(outageWith(2500)).toBeCloseTo(outageWith(1e7), 2);
});
