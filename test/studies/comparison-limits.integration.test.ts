/** Quotas, timeouts and queues give the figures that they cause, and no others. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit, enqueueActions } from 'xstate';
import { defineProcess, defineSystem, mark, replicate, send, write } from '../../src/index.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { deep } from '../sizes.ts';
import { numberOf, reading, rowOf } from './comparisons.ts';

/**
 * Each of three servers takes so many writes a period. The client lingers before it asks them. After a refusal by one, it
 * fails, or asks all again after 100 ms. It answers a read itself.
 */
function limited(quota: number, retries: boolean, { periodMs = 1000, lingerMs = 0 } = {}) {
  const server = createMachine({
    types: {} as { context: { used: number }; events: AnyEventObject },
    context: { used: 0 },
    initial: 'up',
    states: {
      up: { after: { [periodMs]: { target: 'up', reenter: true, actions: assign({ used: 0 }) } } },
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
      idle: {
        on: { PUT: lingerMs ? 'lingering' : 'waiting', GET: { actions: emit(mark('returned')) } },
      },
      lingering: { after: { [lingerMs]: 'waiting' } },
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
      c: defineProcess({ machine: client, operations: [{ type: 'PUT' }, { type: 'GET' }] }),
    }),
  });
}

deep.test.each(
  [2, 4, 10, 100].flatMap((quota) => [false, true].map((retries) => ({ quota, retries }))),
)('with %j, the quota is in no outage and no idle cost', ({ quota, retries }) => {
  const { crashOutageMs, messages, fsyncs } = rowOf('a', limited(quota, retries)).figures;
  if (quota >= 10) expect(numberOf(crashOutageMs)).toBeLessThan(20);
  else expect(crashOutageMs).toEqual({ reason: 'stalls without any fault too' });
  expect([messages, fsyncs].map(numberOf)).toEqual([4, 3]);
});

test.each([false, true])(
  'a client that lingers has the same idle cost (retries: %s)',
  (retries) => {
    const { messages, fsyncs } = rowOf('a', limited(10, retries, { lingerMs: 5 })).figures;
    expect([messages, fsyncs].map(numberOf)).toEqual([4, 3]);
  },
);

deep.test.each([10, 20])('a quota of %d a minute is no lasting outage', (quota) => {
  const { crashOutageMs } = rowOf('a', limited(quota, false, { periodMs: 60_000 })).figures;
  if (hasValue(crashOutageMs)) expect(crashOutageMs.value).toBeLessThan(20);
  else expect(crashOutageMs).toEqual({ reason: 'stalls without any fault too' });
});

/** The leader sends a write at once, but at most one in 20 ms. Each postpones the heartbeat, which is the same message. */
function paced(timeoutMs: number) {
  const append = send(['s2', 's3'], { type: 'APPEND' });
  const leader = createMachine({
    types: {} as { context: { isDue: boolean }; events: AnyEventObject },
    context: { isDue: false },
    initial: 'ready',
    on: { STORE: { actions: assign({ isDue: true }) } },
    states: {
      ready: {
        always: { guard: ({ context }) => context.isDue, target: 'pausing' },
        after: { 100: { target: 'ready', reenter: true, actions: emit(append) } },
      },
      pausing: {
        entry: [assign({ isDue: false }), emit(append), emit(send('c', { type: 'ACK' }))],
        after: { 20: 'ready' },
      },
    },
  });
  const follower = createMachine({ on: { APPEND: { actions: emit(send('s1', { type: 'OK' })) } } });
  const client = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { PUT: { target: 'waiting', actions: emit(send('s1', { type: 'STORE' })) } } },
      waiting: { on: { ACK: { target: 'idle', actions: emit(mark('returned')) } } },
    },
  });
  return defineSystem({
    name: 'paced',
    benchmark: { once: false, timeoutMs },
    nodes: () => ({
      s1: defineProcess({ machine: leader }),
      s2: defineProcess({ machine: follower }),
      s3: defineProcess({ machine: follower }),
      c: defineProcess({ machine: client, operations: [{ type: 'PUT' }] }),
    }),
  });
}

test('a write that replaces a heartbeat keeps its cost if writes in a row must wait', () => {
  expect(numberOf(rowOf('a', paced(1000)).figures.messages)).toBe(4);
});

test.each([
  [1000, 'timerWait'],
  [250, 'scaledWait'],
])('with a timeout of %d ms, the wait of writes in a row is named', (timeoutMs, kind) => {
  expect(rowOf('a', paced(timeoutMs)).caveats.map((one) => one.kind)).toContain(kind);
});

/** Of so many requests, the first asks a store, which takes `workMs` and an fsync. The server also has heartbeats and a quota. */
function blocks(size: number, workMs: number, quota: number) {
  const server = createMachine({
    types: {} as { context: { count: number; used: number }; events: AnyEventObject },
    context: { count: 0, used: 0 },
    initial: 'up',
    states: {
      up: {
        after: {
          1000: {
            target: 'up',
            reenter: true,
            actions: [assign({ used: 0 }), emit(send('s3', { type: 'BEAT' }))],
          },
        },
      },
    },
    on: {
      NEXT: {
        actions: enqueueActions(({ context: { count, used }, enqueue }) => {
          if (used >= quota) return enqueue.emit(send('c', { type: 'BUSY' }));
          enqueue.assign({ count: count + 1, used: used + 1 });
          enqueue.emit(
            count % size === 1 ? send('s2', { type: 'RESERVE' }) : send('c', { type: 'ACK' }),
          );
        }),
      },
      OK: { actions: emit(send('c', { type: 'ACK' })) },
    },
  });
  const store = createMachine({
    initial: 'idle',
    after: { 30000: {} },
    states: {
      idle: { on: { RESERVE: 'working', BEAT: {} } },
      working: {
        after: {
          [workMs]: {
            target: 'idle',
            actions: [emit(write('x', 'forced')), emit(send('s1', { type: 'OK' }))],
          },
        },
      },
    },
  });
  const client = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { ID: { target: 'waiting', actions: emit(send('s1', { type: 'NEXT' })) } } },
      waiting: {
        on: {
          ACK: { target: 'idle', actions: emit(mark('returned')) },
          BUSY: { target: 'idle', actions: emit(mark('failed')) },
        },
      },
    },
  });
  return defineSystem({
    name: 'blocks',
    benchmark: { once: false },
    nodes: () => ({
      s1: defineProcess({ machine: server }),
      s2: defineProcess({ machine: store }),
      s3: defineProcess({ machine: store }),
      c: defineProcess({ machine: client, operations: [{ type: 'ID' }] }),
    }),
  });
}

test.each([2, 20].flatMap((size) => [10, 1000].map((quota) => ({ size, quota }))))(
  'with %j, requests of unequal cost have their mean',
  ({ size, quota }) => {
    const { messages, fsyncs } = rowOf('a', blocks(size, 5, quota)).figures;
    expect([messages, fsyncs].map(numberOf)).toEqual([2 / size, 1 / size]);
  },
);

test('refused writes are named as such, although the reads go on', () => {
  const { mix, load } = rowOf('a', limited(10, false), { perSecond: 200 }, { mix: reading(80) });
  expect(mix.map(({ p50Ms }) => p50Ms.note === 'mostly aborts')).toEqual([false, true]);
  expect(load.find(({ perSecond }) => perSecond === 200)?.p50Ms.note).toMatch(/7\d.% of PUT abort/);
});

test('the chart has no point at which most requests are refused', () => {
  const { load } = rowOf('a', limited(10, false), { perSecond: 5 });
  const marked = load.filter(({ p50Ms }) => hasValue(p50Ms));
  expect(marked.length).toBeGreaterThan(1);
  expect(load.length).toBeGreaterThan(marked.length);
  for (const { perSecond } of marked) expect(perSecond).toBeLessThan(25);
});
