/** Quotas, timeouts and queues give the figures that they cause, and no others. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit, enqueueActions } from 'xstate';
import { defineProcess, defineSystem, mark, replicate, send, write } from '../../src/index.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { numberOf, reading, rowOf } from './comparisons.ts';

/** Each of three servers takes so many writes a second. After a refusal by one, the client fails, or asks all again after 100 ms. */
function limited(quota: number, retries: boolean) {
  const server = createMachine({
    types: {} as { context: { used: number }; events: AnyEventObject },
    context: { used: 0 },
    initial: 'up',
    states: {
      up: { after: { 1000: { target: 'up', reenter: true, actions: assign({ used: 0 }) } } },
    },
    on: {
      STORE: {
        actions: enqueueActions(({ context: { used }, event: { id }, enqueue }) => {
          enqueue.assign({ used: used + 1 });
          if (used < quota) enqueue.emit(write('x', 'forced'));
          enqueue.emit(send('c', { type: used < quota ? 'ACK' : 'BUSY', id }));
        }),
      },
    },
  });
  const client = createMachine({
    types: {} as { context: { id: number }; events: AnyEventObject },
    context: { id: 0 },
    initial: 'idle',
    states: {
      idle: { on: { PUT: 'waiting' } },
      waiting: {
        entry: [
          assign(({ context }) => ({ id: context.id + 1 })),
          emit(({ context: { id } }) => send(['s1', 's2', 's3'], { type: 'STORE', id })),
        ],
        on: {
          ACK: {
            guard: ({ context, event }) => event.id === context.id,
            target: 'idle',
            actions: emit(mark('returned')),
          },
          BUSY: {
            guard: ({ context, event }) => event.id === context.id,
            target: retries ? 'backingOff' : 'refused',
          },
        },
      },
      refused: { entry: emit(mark('failed')), always: 'idle' },
      backingOff: { after: { 100: 'waiting' } },
    },
  });
  return defineSystem({
    name: 'limited',
    benchmark: { once: false },
    nodes: () => ({
      ...replicate('s', 3, () => defineProcess({ machine: server })),
      c: defineProcess({ machine: client, operations: [{ type: 'PUT' }] }),
    }),
  });
}

test.each([2, 4, 10, 100].flatMap((quota) => [false, true].map((retries) => ({ quota, retries }))))(
  'with %j, the quota is in no outage and no idle cost',
  ({ quota, retries }) => {
    const { crashOutageMs, messages, fsyncs } = rowOf('a', limited(quota, retries)).figures;
    if (quota >= 10) expect(numberOf(crashOutageMs)).toBeLessThan(20);
    else expect(crashOutageMs).toEqual({ reason: 'stalls without any fault too' });
    expect([messages, fsyncs].map(numberOf)).toEqual([4, 3]);
  },
);

test('the chart has no point at which most requests are refused', () => {
  const { load } = rowOf('a', limited(10, false), { perSecond: 5 });
  const marked = load.filter(({ p50Ms }) => hasValue(p50Ms));
  expect(marked.length).toBeGreaterThan(1);
  expect(load.length).toBeGreaterThan(marked.length);
  for (const { perSecond } of marked) expect(perSecond).toBeLessThan(25);
});

test.each([50, 95])(
  'with %d percent of reads that overtake the writes, the served rate is the capacity for the mix',
  (reads) => {
    const answer = ({ call }: AnyEventObject) => mark('returned', { call });
    const machine = createMachine({
      types: {} as { events: AnyEventObject },
      on: {
        GET: { actions: emit(({ event }) => answer(event)) },
        PUT: { actions: emit(({ event }) => send('s1', { type: 'STORE', id: event.call })) },
        ACK: { actions: emit(({ event }) => mark('returned', { call: event.id })) },
      },
    });
    const disk = createMachine({
      types: {} as { events: AnyEventObject },
      on: {
        STORE: {
          actions: [
            emit(write('x', 'forced')),
            emit(({ event }) => send('c', { type: 'ACK', id: event.id })),
          ],
        },
      },
    });
    const nodes = () => ({
      ...replicate('s', 3, () => defineProcess({ machine: disk })),
      c: defineProcess({
        machine,
        operations: ['PUT', 'GET'].map((type) => ({ type, call: type })),
      }),
    });
    const capacity = 50_000 / (100 - reads);
    const mix = { ...reading(reads), fields: { call: { kind: 'serial' } as const } };
    const { load } = rowOf(
      'a',
      defineSystem({ name: 'gateway', nodes }),
      { perSecond: 4 * capacity },
      { mix },
    );
    expect((load.at(-1)?.servedPerSecond ?? 0) / capacity).toBeCloseTo(1, 0.7);
  },
);
