/** Without load, a message that one request loses costs no other request anything. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  type AnyEventObject,
  assign,
  createMachine,
  emit,
  enqueueActions,
  setup,
  stateIn,
} from 'xstate';
import {
  type AnySystem,
  defineProcess,
  defineSystem,
  mark,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { builtInSystem } from '../../src/protocols/registry.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { latencyRunsOf } from '../../src/studies/benchmark/summary.ts';
import { deep, deepSized } from '../sizes.ts';
import { numberOf, reading, rowOf, west } from './comparisons.ts';

interface Service {
  /** When a lock whose release is lost expires. Without it, a PUT takes none. */
  readonly expiryMs?: number | undefined;
  readonly whenHeld?: 'fails' | 'retries';
  /** How long the client keeps a value after its last GET. Without it, each GET fetches one. */
  readonly cacheMs?: number | undefined;
  /** When the client repeats a request for a lock. With it, such a request can be lost. */
  readonly retryMs?: number;
}

/** Without `retryMs`, only the release of a lock can be lost, which follows the response. So no request is delayed by its own loss. */
function service({ expiryMs, whenHeld = 'fails', cacheMs, retryMs }: Service) {
  const ticks = Math.ceil((expiryMs ?? 0) / 500);
  const server = createMachine({
    types: {} as { context: { locks: Record<string, number> }; events: AnyEventObject },
    context: { locks: {} },
    initial: 'ticking',
    states: {
      ticking: {
        after: {
          500: {
            target: 'ticking',
            reenter: true,
            actions: assign(({ context }) => ({
              locks: Object.fromEntries(
                Object.entries(context.locks).map(([key, left]) => [key, Math.max(0, left - 1)]),
              ),
            })),
          },
        },
      },
    },
    on: {
      FETCH: { actions: emit(({ event }) => send(event.from, { type: 'VALUE' })) },
      RELEASE: {
        actions: assign(({ context, event }) => ({ locks: { ...context.locks, [event.key]: 0 } })),
      },
      LOCK: {
        actions: enqueueActions(({ context, event, enqueue }) => {
          const isHeld = Boolean(context.locks[event.key]);
          if (!isHeld) enqueue.assign({ locks: { ...context.locks, [event.key]: ticks } });
          enqueue.emit(write('x', 'forced'));
          enqueue.emit(send(event.from, { type: isHeld ? 'NO' : 'YES' }));
        }),
      },
    },
  });
  const client = setup({
    types: {} as { context: { key: string }; events: AnyEventObject },
    actions: { answer: emit(mark('returned')) },
    guards: { isCached: stateIn({ cache: 'full' }) },
  }).createMachine({
    context: { key: '' },
    type: 'parallel',
    states: {
      request: {
        initial: 'idle',
        states: {
          idle: {
            on: {
              PUT: { target: 'locking', actions: assign(({ event }) => ({ key: event.key })) },
              GET: [
                { guard: 'isCached', actions: 'answer' },
                { target: 'fetching', actions: emit(send('s2', { type: 'FETCH' })) },
              ],
            },
          },
          fetching: { on: { VALUE: { target: 'idle', actions: 'answer' } } },
          refused: { after: { 200: 'locking' } },
          locking: {
            after: retryMs ? { [retryMs]: { target: 'locking', reenter: true } } : {},
            entry: emit(({ context: { key } }) => send('s2', { type: 'LOCK', key })),
            on: {
              YES: {
                target: 'idle',
                actions: [
                  'answer',
                  emit(({ context: { key } }) => send('s2', { type: 'RELEASE', key })),
                ],
              },
              NO:
                whenHeld === 'retries'
                  ? 'refused'
                  : { target: 'idle', actions: emit(mark('failed')) },
            },
          },
        },
      },
      cache: {
        initial: 'empty',
        states: {
          empty: { on: cacheMs ? { VALUE: 'full' } : {} },
          full: {
            after: { [cacheMs ?? 1]: 'empty' },
            on: { GET: { target: 'full', reenter: true } },
          },
        },
      },
    },
  });
  const operations = ['PUT', 'GET'].map((type) => ({ type, key: 'k' }));
  return defineSystem({
    name: 'service',
    network: {
      loss: true,
      reliable: [...(retryMs ? [] : ['LOCK']), 'YES', 'NO', 'FETCH', 'VALUE'],
    },
    benchmark: { once: false, sites: () => [['s1'], ['s2'], ['s3']] },
    nodes: () => ({
      ...replicate('s', 3, (id) =>
        defineProcess({ machine: id === 's2' ? server : createMachine({}) }),
      ),
      c: defineProcess({ machine: client, operations }),
    }),
  });
}

deep.test(
  'a loss changes no figure of the other requests, or the latency is withheld for a lock beside a cache',
  () => {
    const cases = fc.record({
      expiryMs: fc.constantFrom(undefined, 1000, 4000, 30_000, 120_000),
      whenHeld: fc.constantFrom('fails', 'retries' as const),
      cacheMs: fc.constantFrom(undefined, undefined, 5000, 20_000),
      keys: fc.constantFrom(1, 5, 100),
      percent: fc.constantFrom(50, 80, 95),
      lossPercent: fc.constantFrom(0.5, 2, 10, 20),
      set: fc.constantFrom({}, { regions: west }),
      seed: fc.nat(1000),
    });
    const law = fc.property(cases, ({ keys, percent, lossPercent, set, seed, ...options }) => {
      const mix = { ...reading(percent), fields: { key: { kind: 'uniform', keys } as const } };
      const [plain, lossy] = [0, lossPercent].map((lossPercent) =>
        rowOf('a', service(options), { ...set, lossPercent }, { mix, seed }),
      );
      if (options.expiryMs && options.cacheMs && lossy?.mismatch?.includes('lost message')) return;
      expect([numberOf(lossy?.figures.abortRate), lossy?.unanswered]).toEqual([0, 0]);
      for (const [at, part] of (lossy?.mix ?? []).entries())
        for (const name of ['p50Ms', 'p99Ms'] as const) {
          const [own, other] = [part[name], plain?.mix[at]?.[name]];
          if (!hasValue(own) || !hasValue(other)) continue;
          expect(own.low).toBeLessThanOrEqual(1.05 * other.high);
          expect(1.05 * own.high).toBeGreaterThanOrEqual(other.low);
        }
    });
    fc.assert(law, { seed: 1, numRuns: deepSized(15, 5), endOnFailure: true });
  },
);

test.each([
  [undefined, /s$/],
  [1000, /with 6\ss after each loss$/],
  [30_000, /with 60\ss after each loss$/],
])('with locks of %s ms, the output gives the pause that they need', (expiryMs, text) => {
  const row = rowOf('a', service({ expiryMs }), { lossPercent: 10 }, { mix: reading(50) });
  expect(latencyRunsOf(row)).toMatch(text);
  expect(row.latencyRuns.pauseMs === undefined).toBe(expiryMs === undefined);
});

test.each([15_000, 60_100])(
  'after a retry of %d ms, the requests still keep their pause',
  (retryMs) => {
    const system = service({ expiryMs: 1000, retryMs });
    const row = rowOf('a', system, { lossPercent: 10 }, { mix: reading(10) });
    expect(numberOf(row.figures.abortRate)).toBe(0);
  },
);

test('a lock that outlasts every pause shows in the aborts', () => {
  const row = rowOf('a', service({ expiryMs: 1e9 }), { lossPercent: 10 }, { mix: reading(50) });
  expect(numberOf(row.figures.abortRate)).toBeGreaterThan(0.2);
  expect(row.latencyRuns.pauseMs).toBeUndefined();
});

test('no pause is chosen for missing a fault that passes', () => {
  const faults = [{ fault: 'slow-disk', node: 's2', factor: 20, forMs: 3000 } as const];
  const row = rowOf('a', service({}), { lossPercent: 20 }, { mix: reading(10), faults });
  expect(numberOf(row.figures.p50Ms)).toBeGreaterThan(20 * 2);
});

deep.test.each([
  ['kv-raft', { regions: west, lossPercent: 10 }, { quick: false }],
  [
    'kv-raft/leases',
    { regions: west, lossPercent: 5 },
    {
      mix: {
        ...reading(80),
        fields: { key: { kind: 'uniform', keys: 1 }, value: { kind: 'serial' } } as const,
      },
    },
  ],
])(
  '%s keeps its latency, although a pause would let lost heartbeats move its leader',
  async (name, set, more) => {
    const { mismatch, latencyRuns } = rowOf(
      'a',
      (await builtInSystem(name)) as AnySystem,
      set,
      more,
    );
    expect([mismatch, latencyRuns.pauseMs]).toEqual([undefined, undefined]);
  },
);

/** Redlock: a request asks all servers for a lock of 30 s, needs a majority within 50 ms, and sends its release once. */
function redlock(servers: number) {
  const server = createMachine({
    types: {} as { context: { id: number }; events: AnyEventObject },
    context: { id: 0 },
    initial: 'free',
    states: {
      free: {
        on: {
          SET: {
            target: 'held',
            actions: [assign(({ event }) => ({ id: event.id })), emit(send('c', { type: 'OK' }))],
          },
        },
      },
      held: {
        after: { 30000: 'free' },
        on: { DEL: { guard: ({ context, event }) => context.id === event.id, target: 'free' } },
      },
    },
  });
  const all = replicate('s', servers, () => defineProcess({ machine: server }));
  const machine = setup({
    types: {} as { context: { grants: number; id: number } },
    actions: {
      release: emit(({ context: { id } }) => send(Object.keys(all), { type: 'DEL', id })),
      accept: emit(mark('returned')),
      refuse: emit(mark('failed')),
    },
  }).createMachine({
    context: { grants: 0, id: 0 },
    initial: 'idle',
    states: {
      idle: { on: { PUT: 'asking' } },
      asking: {
        entry: [
          assign(({ context }) => ({ grants: 0, id: context.id + 1 })),
          emit(({ context: { id } }) => send(Object.keys(all), { type: 'SET', id })),
        ],
        on: { OK: { actions: assign(({ context }) => ({ grants: context.grants + 1 })) } },
        always: {
          guard: ({ context }) => 2 * context.grants > servers,
          target: 'working',
        },
        after: { 50: { target: 'idle', actions: ['release', 'refuse'] } },
      },
      working: { after: { 5: { target: 'idle', actions: ['release', 'accept'] } } },
    },
  });
  const c = defineProcess({ machine, operations: [{ type: 'PUT' }] });
  return defineSystem({ name: 'redlock', network: { loss: true }, nodes: () => ({ ...all, c }) });
}

deep.test.each([1, 2, 3])(
  'with the seed %d, the stale locks that a quorum masks add no aborts',
  (seed) => {
    const set = { nodes: 7, lossPercent: 10 };
    const { abortRate } = rowOf('a', redlock(7), set, { seed }).figures;
    // One server is beside the client, so four of the six other exchanges must fail.
    const fails = 1 - 0.9 ** 2;
    expect(hasValue(abortRate) && abortRate.low).toBeLessThanOrEqual(
      15 * fails ** 4 * (1 - fails) ** 2 + 6 * fails ** 5 * (1 - fails) + fails ** 6,
    );
  },
);
