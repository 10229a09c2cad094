/** Requests meet every phase of a periodic timer, so they wait half of its period. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import {
  constant,
  defineProcess,
  defineSystem,
  mark,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { deep } from '../sizes.ts';
import { numberOf, rowOf, said, west } from './comparisons.ts';
import { type Options, store } from './key-store.ts';

const set = { regions: west };
const writes = ['INSERT', 'DELETE'];

deep.test.each<[number, Partial<Options>]>([
  [50, {}],
  [75, {}],
  [60, { overlaps: 'with calls' }],
])(
  'with a flush every %d ms and %j, a write waits half of that and has its own fsyncs',
  (tickMs, more) => {
    const figuresWith = (options: Partial<Options>) =>
      rowOf('a', store(writes, { quorum: 2, disks: 3, ...options }), set).figures;
    const [ticking, prompt] = [figuresWith({ tickMs, ...more }), figuresWith({})];
    const waitMs = numberOf(ticking.p50Ms) - numberOf(prompt.p50Ms);
    expect(Math.abs(waitMs / tickMs - 0.5)).toBeLessThan(0.15);
    expect(numberOf(ticking.fsyncs)).toBe(3);
  },
);

deep.test.each([
  [['PUT'], 40, 0],
  [writes, 40, 0],
  [['INSERT'], 40, 0],
  [['INSERT'], 70, 0],
  [['INSERT'], 70, 200],
])(
  'on a fast network, %j with a flush every %d ms at %d a second waits half of that',
  (types, tickMs, perSecond) => {
    const { isOnce, figures } = rowOf('a', store(types, { quorum: 2, tickMs }), { perSecond });
    expect(isOnce).toBe(types.join() === 'INSERT');
    expect(Math.abs((numberOf(figures.p50Ms) - 3) / tickMs - 0.5)).toBeLessThan(0.15);
  },
);

test('the only request of a run meets each phase equally, whatever the longest timer', () => {
  const { figures } = rowOf(
    'a',
    store(['INSERT'], { quorum: 2, tickMs: 330, givesUp: true }),
    {},
    { quick: false },
  );
  expect(Math.abs(numberOf(figures.p50Ms) / 330 - 0.5)).toBeLessThan(0.05);
});

test.each([3500, 5000])(
  'the only request of a run comes within a session of %d ms',
  (sessionMs) => {
    const system = {
      ...store(['INSERT'], { quorum: 2, sessionMs }),
      benchmark: { timeoutMs: 1000 },
    };
    const { isOnce, figures } = rowOf('a', system, { timeoutMs: 1000 });
    expect([isOnce, numberOf(figures.abortRate)]).toEqual([true, 0]);
  },
);

test('the periodic fsyncs of runs that still wait for their request load no disk', () => {
  const latencyWith = (givesUp: boolean) =>
    rowOf('a', store(['INSERT'], { quorum: 2, disks: 3, checkpointMs: 100, givesUp }), {
      perSecond: 40,
      fsyncMs: 5,
    }).figures.p50Ms;
  expect(numberOf(latencyWith(true)) / numberOf(latencyWith(false))).toBeLessThan(1.05);
});

deep.test.each([
  [{ forMs: 2000 }, /not ranked.*set perSecond/],
  [{}, /^Lowest.*: tick10,/],
  [{ forMs: 600_000 }, /^Lowest.*: tick10,/],
])('with the delay %j and different gaps, the latency is %s', (end, text) => {
  const faults = [{ fault: 'delay', by: constant(50), atMs: 0, ...end } as const];
  const rows = [10, 100].map((tickMs) =>
    rowOf(`tick${tickMs}`, store(['PUT'], { quorum: 2, tickMs }), {}, { faults }),
  );
  expect(said('Latency', ...rows)).toMatch(text);
});

test.each([
  [{ fault: 'slow-disk', node: 's1', factor: 50 }, 'with calls', 100],
  [{ fault: 'slow-disk', node: 's1', factor: 50 }, undefined, 100],
  [{ fault: 'slow-disk', node: 's1', factor: 10 }, 'with calls', 20],
] as const)('idle requests under %j, from a client %s, give %s', (fault, overlaps, expected) => {
  const machine = createMachine({
    types: {} as { events: { type: 'PUT'; id?: string } },
    on: {
      PUT: {
        actions: [
          emit(write('x', 'forced')),
          emit(({ event }) => send('c', { type: 'OK', id: event.id })),
        ],
      },
    },
  });
  const ask = emit(({ event }: { event: AnyEventObject }) =>
    send('s1', { type: 'PUT', id: event.call }),
  );
  const answer = emit(({ event }: { event: AnyEventObject }) =>
    mark('returned', event.id && { call: event.id }),
  );
  const client = overlaps
    ? createMachine({ on: { PUT: { actions: ask }, OK: { actions: answer } } })
    : createMachine({
        initial: 'idle',
        states: {
          idle: { on: { PUT: { target: 'waiting', actions: ask } } },
          waiting: { on: { OK: { target: 'idle', actions: answer } } },
        },
      });
  const operations = [{ type: 'PUT', ...(overlaps && { call: 'a' }) }];
  const nodes = () => ({
    ...replicate('s', 3, () => defineProcess({ machine })),
    c: defineProcess({ machine: client, operations }),
  });
  const row = rowOf('a', defineSystem({ name: 'disk', nodes }), {}, { faults: [fault] });
  expect(numberOf(row.figures.p50Ms)).toBeCloseTo(expected, 0);
});
