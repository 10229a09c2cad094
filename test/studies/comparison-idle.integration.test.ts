/** The idle cost is that of a lone request, whatever the timers. */
import { describe, expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import {
  type AnySystem,
  defineProcess,
  defineSystem,
  mark,
  type Received,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import type { MeasuredRow } from '../../src/studies/benchmark/columns.ts';
import { deep, deepSampled } from '../sizes.ts';
import { numberOf, rowOf, said, west, winnerOf } from './comparisons.ts';
import { quorums } from './quorums.ts';
import { replicated } from './replicated.ts';
import { withTimer } from './with-timer.ts';
import { type WriteBehind, writeBehind } from './write-behind.ts';

const set = { p50Ms: 1, p99Ms: 1 };

describe.each([{}, { timeoutMs: 100 }])('with the declaration %j', (declared) => {
  test.each(
    deepSampled(
      [
        ['flush', 5],
        ['flush', 50],
        ['flush', 5000],
        ['periodic flush', 50],
        ['periodic flush', 5000],
      ] as const,
      3,
    ),
  )('a %s after %d ms belongs to each request', (kind, periodMs) => {
    const { figures, isOnce, caveats } = rowOf('a', withTimer(periodMs, kind, declared), set);
    expect([figures.messages, figures.fsyncs].map(numberOf)).toEqual([4, 1]);
    expect(isOnce).toBe(false);
    expect(caveats.map((caveat) => caveat.kind)).not.toContain('durability');
  });

  test.each(['heartbeat', 'postponed heartbeat'] as const)('a %s belongs to none', (kind) => {
    const { figures } = rowOf('a', withTimer(50, kind, declared), set);
    expect(numberOf(figures.messages)).toBeCloseTo(3, 1);
    expect(figures.fsyncs).toEqual({ reason: 'no more than when idle' });
  });
});

test('the fsync of a timer that each request starts counts once', () => {
  expect(numberOf(rowOf('a', replicated({ expiryMs: 30_000 }), set).figures.fsyncs)).toBe(3);
});

test.each<[WriteBehind, number, boolean]>([
  [{ readMessages: 4 }, 1, false],
  [{ readMessages: 4, ticks: 30 }, 1, false],
  [{ rounds: 5 }, 5, false],
  [{ ticks: 5, beats: true }, 1, false],
  [{ beats: true, isLazy: true }, 1, false],
  [{ beats: true, isLazy: true, benchmark: { once: true } }, 1, true],
  [{ skipsEqual: true }, 1, true],
  [{ ticks: 5, benchmark: { once: true } }, 1, true],
  [{ ticks: 5, beats: true, benchmark: { once: true, timeoutMs: 500 } }, 1, true],
])('write-behind with %j is measured on its write, with %d flushes', (options, flushes, isOnce) => {
  const row = rowOf('a', writeBehind(options), set);
  expect([row.operation, row.isOnce]).toEqual(['PUT', isOnce]);
  expect([row.figures.messages, row.figures.fsyncs].map(numberOf)).toEqual([
    2 * flushes,
    3 * flushes,
  ]);
  const beatsWhenIdle = options.beats === true && !(options.isLazy && isOnce);
  expect(row.figures.messages.note !== undefined).toBe(beatsWhenIdle);
});

test("a read is not ranked against another system's write", () => {
  const reading = rowOf('a', writeBehind({ readMessages: 4, isDurable: false }), set);
  const writing = rowOf('b', writeBehind({ readMessages: 4 }), set);
  expect([reading.operation, writing.operation]).toEqual(['GET', 'PUT']);
  expect(said('Latency', reading, writing)).toMatch(/not ranked.*different operations/);
});

/** Each change takes an fsync. A second ACQUIRE fails unless the lock is reentrant. */
function lock(lists: readonly (readonly string[])[], isReentrant = false): AnySystem {
  const answer = (type: string) =>
    emit(({ event }) => send((event as Received<{ type: string }>).from, { type }));
  const logged = [emit(write('x', 'forced')), answer('DONE')];
  const server = createMachine({
    initial: 'free',
    on: { STATUS: { actions: answer('DONE') }, RELEASE: { actions: answer('REFUSED') } },
    states: {
      free: { on: { ACQUIRE: { target: 'held', actions: logged } } },
      held: {
        on: {
          ACQUIRE: { actions: isReentrant ? logged : answer('REFUSED') },
          RELEASE: { target: 'free', actions: logged },
        },
        after: { 2000: { target: 'free', actions: emit(write('x', 'forced')) } },
      },
    },
  });
  const ask = { target: 'waiting', actions: emit(({ event }) => send('s1', { type: event.type })) };
  const client = createMachine({
    initial: 'idle',
    states: {
      idle: { on: Object.fromEntries(lists.flat().map((type) => [type, ask])) },
      waiting: {
        on: {
          DONE: { target: 'idle', actions: emit(mark('returned')) },
          REFUSED: { target: 'idle', actions: emit(mark('failed')) },
        },
      },
    },
  });
  const clients = lists.map((types, at) => [
    `c${at}`,
    defineProcess({ machine: client, operations: types.map((type) => ({ type })) }),
  ]);
  const nodes = () => ({
    ...replicate('s', 3, () => defineProcess({ machine: server })),
    ...Object.fromEntries(clients),
  });
  return defineSystem({ name: 'lock', nodes });
}

const inTurn = ['ACQUIRE', 'RELEASE'];

test.each([[[inTurn]], [[['STATUS'], inTurn]]])(
  'with the clients %j, a lock is acquired and released in turn, and does not expire between',
  (lists) => {
    const row = rowOf('a', lock(lists), { ...set, perSecond: 10 });
    expect(row.operation).toBe('ACQUIRE, RELEASE in turn');
    expect([row.figures.fsyncs, row.underLoad?.fsyncs].map(numberOf)).toEqual([1, 1]);
  },
);

test('a cycle is not ranked against one of its operations', () => {
  const rows = [false, true].map((isReentrant) =>
    rowOf(`a${isReentrant}`, lock([inTurn], isReentrant), set),
  );
  expect(rows.map(({ operation }) => operation)).toEqual(['ACQUIRE, RELEASE in turn', 'ACQUIRE']);
  expect(said('Latency', ...rows)).toMatch(/not ranked.*different operations/);
});

describe('with two operations of equal cost', () => {
  const declaring = (...types: ('GET' | 'PUT')[]) =>
    quorums({ GET: 2, PUT: 3, isVolatile: true, clients: Array(12).fill(types) });
  const renamed = (row: MeasuredRow) => ({ ...row, operation: 'OTHER', otherOperations: [] });

  deep.test.each([
    [0, 1],
    [0, 2],
    [0, 4],
    [300, 1],
  ])(
    'at %d requests a second and with seed %d, a protocol does not beat its copy that declares them in the other order',
    (perSecond, seed) => {
      const reading = rowOf('a', declaring('GET', 'PUT'), { perSecond }, { seed });
      const writing = rowOf('b', declaring('PUT', 'GET'), { perSecond }, { seed });
      for (const topic of ['Latency', 'Outage'])
        for (const rival of [writing, renamed(writing)])
          expect(said(topic, reading, rival)).toMatch(/not ranked.*different operations/);
    },
  );

  test('systems that name theirs in benchmark.operation are ranked', () => {
    const [reading, writing] = ['GET', 'PUT'].map((type) =>
      rowOf(
        type,
        { ...declaring('GET', 'PUT'), benchmark: { operation: () => ({ type }) } },
        { regions: west },
      ),
    ) as [MeasuredRow, MeasuredRow];
    expect(winnerOf({ ...reading, otherOperations: [] }, renamed(writing))).toBe('GET');
  });
});
