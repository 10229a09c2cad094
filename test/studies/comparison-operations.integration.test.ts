/** A read never stands in for a write, whatever the names and the order of the operations. */
import { expect, test } from 'vitest';
import { assign, emit, enqueueActions, setup } from 'xstate';
import {
  type AnySystem,
  constant,
  defineProcess,
  defineSystem,
  integer,
  mark,
  send,
  write,
} from '../../src/index.ts';
import { numberOf, rowOf, said, west, winnerOf } from './comparisons.ts';

interface Options {
  /** The copies that a write waits for. A GET waits for one. */
  readonly quorum: number;
  /** The number of copies that write to their disks. */
  readonly disks?: number;
  /** Whether the client gives up on a request, in place of waiting for ever. */
  readonly givesUp?: boolean;
  /** After giving up so many times, the client is content with a majority. */
  readonly patience?: number;
  /** Whether the client repeats the mark of each invocation, with its own data. */
  readonly marks?: boolean;
  /** Whether a GET of a missing key fails. */
  readonly isStrict?: boolean;
  /** The time after which a copy forgets its keys. A DELETE then fails, as does the release of a lease. */
  readonly leaseMs?: number;
  /** The period with which a copy flushes and acknowledges its writes. */
  readonly tickMs?: number;
  /** The period of an fsync that belongs to no request. */
  readonly checkpointMs?: number;
  /** The time from the start after which a copy refuses everything. */
  readonly sessionMs?: number;
  /** The operations of the first client, if it has others. */
  readonly first?: readonly string[];
  /** Whether the client takes an operation while it waits, and whether its operations then have a `call`. */
  readonly overlaps?: 'without calls' | 'with calls';
}

type Message = { type: string; key?: string; from?: string; serial?: number; call?: string };

/** An INSERT fails if the key exists. */
function copyOf(
  isDurable: boolean,
  { isStrict = false, leaseMs, tickMs, checkpointMs, sessionMs }: Options,
) {
  const periodMs = tickMs ?? checkpointMs;
  const save = tickMs
    ? (['apply', 'hold'] as const)
    : ([...(isDurable ? (['save'] as const) : []), 'apply', 'accept'] as const);
  return setup({
    types: { context: {} as { keys: string[]; batch: Message[] }, events: {} as Message },
    guards: {
      isRefused: ({ context, event: { type, key = '' } }) =>
        context.keys.includes(key)
          ? type === 'INSERT'
          : (type === 'GET' && isStrict) || (type === 'DELETE' && leaseMs !== undefined),
      isRead: ({ event }) => event.type === 'GET',
    },
    actions: {
      accept: emit(({ event }) => send(event.from ?? '', { type: 'OK', serial: event.serial })),
      refuse: emit(({ event }) => send(event.from ?? '', { type: 'NO', serial: event.serial })),
      save: emit(write('x', 'forced')),
      hold: assign(({ context, event }) => ({ batch: [...context.batch, event] })),
      flush: enqueueActions(({ context: { batch }, enqueue }) => {
        if (batch.length > 0) enqueue.emit(write('x', 'forced'));
        for (const { from = '', serial } of batch) enqueue.emit(send(from, { type: 'OK', serial }));
        enqueue.assign({ batch: [] });
      }),
      apply: assign(({ context, event: { type, key = '' } }) => ({
        keys: [...context.keys.filter((one) => one !== key), ...(type === 'DELETE' ? [] : [key])],
      })),
    },
  }).createMachine({
    context: { keys: [], batch: [] },
    on: {
      '*': [
        { guard: 'isRefused', actions: 'refuse' },
        { guard: 'isRead', actions: 'accept' },
        { actions: save, ...(leaseMs && { target: '.written' }) },
      ],
    },
    after: sessionMs ? { [sessionMs]: '.expired' } : {},
    initial: 'empty',
    states: {
      expired: { on: { '*': { actions: 'refuse' } } },
      empty: {
        after: periodMs
          ? { [periodMs]: { target: 'empty', reenter: true, actions: tickMs ? 'flush' : 'save' } }
          : {},
      },
      written: {
        after: leaseMs ? { [leaseMs]: { target: 'empty', actions: assign({ keys: [] }) } } : {},
      },
    },
  });
}

/** Three copies, and clients that each have their own key. */
function store(types: readonly string[], options: Options): AnySystem {
  const {
    quorum,
    disks = 0,
    givesUp,
    patience = Infinity,
    marks,
    first = types,
    overlaps,
  } = options;
  const hasCalls = overlaps === 'with calls';
  const copies = ['s1', 's2', 's3'];
  const client = setup({
    types: {
      context: {} as { serial: number; missing: number; timeouts: number; call?: string },
      events: {} as Message,
    },
    guards: { isCurrent: ({ context, event }) => event.serial === context.serial },
    actions: {
      fail: emit(({ context: { call } }) => mark('failed', call && { call })),
      countTimeout: assign(({ context }) => ({ timeouts: context.timeouts + 1 })),
    },
  }).createMachine({
    context: { serial: 0, missing: 0, timeouts: 0 },
    initial: 'idle',
    states: {
      idle: { on: Object.fromEntries(types.map((type) => [type, 'waiting'])) },
      waiting: {
        entry: [
          emit(mark(marks ? 'invoked' : 'began', { type: 'request' })),
          assign(({ context, event }) => ({
            serial: context.serial + 1,
            ...(hasCalls && { call: event.call ?? '' }),
            missing: event.type === 'GET' ? 1 : context.timeouts < patience ? quorum : 2,
          })),
          emit(({ context: { serial }, event: { type, key } }) =>
            send(copies, { type, key, serial }),
          ),
        ],
        after: givesUp ? { 500: { target: 'idle', actions: ['fail', 'countTimeout'] } } : {},
        on: {
          ...Object.fromEntries(
            (overlaps ? types : []).map((type) => [type, { target: 'waiting', reenter: true }]),
          ),
          OK: {
            guard: 'isCurrent',
            actions: assign(({ context }) => ({ missing: context.missing - 1 })),
          },
          NO: { guard: 'isCurrent', target: 'idle', actions: 'fail' },
        },
        always: {
          guard: ({ context }) => context.missing === 0,
          target: 'idle',
          actions: emit(({ context: { call } }) => mark('returned', call && { call })),
        },
      },
    },
  });
  const clientOf = (at: number) =>
    defineProcess({
      machine: client,
      operations: (at === 0 ? first : types).map((type, nth) => ({
        type,
        key: `k${at}`,
        ...(hasCalls && { call: `c${at}-${nth}` }),
      })),
    });
  return defineSystem({
    name: 'store',
    parameters: { clients: integer(1, { min: 1, max: 100 }) },
    nodes: ({ clients }) =>
      Object.fromEntries([
        ...copies.map((id, at) => [id, defineProcess({ machine: copyOf(at < disks, options) })]),
        ...Array.from({ length: clients }, (_, at) => [`c${at}`, clientOf(at)]),
      ]),
  });
}

const set = { regions: west };
const majority = store(['PUT'], { quorum: 2 });

test.each([
  [['GET', 'INSERT']],
  [['INSERT', 'GET']],
  [['INSERT', 'GET', 'DELETE']],
  [['GET', 'DELETE', 'INSERT']],
])('writing to all copies with %j is not ranked against a majority by its read', (types) => {
  const rows = [rowOf('all', store(types, { quorum: 3 }), set), rowOf('most', majority, set)];
  for (const topic of ['Latency', 'Outage'])
    expect(said(topic, ...rows)).not.toMatch(/^Lowest|^No clear/);
});

test.each([
  [['INSERT', 'GET'], false],
  [['GET', 'INSERT'], true],
])('%j are not made in turn, since one of them then always fails', (types, isStrict) => {
  const row = rowOf('a', store(types, { quorum: 3, isStrict }));
  expect([row.operation, row.isOnce]).toEqual(['INSERT', true]);
});

const inTurn = ['INSERT', 'GET', 'DELETE'];

test.each<[Options, number]>([
  [{ quorum: 3 }, 0],
  [{ quorum: 3, givesUp: true }, 0],
  [{ quorum: 2 }, 1],
  [{ quorum: 2, givesUp: true }, 1],
  [{ quorum: 2, marks: true }, 1],
  [{ quorum: 2, disks: 1 }, 1],
])('in turn with reads, writes with %j survive %d crashes', (options, crashes) => {
  const { cycle, figures } = rowOf('a', store(inTurn, { disks: 3, ...options }));
  expect(cycle).toEqual(inTurn);
  expect(numberOf(figures.survivedCrashes)).toBe(crashes);
  expect(Number.isFinite(numberOf(figures.crashOutageMs))).toBe(crashes > 0);
});

test('a read does not end the outage of the writes', () => {
  const { figures } = rowOf('a', store(inTurn, { quorum: 3, givesUp: true, patience: 6 }));
  expect(numberOf(figures.crashOutageMs)).toBeGreaterThan(5 * 500);
});

const writes = ['INSERT', 'DELETE'];

test('the read of another client does not count for its failed write', () => {
  const system = store([...inTurn, 'GET'], { quorum: 3, disks: 3, givesUp: true, first: writes });
  expect(numberOf(rowOf('a', system).figures.survivedCrashes)).toBe(0);
});

test.each([
  [1000, set],
  [3000, set],
  [10_000, {}],
])('a lease of %d ms with %j outlasts a round, and changes no figure', (leaseMs, where) => {
  const figuresWith = (more: Partial<Options>) =>
    rowOf('a', store(writes, { quorum: 2, disks: 3, ...more }), where).figures;
  const [leased, plain] = [figuresWith({ leaseMs }), figuresWith({})];
  expect([leased.abortRate, leased.survivedCrashes].map(numberOf)).toEqual([0, 1]);
  for (const name of ['p50Ms', 'crashOutageMs', 'partitionOutageMs'] as const)
    expect(numberOf(leased[name]) / numberOf(plain[name])).toBeCloseTo(1, 0);
});

test('the outage of a write that gives up is its timeout and one round', () => {
  const system = store(inTurn, { quorum: 3, disks: 3, givesUp: true, patience: 1 });
  const { crashOutageMs } = rowOf('a', system, set).figures;
  const longestRequestMs = 150;
  expect(numberOf(crashOutageMs)).toBeGreaterThan(500);
  expect(numberOf(crashOutageMs)).toBeLessThan(500 + inTurn.length * longestRequestMs);
});

test.each([
  [100, true],
  [100_000, false],
])('under a light load, aborts by a lease of %d ms are explained: %s', (leaseMs, isExplained) => {
  const { caveats } = rowOf('a', store(writes, { quorum: 2, disks: 3, leaseMs }), { perSecond: 5 });
  expect(caveats.some(({ kind }) => kind === 'partedCycle')).toBe(isExplained);
});

const reads = (count: number) => ['INSERT', ...Array<string>(count).fill('GET'), 'DELETE'];

test.each<[Options['overlaps'] & string, string[], object, boolean]>([
  ['without calls', writes, {}, true],
  ['without calls', writes, { perSecond: 10 }, true],
  ['with calls', reads(6), set, false],
])('a client that takes operations %s keeps %j apart with %j', (overlaps, types, where, quick) => {
  const system = store(types, { quorum: 2, disks: 3, overlaps });
  const { cycle, figures } = rowOf('a', system, where, { quick });
  expect([cycle, numberOf(figures.survivedCrashes)]).toEqual([types, 1]);
  expect(numberOf(figures.crashOutageMs)).toBeLessThan(150);
});

test.each<[number, Partial<Options>]>([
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

test.each([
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

test.each([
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

test('with a long cycle, each region still has its share of the requests', () => {
  const row = rowOf('a', store(reads(8), { quorum: 2, disks: 3 }), set);
  expect([row.mismatch, row.requests % (10 * west.length)]).toEqual([undefined, 0]);
});

test('a cycle that is declared twice is the same cycle', () => {
  const twice = rowOf('all', store([...writes, ...writes], { quorum: 3, disks: 3 }), set);
  expect(winnerOf(twice, rowOf('most', store(writes, { quorum: 2, disks: 3 }), set))).toBe('most');
});

test.each([set, { perSecond: 200 }])('with %j, added clients keep to their own keys', (load) => {
  const { figures } = rowOf('a', store(inTurn, { quorum: 3, disks: 3 }), load);
  expect(numberOf(figures.abortRate)).toBe(0);
});

test.each([
  [{ GET: 90, PUT: 10 }, 0, /not ranked/],
  [{ GET: 50, PUT: 50 }, 3, /not ranked/],
  [{ GET: 50, PUT: 50 }, 0, /^Lowest.*: all.*\(GET against PUT/],
  [{ SET: 10, PUT: 10 }, 0, /^Lowest.*: most.*\(PUT against SET/],
  [{ SET: 10, PUT: 10 }, 3, /^Lowest.*: most.*\(PUT against SET/],
])('with the weights %j and %d disks, the latency of the mix is %s', (weights, disks, text) => {
  const mix = Object.entries(weights).map(([type, weight]) => ({ operation: { type }, weight }));
  const all = rowOf('all', store(['GET', 'SET'], { quorum: 3, disks }), set, { mix: { mix } });
  expect(said('Latency', all, rowOf('most', majority, set, { mix: { mix } }))).toMatch(text);
});
