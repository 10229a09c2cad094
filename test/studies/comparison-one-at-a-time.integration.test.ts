/** Without load no two requests overlap, whatever delays them and however the clients are written. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit, enqueueActions, setup } from 'xstate';
import {
  constant,
  defineProcess,
  defineSystem,
  integer,
  mark,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { deep } from '../sizes.ts';
import { numberOf, reading, rowOf, said, west } from './comparisons.ts';
import { quorums } from './quorums.ts';

type Step = { event: AnyEventObject };

/** The primary refuses a request while it replicates the two rows of another, which it repeats every `retryMs`. It answers before or after that. */
function locking(retryMs: number, hasCalls: boolean, isEarly = false) {
  const primary = setup({
    types: {} as { context: { from: string; id?: string; rows: number[] }; events: AnyEventObject },
    actions: {
      note: assign(({ event }) => ({ from: event.from, id: event.id, rows: [0, 1] })),
      copy: enqueueActions(({ context, enqueue }) => {
        for (const row of context.rows) enqueue.emit(send('s2', { type: 'COPY', row }));
      }),
      tick: assign(({ context, event }) => ({
        rows: context.rows.filter((row) => row !== event.row),
      })),
      accept: emit(({ context: { from, id } }) => send(from, { type: 'returned', id })),
    },
  }).createMachine({
    context: { from: '', rows: [] },
    initial: 'free',
    states: {
      free: {
        on: {
          DO: [
            { guard: ({ event }) => event.operation === 'GET', actions: ['note', 'accept'] },
            { target: 'locked', actions: isEarly ? ['note', 'accept'] : 'note' },
          ],
        },
      },
      locked: {
        entry: 'copy',
        after: { [retryMs]: { target: 'locked', reenter: true } },
        on: {
          DO: { actions: emit(({ event }) => send(event.from, { type: 'failed', id: event.id })) },
          ACK: { actions: 'tick' },
        },
        always: {
          guard: ({ context }) => context.rows.length === 0,
          target: 'free',
          actions: isEarly ? [] : 'accept',
        },
      },
    },
  });
  const backup = createMachine({
    types: {} as { events: AnyEventObject },
    on: {
      COPY: {
        actions: [
          emit(write('x', 'forced')),
          emit(({ event }) => send('s1', { type: 'ACK', row: event.row })),
        ],
      },
    },
  });
  const ask = emit(({ event }: Step) =>
    send('s1', { type: 'DO', operation: event.type, id: event.call }),
  );
  const answer = emit(({ event }: Step) => mark(event.type, event.id && { call: event.id }));
  const answers = (target?: string) => ({
    returned: { target, actions: answer },
    failed: { target, actions: answer },
  });
  const machine = hasCalls
    ? createMachine({ on: { PUT: { actions: ask }, ...answers() } })
    : createMachine({
        initial: 'idle',
        states: {
          idle: {
            on: {
              PUT: { target: 'waiting', actions: ask },
              GET: { target: 'waiting', actions: ask },
            },
          },
          waiting: { on: answers('idle') },
        },
      });
  return defineSystem({
    name: 'locking',
    parameters: { clients: integer(1, { min: 1, max: 100 }) },
    network: { loss: true, reliable: ['DO', 'returned', 'failed'] },
    primaries: () => ['s1'],
    nodes: ({ clients }) => ({
      ...replicate('s', 3, (id) => defineProcess({ machine: id === 's1' ? primary : backup })),
      ...replicate('c', clients, (id) =>
        defineProcess({
          machine,
          operations: hasCalls ? [{ type: 'PUT', call: id }] : [{ type: 'PUT' }, { type: 'GET' }],
        }),
      ),
    }),
  });
}

deep.test.each(
  [{}, { regions: west }].flatMap((set) => [false, true].map((calls) => [set, calls] as const)),
)(
  'under loss with %j and calls: %s, nothing aborts and the median is that without loss',
  (set, hasCalls) => {
    const [plain, lossy] = [0, 2].map(
      (lossPercent) => rowOf('a', locking(1000, hasCalls), { ...set, lossPercent }).figures,
    );
    expect(numberOf(lossy?.abortRate)).toBe(0);
    expect(Math.abs(numberOf(lossy?.p50Ms) / numberOf(plain?.p50Ms) - 1)).toBeLessThan(0.05);
  },
);

deep.test.each([
  [{ lossPercent: 10 }, []],
  [{ lossPercent: 5, regions: west }, []],
  [{}, [{ fault: 'slow-disk', node: 's2', factor: 50 }]],
] as const)(
  'with %j and %j, a lock that outlasts its response refuses no request',
  (set, faults) => {
    const { figures, requests } = rowOf('a', locking(1000, false, true), set, { faults });
    expect(numberOf(figures.abortRate)).toBe(0);
    expect(requests).toBeGreaterThanOrEqual(120);
  },
);

deep.test.each([1, 2, 3])('with the seed %d, the lock of a rare write refuses no read', (seed) => {
  const more = { mix: reading(99), seed, requests: 300 };
  const { abortRate } = rowOf('a', locking(1000, false, true), { lossPercent: 10 }, more).figures;
  expect(numberOf(abortRate)).toBe(0);
});

deep.test('under loss, a lock and an expiring cache together leave no idle latency', () => {
  const locks = locking(500, false, true);
  const machine = setup({
    actions: { answer: emit(({ event }) => mark(event.type === 'failed' ? 'failed' : 'returned')) },
  }).createMachine({
    initial: 'empty',
    on: {
      PUT: { actions: emit(send('s1', { type: 'DO' })) },
      returned: { actions: 'answer' },
      failed: { actions: 'answer' },
    },
    states: {
      empty: { on: { GET: { target: 'cached', actions: [emit(write('x', 'forced')), 'answer'] } } },
      cached: { after: { 5000: 'empty' }, on: { GET: { actions: 'answer' } } },
    },
  });
  const c1 = defineProcess({ machine, operations: [{ type: 'PUT' }, { type: 'GET' }] });
  const system = {
    ...locks,
    nodes: () => ({ ...locks.nodes({ clients: 1 }), c1 }),
    benchmark: { once: false },
  };
  const [plain, lossy] = [0, 5].map((lossPercent) =>
    rowOf('a', system, { lossPercent }, { mix: reading(20) }),
  );
  const slow = rowOf('a', system, {}, { mix: reading(20), faults: 'slow' });
  expect([plain?.mismatch, slow.mismatch]).toEqual([undefined, undefined]);
  expect(lossy?.figures.p50Ms).toEqual({
    reason: expect.stringMatching(/after a lost message.*set perSecond/),
  });
});

test.each(['GET', 'PUT'])(
  'under loss, no cached value expires in a wait, with %s first in the mix',
  (first) => {
    const answer = emit(mark('returned'));
    const machine = createMachine({
      initial: 'empty',
      on: {
        PUT: { target: '.empty', actions: [emit(send(['s2', 's3'], { type: 'COPY' })), answer] },
      },
      states: {
        empty: {
          on: {
            GET: {
              target: 'cached',
              actions: [
                emit(write('x', 'forced')),
                emit(send(['s2', 's3'], { type: 'NOTE' })),
                answer,
              ],
            },
          },
        },
        cached: { after: { 2000: 'empty' }, on: { GET: { actions: answer } } },
      },
    });
    const nodes = () => ({
      ...replicate('s', 3, () => defineProcess({ machine: createMachine({}) })),
      c: defineProcess({ machine, operations: [{ type: 'GET' }, { type: 'PUT' }] }),
    });
    const { mix } = reading(75);
    const more = { mix: { mix: first === 'GET' ? mix : mix.toReversed() } };
    const [plain, lossy] = [0, 10].map((lossPercent) =>
      rowOf(
        'a',
        defineSystem({ name: 'expiring', nodes, benchmark: { once: false } }),
        { lossPercent },
        more,
      ),
    );
    expect(numberOf(lossy?.figures.p50Ms)).toBe(0);
    expect(lossy?.distribution).toEqual(plain?.distribution);
  },
);

test('a lock that only a heartbeat releases after a loss refuses no request', () => {
  const release = emit(send('s3', { type: 'RELEASE' }));
  const primary = createMachine({
    initial: 'beating',
    states: { beating: { after: { 500: { target: 'beating', reenter: true, actions: release } } } },
    on: {
      PUT: { actions: emit(send('s3', { type: 'LOCK' })) },
      YES: { actions: [emit(mark('returned')), release] },
      NO: { actions: emit(mark('failed')) },
    },
  });
  const holder = createMachine({
    initial: 'free',
    states: {
      free: { on: { LOCK: { target: 'locked', actions: emit(send('s1', { type: 'YES' })) } } },
      locked: { on: { RELEASE: 'free', LOCK: { actions: emit(send('s1', { type: 'NO' })) } } },
    },
  });
  const system = defineSystem({
    name: 'beating',
    network: { loss: true, reliable: ['LOCK', 'YES', 'NO'] },
    nodes: () => ({
      s1: defineProcess({ machine: primary, operations: [{ type: 'PUT' }] }),
      s2: defineProcess({ machine: holder }),
      s3: defineProcess({ machine: holder }),
    }),
  });
  expect(numberOf(rowOf('a', system, { lossPercent: 5 }).figures.abortRate)).toBe(0);
});

test.each([
  [1000, 'fails'],
  [30_000, 'fails'],
  [55_000, 'retries'],
] as const)(
  'a lock of fixed clients that expires after %d ms if its release is lost holds up no request that %s',
  (expiryMs, whenHeld) => {
    const reply = (type: string) => emit(({ event }: Step) => send(event.from, { type }));
    const server = createMachine({
      initial: 'free',
      states: {
        free: { on: { LOCK: { target: 'locked', actions: reply('YES') } } },
        locked: {
          after: { [expiryMs]: 'free' },
          on: { RELEASE: 'free', LOCK: { actions: reply('NO') } },
        },
      },
    });
    const machine = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { PUT: 'waiting' } },
        refused: { after: { 200: 'waiting' } },
        waiting: {
          entry: emit(send('s1', { type: 'LOCK' })),
          on: {
            YES: {
              target: 'idle',
              actions: [emit(mark('returned')), emit(send('s1', { type: 'RELEASE' }))],
            },
            NO:
              whenHeld === 'retries'
                ? 'refused'
                : { target: 'idle', actions: emit(mark('failed')) },
          },
        },
      },
    });
    const system = defineSystem({
      name: 'expiring lock',
      network: { loss: true, reliable: ['LOCK', 'YES', 'NO'] },
      nodes: () => ({
        ...replicate('s', 3, () => defineProcess({ machine: server })),
        ...replicate('c', 2, () => defineProcess({ machine, operations: [{ type: 'PUT' }] })),
      }),
    });
    const { figures, distribution, unanswered } = rowOf('a', system, {
      regions: west,
      lossPercent: 10,
    });
    expect([numberOf(figures.abortRate), unanswered]).toEqual([0, 0]);
    expect(distribution.at(-1)?.ms).toBeLessThan(200);
  },
);

test('a token that goes on circulating holds up the next request for ten steps only', () => {
  const passOn = (id: string) =>
    createMachine({
      types: {} as { events: { type: 'TOKEN'; hops: number } },
      on: {
        TOKEN: {
          guard: ({ event }) => event.hops > 0,
          actions: emit(({ event }) =>
            send(id === 's1' ? 's2' : 's1', { type: 'TOKEN', hops: event.hops - 1 }),
          ),
        },
      },
    });
  const machine = createMachine({
    on: {
      PUT: { actions: [emit(send('s2', { type: 'TOKEN', hops: 30 })), emit(mark('returned'))] },
    },
  });
  const nodes = () => ({
    ...replicate('s', 3, (id) => defineProcess({ machine: passOn(id) })),
    c: defineProcess({ machine, operations: [{ type: 'PUT' }] }),
  });
  const { ms, requests } = rowOf('a', defineSystem({ name: 'ring', nodes }), {
    p50Ms: 20,
    p99Ms: 20,
  }).latencyRuns;
  expect(ms / (requests - 1)).toBeGreaterThan(10 * 20);
  expect(ms / (requests - 1)).toBeLessThan(30 * 20);
});

test('a separate reader waits for no write to a slow disk', () => {
  const faults = ['s1', 's2', 's3'].map(
    (node) => ({ fault: 'slow-disk', node, factor: 25 }) as const,
  );
  const system = quorums({ GET: 2, PUT: 2, clients: [['PUT'], ['GET']] });
  const { mix } = rowOf('a', system, { p50Ms: 1, p99Ms: 1 }, { faults, mix: reading(70) });
  expect([mix[0]?.p99Ms, mix[1]?.p50Ms].map(numberOf)).toEqual([2, 52]);
});

test('requests that take several timeouts are all answered', () => {
  const faults = [{ fault: 'delay', by: constant(1500) } as const];
  const { unanswered, requests } = rowOf('a', locking(60_000, false), {}, { faults });
  expect([unanswered, requests]).toEqual([0, 120]);
});

test('a system that stalls through a fault does not win by making fewer requests in it', () => {
  const faults = [{ fault: 'slow-disk', node: 's2', factor: 200, forMs: 400 } as const];
  const rows = [
    rowOf('stalling', locking(60_000, false), {}, { faults }),
    rowOf('masking', quorums({ GET: 2, PUT: 2, isVolatile: true }), {}, { faults }),
  ];
  expect(said('Latency', ...rows)).toMatch(/not ranked.*different times.*set perSecond/);
});
