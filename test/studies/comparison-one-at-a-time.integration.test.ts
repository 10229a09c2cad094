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
import { numberOf, reading, rowOf, said, west } from './comparisons.ts';
import { store } from './key-store.ts';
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
      free: { on: { DO: { target: 'locked', actions: isEarly ? ['note', 'accept'] : 'note' } } },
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
  const ask = emit(({ event }: Step) => send('s1', { type: 'DO', id: event.call }));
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
          idle: { on: { PUT: { target: 'waiting', actions: ask } } },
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
        defineProcess({ machine, operations: [{ type: 'PUT', ...(hasCalls && { call: id }) }] }),
      ),
    }),
  });
}

test.each(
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

test.each([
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

test('no lease ends in a wait for a lost message that the quorum does without', () => {
  const system = store(['PUT'], { quorum: 1, leaseMs: 2000 });
  const [plain, lossy] = [0, 10].map((lossPercent) => rowOf('a', system, { lossPercent }));
  expect(lossy?.latencyRuns).toEqual(plain?.latencyRuns);
});

test('a token that circulates for ever holds up no request', () => {
  const nodes = () => ({
    ...replicate('s', 3, (id) => {
      const pass = emit(send(`s${(Number(id[1]) % 3) + 1}`, { type: 'TOKEN' }));
      return defineProcess({
        machine: createMachine({
          entry: id === 's1' ? pass : [],
          on: { TOKEN: { actions: pass } },
        }),
      });
    }),
    c: defineProcess({
      machine: createMachine({
        initial: 'idle',
        states: {
          idle: { on: { PUT: 'working' } },
          working: { after: { 3: { target: 'idle', actions: emit(mark('returned')) } } },
        },
      }),
      operations: [{ type: 'PUT' }],
    }),
  });
  const { latencyRuns } = rowOf('a', defineSystem({ name: 'ring', nodes }));
  expect(latencyRuns.ms / latencyRuns.requests).toBeLessThan(40);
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
    rowOf('masking', quorums({ GET: 2, PUT: 2 }), {}, { faults }),
  ];
  expect(said('Latency', ...rows)).toMatch(/not ranked.*different times.*set perSecond/);
});
