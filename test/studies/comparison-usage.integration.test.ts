import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { system as groupCommit } from '../../docs/examples/group-commit.ts';
import {
  defineProcess,
  defineSystem,
  integer,
  mark,
  replicate,
  type Schedule,
  send,
  write,
} from '../../src/index.ts';
import { figureCell } from '../../src/studies/benchmark/columns.ts';
import { type Figure, hasValue } from '../../src/studies/benchmark/figure.ts';
import { summaryOf } from '../../src/studies/benchmark/summary.ts';
import type { Usage } from '../../src/studies/benchmark/usage.ts';
import { deep } from '../sizes.ts';
import { majority, numberOf, reading, rowOf, said, winnerOf } from './comparisons.ts';
import { quorums } from './quorums.ts';
import { replicated } from './replicated.ts';
import { singleServer } from './single-server.ts';
import { echo, withTimer } from './with-timer.ts';

test('a disk follows the utilisation law up to its limit, and only group commit shares fsyncs', () => {
  const plain = rowOf('plain', singleServer(), { perSecond: 400 });
  const grouped = rowOf('grouped', groupCommit, { perSecond: 400 });
  expect(numberOf(plain.underLoad?.fsyncs)).toBe(1);
  expect(numberOf(plain.underLoad?.diskUtilisation)).toBeCloseTo(0.8, 1);
  // An fsync covers the Poisson arrivals during the previous one or, if there were none, one request.
  expect(numberOf(grouped.underLoad?.fsyncs)).toBeCloseTo(1 / (0.8 + Math.exp(-0.8)), 1);
  expect(winnerOf(plain, grouped)).toBeUndefined();
  expect(said('Fsyncs', plain, grouped)).toMatch(/^Only grouped /);
  expect([said('Fsyncs', plain, plain), said('Fsyncs', grouped, grouped)]).toEqual(['', '']);
  expect(plain.load).toContainEqual({ perSecond: 400, p50Ms: plain.figures.p50Ms });
  expect(plain.load.at(-1)?.servedPerSecond).toBeCloseTo(500, -1);
});

test('each operation of a mix has its p50 and p99 under load', () => {
  const set = { p50Ms: 2, p99Ms: 2, perSecond: 1 };
  const { mix, underLoad } = rowOf(
    'a',
    quorums({ GET: 1, PUT: 3, clients: [['GET'], ['PUT']] }),
    set,
    { mix: reading(95) },
  );
  expect(mix.flatMap(({ p50Ms, p99Ms }) => [p50Ms, p99Ms].map(numberOf))).toEqual([0, 0, 6, 6]);
  expect(numberOf(underLoad?.messages)).toBeCloseTo(4, 1);
});

test.each([
  [1000, []],
  [1, ['timers', 'retry']],
])('a timer of %d ms is a caveat only if it fires', (timerMs, kinds) => {
  const { caveats, crashTimers } = rowOf('a', quorums({ ...majority, timerMs }));
  expect(caveats.map(({ kind }) => kind)).toEqual(kinds);
  expect(crashTimers.client).toBe(kinds.length > 0);
});

/** The interval reaches within 1 % of the truth, and the value within 15 %. */
function expectNear(figure: Figure | undefined, truth: number): void {
  if (!hasValue(figure)) throw new Error(figure?.reason);
  expect(figure.low).toBeLessThanOrEqual(truth * 1.01);
  expect(figure.high).toBeGreaterThanOrEqual(truth * 0.99);
  expect(Math.abs(figure.value / truth - 1)).toBeLessThan(0.15);
}

const timed = { p50Ms: 20, p99Ms: 20, fsyncMs: 5, perSecond: 500 };

deep.test.each([
  ['heartbeat', 10, []],
  ['heartbeat', 200, []],
  ['heartbeat', 1000, []],
  ['flush', 50, []],
  ['flush', 200, []],
  ['flush', 1000, []],
  ['heartbeat', 10, [{ fault: 'pause', node: 's2', forMs: 1500 }]],
] as const)('a %s every %d ms has its long-run usage, with faults %j', (kind, periodMs, faults) => {
  const { underLoad } = rowOf('a', withTimer(periodMs, kind), timed, { faults });
  // The timer of a flush starts only after the fsync of the last one.
  const perSecond = 1000 / (periodMs + (kind === 'flush' ? timed.fsyncMs : 0));
  expectNear(underLoad?.messages, 3 + perSecond / timed.perSecond);
  expectNear(underLoad?.fsyncs, perSecond / timed.perSecond);
  expectNear(underLoad?.diskUtilisation, (perSecond * timed.fsyncMs) / 1000);
  expect(underLoad?.fsyncs.note?.includes('without the added faults')).toBe(faults.length > 0);
});

test('the window stands beside the figures, since a timer can be slower', () => {
  const row = rowOf('a', withTimer(60_000, 'flush'), timed);
  const lines = summaryOf([row]).filter(([label]) => /under load|disk/.test(label ?? ''));
  expect(lines.map(([, cell]) => cell)).toEqual([
    '3 / 0',
    '0\u00a0%',
    expect.stringMatching(/^3\.\d to (9\.\d|10)\ss into the load$/),
  ]);
});

test('rare fsyncs are not rounded to none', () => {
  const { fsyncs } = rowOf('a', withTimer(1000, 'flush'), timed).underLoad as Usage;
  expect(figureCell(fsyncs, 'fsyncs').value).toBe('0.002');
});

test('work that each request defers by a timer counts', () => {
  const set = { p50Ms: 1, p99Ms: 1, perSecond: 100 };
  const { underLoad } = rowOf('a', replicated({ expiryMs: 5000 }), set);
  expectNear(underLoad?.fsyncs, 3);
});

test('requests that are still in flight count, however many they are', () => {
  const set = { p50Ms: 40, p99Ms: 40, fsyncMs: 0, perSecond: 20_000 };
  expectNear(rowOf('a', replicated({}), set).underLoad?.messages, 3);
});

deep.test.each([
  ['silent', /^in a run of 5,000 requests, 5\d\s% get no response$/, []],
  ['failed', /^in a run of 5,000 requests, 5\d\s% abort$/, []],
  [
    'silent',
    /with the lasting faults, 5\d\s% get no/,
    [{ fault: 'slow-disk', node: 's3', factor: 2 }],
  ],
] as const)(
  'a system that is %s once its log is full does not win: %s',
  (whenFull, reason, faults) => {
    const set = { p50Ms: 1, p99Ms: 1, fsyncMs: 0, perSecond: 500 };
    const [full, slow] = [
      rowOf('full', replicated({ whenFull }), set, { faults }),
      rowOf('slow', replicated({}), { ...set, fsyncMs: 1 }),
    ];
    expect(full.underLoad?.failure).toMatch(reason);
    expect(winnerOf(full, slow)).toBeUndefined();
    expect(said('Ranking', full, slow)).toMatch(/^full is not ranked: in a run/);
  },
);

deep.test(
  'a system that slows down after the runs for latency wins only while it stays ahead',
  () => {
    const set = { p50Ms: 1, p99Ms: 1, fsyncMs: 1, perSecond: 250 };
    // With an added fault, the runs are not lengthened.
    const faults = [{ fault: 'slow-disk', node: 's3', factor: 1.01 } as const];
    const ageing = rowOf('ageing', replicated({ whenFull: 'slow' }), set, { faults });
    const steady = (fsyncMs: number) =>
      rowOf('steady', replicated({}), { ...set, fsyncMs }, { faults });
    expect(winnerOf(rowOf('ageing', replicated({ whenFull: 'slow' }), set), steady(1.4))).toBe(
      'steady',
    );
    expect(said('Latency', ageing, steady(1.4))).toMatch(
      /not ranked, because ageing is slower than steady in a longer run/,
    );
    expect(said('Latency', ageing, steady(1))).toMatch(/ageing is slower than steady/);
    expect(winnerOf(ageing, steady(2.8))).toBe('ageing');
  },
);

test.each<[string, Schedule]>([
  ['begins after the run', [{ fault: 'crash', node: 's2', atMs: 60_000 }]],
  [
    'spans the end of the run',
    [
      { fault: 'crash', node: 's2', atMs: 9000 },
      { fault: 'restart', node: 's2', atMs: 11_000 },
    ],
  ],
])('an outage that %s changes no usage', (_, faults) => {
  const { underLoad } = rowOf('a', replicated({}), { ...timed, fsyncMs: 1 }, { faults });
  expectNear(underLoad?.fsyncs, 2);
});

test('a fault that was moved to the start costs no rank', () => {
  const faults = [{ fault: 'crash', node: 's2', atMs: 9000 }] as const;
  const row = rowOf('a', replicated({}), { ...timed, fsyncMs: 1 }, { faults });
  expect(row.underLoad?.fsyncs).toEqual({ reason: expect.stringMatching(/moved.*no response/) });
  expect(said('Ranking', row)).toBe('');
});

test('an outage of another node moves no lasting fault', () => {
  const faults: Schedule = [
    { fault: 'crash', node: 's3' },
    { fault: 'crash', node: 's1', atMs: 100 },
    { fault: 'restart', node: 's1', atMs: 200 },
  ];
  const { underLoad } = rowOf('a', replicated({}), { ...timed, fsyncMs: 1 }, { faults });
  expect(underLoad?.fsyncs.note).toMatch(/with the lasting faults$/);
});

test('a server that takes concurrent requests itself lacks no clients while its disk is busy', () => {
  const server = createMachine({
    types: {} as { events: { type: 'PUT'; call: string } },
    on: {
      PUT: {
        actions: [
          emit(write('x', 'forced')),
          emit(({ event }) => mark('returned', { call: event.call })),
        ],
      },
    },
  });
  const system = defineSystem({
    name: 'direct',
    nodes: () => ({
      s1: defineProcess({ machine: server, operations: [{ type: 'PUT', call: 'first' }] }),
      s2: defineProcess({ machine: echo }),
      s3: defineProcess({ machine: echo }),
    }),
    benchmark: {
      sites: () => [['s1'], ['s2'], ['s3']],
      operation: (nth) => ({ type: 'PUT', call: `call${nth}` }),
    },
  });
  expect(said('Ranking', rowOf('a', system, { perSecond: 200 }))).toBe('');
  expect(said('Ranking', rowOf('a', system, { perSecond: 900 }))).toMatch(/it is overloaded/);
});

test('the usage does not depend on the budget', () => {
  const [quick, usual] = [true, false].map(
    (quick) => rowOf('a', withTimer(200, 'flush'), timed, { quick }).underLoad,
  );
  expect(quick?.diskUtilisation).toEqual(usual?.diskUtilisation);
});

test('an overloaded server has one fsync for each request, and a disk that never rests', () => {
  const { underLoad, isOverloaded } = rowOf('a', singleServer(), { perSecond: 1500 });
  expect(isOverloaded).toBe(true);
  expectNear(underLoad?.fsyncs, 1);
  expectNear(underLoad?.diskUtilisation, 1);
});

test.each([
  [0, undefined],
  [500, 'overlaps requests at c, which must wait for each response or mark each with its own call'],
])('a client that does not wait for its response, at %d requests a second', (perSecond, reason) => {
  const client = createMachine({
    on: {
      PUT: { actions: emit(send('s2', { type: 'NOTE' })) },
      DONE: { actions: emit(mark('returned')) },
    },
  });
  const system = defineSystem({
    name: 'hasty',
    nodes: () => ({
      s1: defineProcess({ machine: createMachine({}) }),
      s2: defineProcess({ machine: echo }),
      c: defineProcess({ machine: client, operations: [{ type: 'PUT' }] }),
    }),
    benchmark: { sites: () => [['s1'], ['s2']] },
  });
  const { mismatch, figures, unanswered } = rowOf('a', system, { p50Ms: 1, p99Ms: 1, perSecond });
  expect(unanswered).toBe(0);
  expect(mismatch).toBe(reason);
  expect(figures.p50Ms).toMatchObject(reason ? { reason } : { value: 2 });
});

test('distant clients alone are not blamed for a load that the disk cannot serve', () => {
  const server = createMachine({
    types: {} as { events: AnyEventObject },
    on: {
      STORE: {
        actions: [
          emit(write('x', 'forced')),
          emit(({ event }) => send(event.from, { type: 'ACK' })),
        ],
      },
    },
  });
  const machine = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { PUT: { target: 'waiting', actions: emit(send('s1', { type: 'STORE' })) } } },
      waiting: { on: { ACK: { target: 'idle', actions: emit(mark('returned')) } } },
    },
  });
  const system = defineSystem({
    name: 'distant',
    parameters: { clients: integer(1, { min: 1, max: 100 }) },
    nodes: ({ clients }) => ({
      ...replicate('s', 3, () => defineProcess({ machine: server })),
      ...replicate('c', clients, () => defineProcess({ machine, operations: [{ type: 'PUT' }] })),
    }),
  });
  const regions = ['eu-west-1', 'us-west-1', 'ap-northeast-1'];
  const { p50Ms } = rowOf('a', system, { regions, perSecond: 1000 }).figures;
  expect(p50Ms).toEqual({ reason: expect.stringMatching(/overloaded: serves/) });
});
