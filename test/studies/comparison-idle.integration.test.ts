/** The idle cost is that of a lone request, whatever the timers. */
import { describe, expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import { defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';
import { numberOf, rowOf, said } from './comparisons.ts';
import { quorums } from './quorums.ts';
import { replicated } from './replicated.ts';
import { withTimer } from './with-timer.ts';
import { type WriteBehind, writeBehind } from './write-behind.ts';

const set = { p50Ms: 1, p99Ms: 1 };

describe.each([{}, { timeoutMs: 100 }])('with the declaration %j', (declared) => {
  test.each([
    ['flush', 5],
    ['flush', 50],
    ['flush', 5000],
    ['periodic flush', 50],
    ['periodic flush', 5000],
  ] as const)('a %s after %d ms belongs to each request', (kind, periodMs) => {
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
  expect(row.figures.messages.note !== undefined).toBe(options.beats === true && !isOnce);
});

test("a read is not ranked against another system's write", () => {
  const reading = rowOf('a', writeBehind({ readMessages: 4, isDurable: false }), set);
  const writing = rowOf('b', writeBehind({ readMessages: 4 }), set);
  expect([reading.operation, writing.operation]).toEqual(['GET', 'PUT']);
  expect(said('Latency', reading, writing)).toMatch(/not ranked.*costliest operation/);
});

test('a read is ranked against a write that would cost its system the same', () => {
  const tied = rowOf('a', writeBehind({ readMessages: 2, isDurable: false }), set);
  const writing = rowOf('b', writeBehind({}), set);
  expect([tied.operation, writing.operation]).toEqual(['GET', 'PUT']);
  expect(said('Latency', tied, writing)).toMatch(/^No clear difference/);
});

test('a lock that is acquired and released in turn does not expire between the two', () => {
  const reply = [emit(write('x', 'forced')), emit(send('c', { type: 'DONE' }))];
  const lock = createMachine({
    initial: 'free',
    states: {
      free: { on: { ACQUIRE: { target: 'held', actions: reply }, RELEASE: { actions: reply } } },
      held: {
        on: { RELEASE: { target: 'free', actions: reply } },
        after: { 2000: { target: 'free', actions: emit(write('x', 'forced')) } },
      },
    },
  });
  const ask = { actions: emit(({ event }) => send('s1', { type: event.type })) };
  const client = createMachine({
    on: { ACQUIRE: ask, RELEASE: ask, DONE: { actions: emit(mark('returned')) } },
  });
  const operations = [{ type: 'ACQUIRE' }, { type: 'RELEASE' }];
  const nodes = () => ({
    s1: defineProcess({ machine: lock }),
    c: defineProcess({ machine: client, operations }),
  });
  const row = rowOf('a', defineSystem({ name: 'lock', nodes }), set);
  expect(row.operation).toBe('ACQUIRE, RELEASE in turn');
  expect(numberOf(row.figures.fsyncs)).toBeCloseTo(1, 1);
});

test('of two operations with equal costs the slower is measured, whichever is declared first', () => {
  const measured = [
    ['GET', 'PUT'],
    ['PUT', 'GET'],
  ].map(
    (types) =>
      rowOf('a', quorums({ GET: 2, PUT: 3, isVolatile: true, clients: [types as never] }))
        .operation,
  );
  expect(measured).toEqual(['PUT', 'PUT']);
});
