/** The faults of real processes and connections, as their peers see them. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { describe, expect, test } from 'vitest';
import { type Fault, replay, run, runFileOf } from '../../src/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';
import { explain } from '../../src/reports/explanation/explain.ts';
import { full } from '../sizes.ts';
import { visit } from './programs/buyer.ts';
import { checkout, programFile } from './programs/checkout-system.ts';
import { marksOf, resultsOf } from './results.ts';

/** The buyer visits each path at its time. */
function visits(paths: Readonly<Record<number, string>>, faults: readonly Fault[], onSigterm = '') {
  const system = checkout(['health'], onSigterm === '' ? {} : { ON_SIGTERM: onSigterm });
  const operations = Object.entries(paths).map(([atMs, input]) => ({
    process: 'buyer',
    operation: { type: 'visit', input, call: atMs },
    atMs: Number(atMs),
  }));
  const result = run(system, { seed: 1, trace: true, operations, faults });
  expect(replay(system, runFileOf(result)).same).toBe(true);
  return result;
}

const [closed, refused, reset] = ['ECONNRESET end', 'ECONNREFUSED connect', 'ECONNRESET read'];
const request = (moment: 'before' | 'after', message = 'GET /slow') => ({
  moment,
  nth: 1,
  message,
});

/** A request is open when the signal comes, and another one follows it. */
const signals = [
  { signal: 'SIGKILL', handler: '', expected: [closed, refused] },
  { signal: 'SIGTERM', handler: '', expected: [closed, refused] },
  { signal: 'SIGTERM', handler: 'drain', expected: [refused, 200] },
  { signal: 'SIGTERM', handler: 'throw', expected: [closed, refused] },
  { signal: 'SIGTERM', handler: 'raise', expected: [closed, refused] },
] as const;

describe.each(signals)('$signal with the handler "$handler"', ({ signal, handler, expected }) => {
  test('violates nothing, and the program comes back', () => {
    const fault = signal === 'SIGKILL' ? 'kill' : 'terminate';
    const result = visits(
      { 100: 'slow', 250: 'health', 1500: 'health' },
      [{ fault, node: 'shop', atMs: 200, forMs: 500 }],
      handler,
    );
    expect([result.verdict, ...resultsOf(result)]).toEqual(['holds', ...expected, 200]);
  });

  full.test('looks the same on real sockets', async () => {
    const env = { PORT: '0', ...(handler && { ON_SIGTERM: handler }) };
    const child = fork(programFile('checkout'), {
      env,
      execArgv: ['--import', 'tsx'],
      silent: true,
    });
    try {
      const [{ port }] = (await once(child, 'message')) as [AddressInfo];
      const origin = `http://127.0.0.1:${port}`;
      child.disconnect();
      const open = visit('slow', origin);
      await once(child.stdout as NodeJS.ReadableStream, 'data');
      child.kill(signal);
      await once(child, 'exit');
      const results = [await open, await visit('health', origin)];
      expect(results.sort()).toEqual([...expected].sort());
    } finally {
      child.kill('SIGKILL');
    }
  });
});

test('a program that ignores SIGTERM works until its grace period ends', () => {
  const terminate = { fault: 'terminate', node: 'shop', graceMs: 20_000, forMs: 9000 } as const;
  const result = visits(
    { 100: 'slow', 19000: 'health', 21000: 'health' },
    [{ ...terminate, point: request('after') }],
    'ignore',
  );
  expect([result.verdict, ...resultsOf(result)]).toEqual(['holds', 200, 200, refused]);
  expect(result.virtualMs).toBeGreaterThan(29_000);
});

test('a kill can fall between the work and the response', () => {
  const point = request('before', 'HTTP 200');
  const result = visits({ 100: 'refused' }, [{ fault: 'kill', node: 'bank', point, forMs: 100 }]);
  expect([result.verdict, ...resultsOf(result)]).toEqual(['violated', 402]);
  const { rows } = explain(checkout(['health']), runFileOf(result)).causes;
  const faultRows = rows.filter(({ sentence }) => /kill|crash|start/.test(sentence));
  expect(faultRows.map(({ sentence }) => sentence)).toEqual([
    'bank is killed, and refuses connections',
  ]);
});

test.each([
  ['before', 1],
  ['after', 2],
] as const)('a reset %s a request ends only its connection', (moment, requests) => {
  const point = { ...request(moment), nth: 2 };
  const result = visits({ 100: 'slow', 150: 'slow' }, [{ fault: 'reset', node: 'shop', point }]);
  expect(resultsOf(result)).toEqual([reset, 200]);
  expect(marksOf(result, 'log')).toHaveLength(requests);
});

test('a reset at a time ends all connections, even behind a partition', () => {
  const result = visits({ 100: 'slow', 150: 'slow', 2000: 'health' }, [
    { fault: 'partition', groups: [['shop']], atMs: 190, forMs: 500 },
    { fault: 'reset', node: 'shop', atMs: 200 },
  ]);
  expect(resultsOf(result)).toEqual([reset, reset, 200]);
});

test('a stall delays one connection, also past the horizon, while others overtake it', () => {
  const point = request('before', 'GET /unauthorised');
  const result = visits({ 100: 'unauthorised', 200: 'health' }, [
    { fault: 'stall', node: 'shop', point, forMs: 20_000 },
  ]);
  expect(resultsOf(result)).toEqual([200, 401]);
  expect(result.metrics.operations.latency.maxMs).toBeGreaterThan(20_000);
});

test('a point that no message reaches is reported', () => {
  const fault = { fault: 'reset', node: 'shop', point: request('before') } as const;
  expect(visits({ 100: 'health' }, [fault]).unreached).toEqual([fault]);
});

test.each<[Fault, RegExp]>([
  [{ fault: 'kill', node: 'buyer', atMs: 1, forMs: 1 }, /clients never fail/],
  [{ fault: 'terminate', node: 'bank', atMs: 1, forMs: 1 }, /no program; use kill/],
  [{ fault: 'reset', node: 'shop' }, /either atMs or point/],
  [{ fault: 'stall', node: 'shop', point: request('after'), forMs: 1 }, /moment is "before"/],
])('%j is rejected with the fix', (fault, message) => {
  expect(() => visits({}, [fault])).toThrow(message);
});

test('a model has no process to kill', () => {
  const faults = [{ fault: 'kill', node: 'p1', atMs: 1, forMs: 1 }] as const;
  expect(() => run(twoPhaseCommit, { seed: 1, faults })).toThrow(/no real services; use crash/);
});

test('a listener hears when each of these faults begins and ends', () => {
  const events: [fault: string, atMs: number][] = [];
  run(checkout(['health'], {}), {
    seed: 1,
    operations: [{ process: 'buyer', operation: { type: 'visit', input: 'slow' }, atMs: 100 }],
    faults: [
      { fault: 'stall', node: 'shop', point: request('before'), forMs: 50 },
      { fault: 'reset', node: 'shop', atMs: 400 },
      { fault: 'kill', node: 'shop', atMs: 500, forMs: 100 },
      { fault: 'terminate', node: 'shop', atMs: 700, forMs: 100 },
    ],
    listener: {
      fault: ({ fault }, isActive, atUs) => events.push([isActive ? fault : 'end', atUs / 1000]),
    },
  });
  const stalledMs = events[0]?.[1] ?? 0;
  expect(stalledMs).toBeGreaterThan(100);
  expect(events.flat()).toEqual([
    ...['stall', stalledMs, 'end', expect.closeTo(stalledMs + 50)],
    ...['reset', 400, 'end', 400, 'kill', 500, 'end', 600, 'terminate', 700, 'end', 700],
  ]);
});
