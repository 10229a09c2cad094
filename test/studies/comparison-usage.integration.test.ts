import { expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import { system as groupCommit } from '../../docs/examples/group-commit.ts';
import { defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';
import { majority, numberOf, reading, rowOf, said, winnerOf } from './comparisons.ts';
import { quorums } from './quorums.ts';
import { singleServer } from './single-server.ts';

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
  expect(numberOf(underLoad?.messages)).toBe(4);
});

test.each([
  [1000, []],
  [1, ['timers', 'retry']],
])('a timer of %d ms is a caveat only if it fires', (timerMs, kinds) => {
  const { caveats, crashTimers } = rowOf('a', quorums({ ...majority, timerMs }));
  expect(caveats.map(({ kind }) => kind)).toEqual(kinds);
  expect(crashTimers.client).toBe(kinds.length > 0);
});

test('heartbeats count under load only for the time in which requests arrive', () => {
  const beat = [emit(send('s1', { type: 'BEAT' })), emit(write('beat', 'forced'))];
  const machine = createMachine({
    id: 'heart',
    initial: 'beating',
    states: { beating: { after: { 10: { target: 'beating', reenter: true, actions: beat } } } },
  });
  const server = createMachine({ id: 'server', on: { GET: { actions: emit(mark('returned')) } } });
  const system = defineSystem({
    name: 'heartbeats',
    nodes: () => ({
      s1: defineProcess({ machine: server, operations: [{ type: 'GET' }] }),
      s2: defineProcess({ machine }),
    }),
    benchmark: { sites: () => [['s1'], ['s2']] },
  });
  const set = { p50Ms: 50, p99Ms: 50, fsyncMs: 0, perSecond: 500 };
  const { underLoad } = rowOf('a', system, set);
  // There are 100 heartbeats in a second, each with a message and an fsync.
  for (const figure of [underLoad?.messages, underLoad?.fsyncs])
    expect(numberOf(figure)).toBeCloseTo(100 / 500, 1);
});
