/** TLS, DNS, the thread pool and native addons in a program. */
import { describe, expect, test } from 'vitest';
import { run } from '../../src/index.ts';
import { client, defineRealServices, program } from '../../src/real-services/index.ts';
import { facilityUsers } from './programs/facility-users.ts';
import { lateBody } from './programs/late-body.ts';
import { inNode, projects, runMain, simulate } from './projects.ts';
import { resultsOf } from './results.ts';

const project = projects();

const folder = project(facilityUsers);

test.each([
  ['viaFetch', 'pay.test true'],
  ['viaHttps', 'server true'],
  ['viaTls', [true, true, 'echo']],
  ['upgraded', [true, true, 'echo']],
  ['viaAddress', [true, true, [true, true, 'echo']]],
])('TLS reaches a node: %s', (type, expected) => {
  const nodes = {
    user: client(folder.url('user.mjs'), {
      operations: [{ type }],
      hosts: { 'pay.test': 'server' },
    }),
    server: program(folder.url('server.mjs')),
  };
  const result = run(defineRealServices({ name: 'tls', nodes }), { seed: 1, trace: true });
  expect([result.verdict, ...resultsOf(result)]).toEqual(['holds', expected]);
});

test('fetch reads a body that arrives after the headers', () => {
  const { url } = project(lateBody);
  const nodes = {
    user: client(url('user.mjs'), { operations: [{ type: 'read' }] }),
    server: program(url('server.mjs')),
  };
  const result = run(defineRealServices({ name: 'late-body', nodes }), { seed: 1, trace: true });
  expect([result.verdict, ...resultsOf(result)]).toEqual(['holds', 'first last']);
});

describe('the thread pool', () => {
  const entry = folder.file('pool.mjs');

  test('gives the results and errors of Node', () => {
    expect(simulate(entry, 'results')).toEqual([inNode(entry, 'results')]);
  });

  test('has four threads, whose jobs end in an order that the seed decides', () => {
    const runs = [1, 2, 3, 4].map((seed) => simulate(entry, 'times', seed)[0] as number[]);
    for (const times of runs) {
      const first = times.slice(0, 4);
      expect(first.every((ms) => ms >= 0.499 && ms <= 2.001)).toBe(true);
      expect(times[4]).toBeGreaterThan(Math.min(...first) + 0.499);
    }
    expect(new Set(runs.map((times) => times.indexOf(Math.min(...times)))).size).toBeGreaterThan(1);
  });

  test.each([
    [false, 'violated'],
    [true, 'holds'],
  ])('shows a race around a hash: with a second check %s, it is %s', (checksAgain, verdict) => {
    const signUp = { type: 'signUp', input: 'a' };
    const system = defineRealServices({
      name: 'sign-up',
      nodes: {
        user: client(folder.url('visitor.mjs'), { operations: [signUp, signUp] }),
        app: program(folder.url('sign-up.mjs'), { env: { CHECKS_AGAIN: checksAgain } }),
      },
      invariants: {
        once: ({ results }) => results.filter(({ output }) => output === 'created').length < 2,
      },
    });
    const operations = ['1', '2'].map((call, index) => ({
      process: 'user',
      operation: { ...signUp, call },
      atMs: 100 + index,
    }));
    expect(run(system, { seed: 1, operations }).verdict).toBe(verdict);
  });
});

test('an addon is not loaded, and is rejected only when it is called', () => {
  const entry = folder.file('addons.cjs');
  expect([...simulate(entry, 'nothing'), ...simulate(entry, 'accelerator')]).toEqual([
    'function',
    'caught',
  ]);
  for (const use of ['call', 'construct'])
    expect(runMain(entry, use)).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('the native addon native'),
    });
});

test('a package may call its addon while it loads, but the program may use no result', () => {
  const entry = folder.file('pictures.mjs');
  expect(simulate(entry, 'nothing')).toEqual(['loaded']);
  for (const use of ['resize', 'version', 'top'])
    expect(runMain(entry, use).reason).toContain('the native addon pictures');
});
