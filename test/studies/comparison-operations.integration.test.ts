/** A read never stands in for a write, whatever the names and the order of the operations. */
import { expect, test } from 'vitest';
import { deep } from '../sizes.ts';
import { numberOf, rowOf, said, west, winnerOf } from './comparisons.ts';
import { type Options, store } from './key-store.ts';

const set = { regions: west };
const majority = store(['PUT'], { quorum: 2 });

deep.test.each([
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

deep.test.each<[Options, number]>([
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

deep.test('a read does not end the outage of the writes', () => {
  const { figures } = rowOf('a', store(inTurn, { quorum: 3, givesUp: true, patience: 6 }));
  expect(numberOf(figures.crashOutageMs)).toBeGreaterThan(5 * 500);
});

const writes = ['INSERT', 'DELETE'];

test('the read of another client does not count for its failed write', () => {
  const system = store([...inTurn, 'GET'], { quorum: 3, disks: 3, givesUp: true, first: writes });
  expect(numberOf(rowOf('a', system).figures.survivedCrashes)).toBe(0);
});

deep.test.each([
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

deep.test.each([
  [100, true],
  [100_000, false],
])('under a light load, aborts by a lease of %d ms are explained: %s', (leaseMs, isExplained) => {
  const { caveats } = rowOf('a', store(writes, { quorum: 2, disks: 3, leaseMs }), { perSecond: 5 });
  expect(caveats.some(({ kind }) => kind === 'partedCycle')).toBe(isExplained);
});

const reads = (count: number) => ['INSERT', ...Array<string>(count).fill('GET'), 'DELETE'];

deep.test.each<[Options['overlaps'] & string, string[], object, boolean]>([
  ['without calls', writes, {}, true],
  ['without calls', writes, { perSecond: 10 }, true],
  ['with calls', reads(6), set, false],
])('a client that takes operations %s keeps %j apart with %j', (overlaps, types, where, quick) => {
  const system = store(types, { quorum: 2, disks: 3, overlaps });
  const { cycle, figures } = rowOf('a', system, where, { quick });
  expect([cycle, numberOf(figures.survivedCrashes)]).toEqual([types, 1]);
  expect(numberOf(figures.crashOutageMs)).toBeLessThan(150);
});

test('with a long cycle, each region still has its share of the requests', () => {
  const row = rowOf('a', store(reads(8), { quorum: 2, disks: 3 }), set);
  expect([row.mismatch, row.requests % (10 * west.length)]).toEqual([undefined, 0]);
});

deep.test('a cycle that is declared twice is the same cycle', () => {
  const twice = rowOf('all', store([...writes, ...writes], { quorum: 3, disks: 3 }), set);
  expect(winnerOf(twice, rowOf('most', store(writes, { quorum: 2, disks: 3 }), set))).toBe('most');
});

deep.test.each([set, { perSecond: 200 }])(
  'with %j, added clients keep to their own keys',
  (load) => {
    const { figures } = rowOf('a', store(inTurn, { quorum: 3, disks: 3 }), load);
    expect(numberOf(figures.abortRate)).toBe(0);
  },
);

deep.test.each([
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
