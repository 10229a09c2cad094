/** The winner of a comparison depends on the protocols alone, and a hang under an undeclared fault costs no rank. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { fuzz } from '../../src/fuzzing/fuzz.ts';
import { type AnySystem, instantiate, invariant } from '../../src/index.ts';
import { situationOf } from '../../src/studies/benchmark/conditions.ts';
import { summaryOf } from '../../src/studies/benchmark/summary.ts';
import { undeclaredFaults } from '../../src/studies/own/undeclared-faults.ts';
import { conclude, reportOn } from '../../src/studies/own/user-systems-report.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { deepSampled } from '../sizes.ts';
import { majority, numberOf, reading, roles, rowOf, said, west, winnerOf } from './comparisons.ts';
import { medianMs, type Quorums, quorums, roundTripMs } from './quorums.ts';

test('the winner is that of the formula in every spelling, and no protocol beats its copy', () => {
  const cases = fc.record({
    reads: fc.shuffledSubarray([1, 2, 3], { minLength: 2, maxLength: 2 }),
    names: fc.shuffledSubarray([...west, 'ap-northeast-1'], { minLength: 3, maxLength: 3 }),
    percent: fc.constantFrom(5, 10, 90, 95),
    clients: fc.constantFrom(...roles),
    seed: fc.nat(1000),
  });
  const law = fc.property(cases, ({ reads, names, percent, clients, seed }) => {
    const [a, b] = reads.map((GET) => ({ GET, PUT: 4 - GET })) as [Quorums, Quorums];
    const measure = (name: string, options: Quorums) =>
      rowOf(name, quorums(options), { regions: names.join() }, { mix: reading(percent), seed });
    const [first, second] = [measure('a', a), measure('b', b)];
    const respelled = measure('z', { ...a, prefix: 'x', clients, hasSettled: true });
    const [aMs, bMs] = [medianMs(a, names, percent), medianMs(b, names, percent)];
    const isTwofold = Math.max(aMs, bMs) >= 2 * Math.min(aMs, bMs);
    const winner = winnerOf(first, second);
    expect([aMs < bMs ? 'a' : 'b', ...(isTwofold ? [] : [undefined])]).toContain(winner);
    expect(winnerOf(second, first)).toBe(winner);
    expect(winnerOf(second, respelled)?.replace('z', 'a')).toBe(winner);
    expect(said('Latency', first, respelled)).toMatch(/^No clear difference/);
    expect(Math.abs(numberOf(respelled.figures.p50Ms) - aMs)).toBeLessThanOrEqual(0.05 * aMs);
  });
  fc.assert(law, { seed: 1, numRuns: 5, endOnFailure: true });
});

test('a protocol does not beat its copy by taking writes only at its best server', () => {
  const sites = () => [0, 1, 2].map((at) => [`s${at + 1}`, `sClient${at}`]);
  const measure = (name: string, others: readonly ('GET' | 'PUT')[]) =>
    rowOf(
      name,
      {
        ...quorums({ GET: 1, PUT: 3, clients: [others, ['PUT', 'GET'], others] }),
        benchmark: { sites },
      },
      { regions: west.join() },
      { mix: reading(10) },
    );
  const [all, one] = [measure('all', ['PUT', 'GET']), measure('one', ['GET'])];
  expect(said('Latency', all, one)).toMatch(/not ranked.*different regions/);
  expect(summaryOf([all, one])).toContainEqual([
    'PUT p50 / p99',
    expect.not.stringContaining('only'),
    expect.stringContaining('only from us-east-1'),
  ]);
});

test.each(deepSampled([1, 2, 3, 4], 4))(
  'far from the capacity, a write in twenty gets a p99 (seed %d)',
  (seed) => {
    const system = quorums({ GET: 1, PUT: 3, clients: Array(60).fill(['PUT', 'GET']) });
    const set = { regions: west.join(), perSecond: 100 };
    const { mix } = rowOf('a', system, set, { mix: reading(95), seed });
    const slowestMs = roundTripMs('us-west-1', 'eu-west-1') + 2;
    expect(numberOf(mix[1]?.p99Ms) / slowestMs).toBeCloseTo(1, 1);
  },
);

test('the setup says where the clients are, unless every region has some', () => {
  const rows = [rowOf('a', quorums(majority))];
  const textOf = (set = {}) => situationOf({ deployment: deploymentFrom(set), faults: null, rows });
  expect(textOf()).toContain('Clients share');
  expect(textOf({ regions: west.join() })).not.toContain('Clients share');
  expect(textOf({ regions: west.join() })).toContain('declared order');
});

describe('a hang', () => {
  const settled = quorums({ ...majority, hasSettled: true });
  const undeclaredIn = (system: AnySystem, set = {}, faults?: string) =>
    undeclaredFaults(instantiate(system), { deployment: deploymentFrom(set), faults });
  const reportOf = (system: AnySystem, set = {}) =>
    reportOn(system, {
      typed: 'mine',
      quick: true,
      hasExplorer: false,
      checked: {},
      fuzzed: {},
      undeclared: undeclaredIn(system, set),
    });
  const verdictOf = (system: AnySystem, set = {}) =>
    conclude(reportOf(system, set), { measurement: { reason: '' }, runs: {} });

  test('under an undeclared fault is the same fact with and without settled', () => {
    const { verdict, hangs } = verdictOf(settled);
    expect([verdict, hangs?.[0]?.preset]).toEqual(['holds', 'loss']);
    expect(verdictOf(quorums(majority))).toMatchObject({ verdict, hangs });
  });

  test.each<[string, Partial<AnySystem>, object?, string?]>([
    ['loss', { network: { loss: true } }],
    ['duplication', { scope: { duplication: true } }],
    ['crash', { scope: { crashes: 1 } }],
    ['partition', { fuzz: { limits: { crashes: 0, partitions: 1 } } }],
    ['loss', {}, { lossPercent: 1 }],
    ['partition', {}, {}, 'halves'],
  ])('counts under %s after %j %j %j', (kind, fields, set = {}, faults = undefined) => {
    expect(undeclaredIn({ ...settled, ...fields }, set, faults)).toEqual(
      ['loss', 'duplication', 'crash', 'partition'].filter((other) => other !== kind),
    );
  });

  test('under a declared fault is a violation, in the presets and in the fuzzer', () => {
    expect(verdictOf(settled, { lossPercent: 1 })).toMatchObject({
      verdict: 'violated',
      evidence: expect.stringContaining('loss'),
    });
    expect(verdictOf({ ...settled, scope: { crashes: 2 } })).toMatchObject({
      verdict: 'violated',
      evidence: expect.stringMatching(/^fuzz/),
    });
  });

  test('that needs more faults than the scope allows says so, as in fuzz', () => {
    const system = { ...settled, scope: { crashes: 1 } };
    const [excess] = fuzz(system).violations[0]?.beyondScope ?? [];
    expect(verdictOf(system).evidence).toContain(`crashes = ${excess?.used} (declared: at most 1)`);
  });

  test('under an undeclared fault does not end the fuzzing', () => {
    const fragile = quorums({ GET: 3, PUT: 3, hasSettled: true });
    const [first] = fuzz(fragile, { runs: 500 }).violations;
    const [, runs] = /fuzz: no violation in ([\d,]+) runs/.exec(verdictOf(fragile).evidence) ?? [];
    expect(Number(runs?.replace(',', ''))).toBeGreaterThan(Number(first?.foundInRun));
  });

  test('that needs no fault is a violation under undeclared ones too', () => {
    const { cells } = reportOf(quorums({ GET: 4, PUT: 4, hasSettled: true }));
    expect(cells.find(({ preset }) => preset === 'loss')).toMatchObject({ violated: 5 });
  });

  test('hides no violation of safety under an undeclared fault', () => {
    const properties = [invariant('connected', ({ isConnected }) => isConnected('s1', 's2'))];
    const { cells, findings } = reportOf({ ...settled, properties });
    expect(findings[1]?.text).toBe(
      'fuzz finds a violation of "connected", which needs crashes = 1 (declared: at most 0)',
    );
    expect(cells.find(({ preset }) => preset === 'partition')?.violated).toBeGreaterThan(0);
  });
});

test('a tie of a mix whose median can be in either half gives both', () => {
  const row = rowOf('a', quorums({ GET: 1, PUT: 3 }), { regions: west }, { mix: reading(50) });
  expect(said('Latency', row, { ...row, system: 'b' })).toMatch(/about 0.00\sms to \d{2,}/);
});
