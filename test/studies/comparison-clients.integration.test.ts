/** The number of clients, which the harness chooses, decides no figure and no winner unless the output says so. */
import { expect, test } from 'vitest';
import {
  type AnyEventObject,
  type AnyStateMachine,
  createMachine,
  emit,
  enqueueActions,
  setup,
} from 'xstate';
import { system as groupCommit } from '../../docs/examples/group-commit.ts';
import {
  defineProcess,
  defineSystem,
  integer,
  mark,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import type { MeasuredRow } from '../../src/studies/benchmark/columns.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { summaryOf } from '../../src/studies/benchmark/summary.ts';
import { deep } from '../sizes.ts';
import { majority, numberOf, reading, rowOf, said, west, winnerOf } from './comparisons.ts';
import { quorums } from './quorums.ts';

interface Store {
  readonly maxClients?: number;
  /** How long a client answers a GET from its last response. */
  readonly cacheMs?: number;
  readonly serving?: AnyStateMachine;
  /** After so long, a client gives up instead of asking again. */
  readonly giveUpMs?: number;
  /** Whether a GET takes an fsync too. */
  readonly readsDisk?: boolean;
  /** Without it, the key of a request names its server. */
  readonly server?: string | null;
}

const plain = createMachine({
  types: {} as { events: AnyEventObject },
  on: {
    ASK: {
      actions: [emit(write('x', 'forced')), emit(({ event }) => send(event.from, { type: 'OK' }))],
    },
    LOOK: { actions: emit(({ event }) => send(event.from, { type: 'OK' })) },
  },
});

/** Clients ask one server, and again after a second. */
function store({
  maxClients = 100,
  cacheMs = 0,
  giveUpMs,
  serving = plain,
  readsDisk = true,
  server = 's2',
}: Store) {
  const machine = setup({
    actions: { answer: emit(mark('returned')), fail: emit(mark('failed')) },
  }).createMachine({
    initial: 'idle',
    states: {
      idle: { on: { GET: 'waiting', PUT: 'waiting' } },
      waiting: {
        entry: emit(({ event }: { event: AnyEventObject }) =>
          send(server ?? event.key ?? 's1', {
            type: readsDisk || event.type === 'PUT' ? 'ASK' : 'LOOK',
          }),
        ),
        after: giveUpMs
          ? { [giveUpMs]: { target: 'idle', actions: 'fail' } }
          : { 1000: { target: 'waiting', reenter: true } },
        on: {
          OK: { target: cacheMs ? 'cached' : 'idle', actions: 'answer' },
          BUSY: { target: 'idle', actions: 'fail' },
        },
      },
      cached: {
        after: { [cacheMs || 1]: 'idle' },
        on: { GET: { actions: 'answer' }, PUT: 'waiting' },
      },
    },
  });
  return defineSystem({
    name: 'store',
    network: { loss: true },
    benchmark: { once: false, sites: () => [['s1'], ['s2'], ['s3']] },
    parameters: { clients: integer(1, { min: 1, max: maxClients }) },
    nodes: ({ clients }) => ({
      ...replicate('s', 3, () => defineProcess({ machine: serving })),
      ...replicate('c', clients, () =>
        defineProcess({ machine, operations: [{ type: 'PUT' }, { type: 'GET' }] }),
      ),
    }),
  });
}

deep.test.each([1, 2, 3, 4, 5, 6])(
  'with the seed %d, the p99 is not that of a queue behind a retry',
  (seed) => {
    // A retry holds up 0.4 % of the requests.
    const { p99Ms } = rowOf('a', store({}), { lossPercent: 0.2, perSecond: 100 }, { seed }).figures;
    expect(hasValue(p99Ms) && p99Ms.low).toBeLessThan(20);
  },
);

deep.test.each([0, 10])(
  'at %d requests a second, no cache beats its copy by having fewer clients',
  (perSecond) => {
    const [few, many] = [perSecond ? 9 : 1, 100].map((maxClients) =>
      rowOf(
        `c${maxClients}`,
        store({ maxClients, cacheMs: perSecond ? 2500 : 1500 }),
        { regions: west, perSecond },
        { mix: reading(95) },
      ),
    ) as [MeasuredRow, MeasuredRow];
    expect(numberOf(few.figures.p50Ms)).toBeLessThan(numberOf(many.figures.p50Ms));
    expect(said('Latency', few, many)).toMatch(/not ranked.*numbers of clients/);
  },
);

test('without a cache, a system with fewer clients can win', () => {
  const near = rowOf('near', store({ maxClients: 1 }), { regions: west });
  const far = rowOf('far', store({ server: 's3' }), { regions: west });
  expect(winnerOf(near, far)).toBe('near');
});

test('the summary says if the p99 of an operation includes waits for a client', () => {
  const set = { regions: west, perSecond: 1400, fsyncMs: 0.1 };
  const row = rowOf('a', store({ cacheMs: 60_000 }), set, { mix: reading(90) });
  expect(summaryOf([row]).flat().join()).toMatch(/waits for a free client/);
});

test('a region whose clients are too few is no certain overload', () => {
  const set = { regions: ['us-east-1', 'us-east-2', 'ap-northeast-1'], perSecond: 100 };
  const { p50Ms } = rowOf('a', store({ maxClients: 12 }), set).figures;
  expect(p50Ms).toEqual({ reason: expect.stringMatching(/^too few clients/) });
});

deep.test('a little loss costs a cache neither its median nor its rank', () => {
  const [cached, plain] = [1000, 0].map((cacheMs) =>
    rowOf(
      `c${cacheMs}`,
      store({ cacheMs }),
      { perSecond: 80, lossPercent: 0.5 },
      { mix: reading(90) },
    ),
  ) as [MeasuredRow, MeasuredRow];
  expect(winnerOf(cached, plain)).toBe('c1000');
});

test('waits behind retries that leave the median cost no rank', () => {
  const row = rowOf('a', store({}), { perSecond: 300, lossPercent: 0.5 });
  expect(said('Ranking', row)).toBe('');
  expect(row.figures.p50Ms.note).toBeUndefined();
});

test('clients that are added for the tail leave the median of each operation', () => {
  const set = { perSecond: 80, lossPercent: 0.5, p50Ms: 1, p99Ms: 1 };
  const { mix } = rowOf('a', store({ cacheMs: 1000 }), set, { mix: reading(45) });
  expect(numberOf(mix[0]?.p50Ms)).toBe(0);
});

test('the summary says if the median of a region includes waits for a client', () => {
  const set = { regions: ['us-east-1', 'us-east-2', 'ap-northeast-1'], perSecond: 16 };
  const line = summaryOf([rowOf('a', store({ maxClients: 3 }), set)]).find(
    ([label]) => label === 'p50 by region',
  );
  expect(line?.[1]).toMatch(/waits for a free client/);
});

test('eight clients that cannot keep three shards busy are no certain overload', () => {
  const mix = {
    ...reading(0),
    fields: { key: { kind: 'uniform', keys: 3, prefix: 's' } as const },
  };
  const set = { perSecond: 1420, p50Ms: 0.05, p99Ms: 0.05 };
  const { p50Ms } = rowOf('a', store({ maxClients: 8, server: null }), set, { mix }).figures;
  expect(p50Ms).toEqual({ reason: expect.stringMatching(/^too few clients/) });
});

test('clients are added if waits for them raise a median, even if their caches get colder', () => {
  const set = { perSecond: 100, lossPercent: 5 };
  const row = rowOf('a', store({ cacheMs: 500 }), set, { mix: reading(30) });
  expect(row.latencyRuns.clients).toBe(100);
});

deep.test.each([1, 2, 3, 4])(
  'with the seed %d, the served rate of rare writes covers the capacity',
  (seed) => {
    // One request in twenty takes the disk for 2 ms, so the server can serve 10,000 a second.
    const set = { perSecond: 30_000, p50Ms: 0.05, p99Ms: 0.05 };
    const { p50Ms } = rowOf('a', store({ readsDisk: false }), set, {
      mix: reading(95),
      seed,
    }).figures;
    const [low = 0, high = low] = (
      JSON.stringify(p50Ms)
        .split('serves')[1]
        ?.match(/\d[\d,]+/g) ?? []
    ).map((text) => Number(text.replace(',', '')));
    expect(low).toBeLessThan(10_500);
    expect(high).toBeGreaterThan(9500);
  },
);

test('a lead in shared fsyncs says if the rival has fewer clients', () => {
  const [many, one] = [20, 1].map((clients) =>
    rowOf(`c${clients}`, groupCommit, { perSecond: 250 }, { parameters: { clients } }),
  ) as [MeasuredRow, MeasuredRow];
  expect(said('Fsyncs', many, one)).toMatch(/^Only c20 .* fewer clients for c1/);
});

deep.test('under overload, the clients hide no timeout', () => {
  // A queue of 20 requests takes 40 ms, and one of 100 takes 200 ms.
  const [near, far] = [100, 500].map(
    (giveUpMs) => rowOf('a', store({ giveUpMs }), { perSecond: 700 }).figures.abortRate,
  );
  expect(numberOf(near)).toBeGreaterThan(0);
  expect(far).toMatchObject({ value: 0, note: expect.stringContaining('at most 100 open') });
});

/** One fsync for each request, unless so many are waiting. */
const shedding = (limit: number) =>
  createMachine({
    types: {} as { context: { queue: string[] }; events: AnyEventObject },
    context: { queue: [] },
    on: {
      ASK: {
        actions: enqueueActions(({ context: { queue }, event, enqueue }) => {
          if (queue.length >= limit) return enqueue.emit(send(event.from, { type: 'BUSY' }));
          if (queue.length === 0) enqueue.emit(write('x', 'forced', 'SYNCED'));
          enqueue.assign({ queue: [...queue, event.from] });
        }),
      },
      SYNCED: {
        actions: enqueueActions(
          ({
            context: {
              queue: [first = '', ...queue],
            },
            enqueue,
          }) => {
            enqueue.emit(send(first, { type: 'OK' }));
            if (queue.length > 0) enqueue.emit(write('x', 'forced', 'SYNCED'));
            enqueue.assign({ queue });
          },
        ),
      },
    },
  });

test('a bounded queue sheds the requests of a pause that do not fit', () => {
  const faults = [{ fault: 'pause', node: 's2', atMs: 2000, forMs: 900 }] as const;
  const system = store({ serving: shedding(32), giveUpMs: 5000 });
  const { abortRate } = rowOf('a', system, { perSecond: 100 }, { faults }).figures;
  expect(numberOf(abortRate)).toBeCloseTo((90 - 32) / 1000, 1.7);
});

deep.test('refusals are not called served', () => {
  const { figures } = rowOf('a', store({ serving: shedding(95) }), { perSecond: 1000 });
  expect(figures.p50Ms).toEqual({ reason: expect.stringMatching(/answers .*, aborts included$/) });
});

test('a server with concurrent requests has no clients to wait for', () => {
  const machine = createMachine({
    types: {} as { events: AnyEventObject },
    on: {
      PUT: {
        actions: [
          emit(write('x', 'forced')),
          emit(({ event }) => mark('returned', { call: event.call })),
        ],
      },
    },
  });
  const nodes = () => ({ s: defineProcess({ machine, operations: [{ type: 'PUT', call: 'a' }] }) });
  const { figures } = rowOf('a', defineSystem({ name: 'disk', nodes }), {
    perSecond: 350,
  });
  expect(numberOf(figures.p50Ms)).toBeGreaterThan(2.5);
  expect([figures.p50Ms.note, figures.abortRate.note]).toEqual([undefined, undefined]);
});

test('the cell names the role that has too few clients', () => {
  const clients = [['PUT'] as const, ...Array.from({ length: 19 }, () => ['GET'] as const)];
  const row = rowOf(
    'a',
    quorums({ ...majority, clients }),
    { perSecond: 100, p50Ms: 10, p99Ms: 10 },
    { mix: reading(65) },
  );
  expect(JSON.stringify(row.figures.p50Ms)).toContain('too few clients (1 for PUT)');
});

deep.test('a system whose requests mostly time out wins no latency', () => {
  const set = { p50Ms: 20, p99Ms: 100 };
  const [hasty, patient] = [30, 500].map((giveUpMs) =>
    rowOf(`t${giveUpMs}`, store({ giveUpMs }), set),
  ) as [MeasuredRow, MeasuredRow];
  expect(said('Latency', hasty, patient)).toMatch(/not ranked.*t30.*abort/);
});

deep.test.each([1, 2, 4])('with the seed %d, long links hide no queue at a busy disk', (seed) => {
  const set = { regions: west, perSecond: 450 };
  const { figures, underLoad } = rowOf('a', store({}), set, { seed });
  expect(figures.p99Ms).toEqual({ reason: expect.stringMatching(/^needs more/) });
  // The requests in flight at the edges of the window move the figure by about half a point.
  expect(Math.abs(numberOf(underLoad?.diskUtilisation) - 0.9)).toBeLessThan(0.01);
});
