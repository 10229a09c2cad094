/** A store that hashes the key of each request has the figures of its formula, however the keys are spelled. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { type AnySystem, send, write } from '../../src/index.ts';
import { callerPatternOf } from '../../src/studies/benchmark/caller-period.ts';
import { has } from '../../src/studies/benchmark/comparability.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { withClientPerSite } from '../../src/studies/benchmark/homed-clients.ts';
import { replicatedQuantile } from '../../src/studies/benchmark/steady-state.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { deep } from '../sizes.ts';
import { type Cluster, cluster, hashOf } from './cluster.ts';
import { numberOf, reading, rowOf, said, west } from './comparisons.ts';
import { roundTripMs } from './quorums.ts';

const settings = { deployment: deploymentFrom({}), seeds: [1, 2], clientMs: 0, given: {} };

const hashing = (prefix: string, options: Cluster = {}) =>
  cluster({ route: ({ client, count }) => hashOf(`${prefix}${client}:${count}`) % 3, ...options });

deep.test.each(['user', 'cart', 'order'])(
  'with keys %s, a third of the requests are local',
  (prefix) => {
    const { byRegion, figures } = rowOf('a', hashing(prefix), { regions: west });
    for (const { region, p50Ms } of byRegion) {
      const tripsMs = west.map((other) => roundTripMs(region, other)).sort((a, b) => a - b);
      expect(numberOf(p50Ms) / (2 + Number(tripsMs[1]))).toBeCloseTo(1, 1);
    }
    expect(Math.abs(numberOf(figures.messages) - 4 / 3)).toBeLessThan(0.1);
  },
);

deep.test.each([
  ['user', 500],
  ['user', 3000],
  ['cart', 3000],
])('keys %s of a lost shard, which fail after %d ms, win no outage', (prefix, failMs) => {
  const timed = (system: AnySystem) => ({ ...system, benchmark: { timeoutMs: 1000 } });
  const row = rowOf('a', timed(hashing(prefix, { failMs })));
  const rival = rowOf('b', timed(cluster({ failMs })));
  expect(said('Outage', row, rival)).not.toMatch(/^Lowest[^:]*: a/);
  // Enough failures in a row outlast the wait, and the outage then has no end.
  expect(has(row, 'intermittentCrash')).toBe(hasValue(row.figures.crashOutageMs));
  expect(has(row, 'intermittentPartition')).toBe(hasValue(row.figures.partitionOutageMs));
  expect(row.figures.survivedCrashes).toEqual({ value: 0, low: 0, high: 0 });
});

test('runs that replay the same keys have the interval of one run', () => {
  const run = Array.from({ length: 1000 }, (_, at) => (at < 520 ? 2 : 72));
  const highsMs = [false, true].map(
    (isReplayed) => replicatedQuantile(Array(10).fill(run), 0.5, false, isReplayed)?.high,
  );
  expect(highsMs).toEqual([2, 72]);
});

test('a directory that all clients ask gives no home to those that stay on a shard by chance', () => {
  for (const prefix of ['user', 'item', 'cart', 'order']) {
    const [{ testbed }] = deploy(hashing(prefix, { informs: 's3' }), {}, settings);
    expect(withClientPerSite(testbed).homes).toBeUndefined();
  }
});

test('hashed keys get long runs in the second message of a lesser operation too', () => {
  const system = cluster({
    informs: 's1',
    operations: () => [
      { type: 'PUT', key: 0 },
      { type: 'GET', key: 1 },
    ],
    route: ({ key, count }) => key * (hashOf(`item${count}`) % 3),
  });
  const [read] = rowOf('a', system).otherOperations;
  expect(Math.abs(numberOf(read?.messages) - 4 / 3)).toBeLessThan(0.06);
});

test('declared keys that a workload replaces keep no clients in step', () => {
  const system = cluster({
    operations: () => Array.from({ length: 50 }, (_, key) => ({ type: 'PUT', key })),
    route: ({ key }) => hashOf(String(key)) % 3,
  });
  const mix = { fields: { key: { kind: 'uniform', keys: 100_000 } as const } };
  const { caveats } = rowOf('a', system, { perSecond: 20 }, { mix });
  expect(caveats.map(({ kind }) => kind)).not.toContain('inStep');
});

const byKey = (prefix: string) => cluster({ route: ({ key }) => hashOf(prefix + key) % 3 });

test('the serial keys of a workload get long runs too', () => {
  const mix = { fields: { key: { kind: 'serial' } as const } };
  const { latencyRuns } = rowOf('a', byKey('user'), { regions: west }, { mix });
  expect(latencyRuns.requests).toBeGreaterThanOrEqual(1000);
});

test('clients that share the numbers of benchmark.operation repeat no keys', () => {
  const benchmark = { operation: (nth: number) => ({ type: 'PUT', key: nth }) };
  const rows = [cluster({}), { ...byKey('user'), benchmark }].map((one, at) =>
    rowOf(`a${at}`, one, { perSecond: 450 }),
  );
  expect(said('Latency', ...rows)).toMatch(/^Lowest median latency: a1/);
});

deep.test('a rare operation gives no home to clients that go round the shards', () => {
  const operations = () => [{ type: 'PUT' }, { type: 'GET' }];
  const system = cluster({ operations, route: ({ client, count }) => (client + count) % 3 });
  const { caveats } = rowOf('a', system, { perSecond: 20 }, { mix: reading(95) });
  expect(caveats.map(({ kind }) => kind)).not.toContain('remoteHomes');
});

deep.test('a declared key that the workload replaces moves no server', () => {
  for (const [fields, first] of [
    [{}, 's3'],
    [{ key: { kind: 'uniform', keys: 1000 } as const }, 's1'],
  ] as const) {
    const layouts = [0, 1, 2].map((declared) => {
      const system = cluster({
        operations: () => [{ type: 'PUT', key: declared }],
        route: ({ key }) => Number(String(key).replace(/\D/g, '')) % 3,
      });
      const mix = { mix: [{ operation: { type: 'PUT', key: 2 }, fields }] };
      const { caveats, sites, distribution } = rowOf('a', system, { regions: west }, { mix });
      const moved = /^has (s\d)/.exec(caveats.find(({ kind }) => kind === 'mixEntry')?.text ?? '');
      expect(moved?.[1] ?? sites[0]?.nodes[0]).toBe(first);
      return distribution;
    });
    expect(layouts).toEqual(Array(3).fill(layouts[0]));
  }
});

test('a median at a timeout that only three of five runs meet has a wide interval', () => {
  const runs = [200, 200, 200, 14, 14].map((ms) => Array<number>(1000).fill(ms));
  expect(replicatedQuantile(runs, 0.5, false)).toEqual({ value: 200, low: 14, high: 200 });
});

test.each([20, 50, 100])('heartbeats every %d ms do not pass for hashed keys', (beatMs) => {
  const beats = ['s1', 's2', 's3'].map((peer) => emit(send(peer, { type: 'BEAT' })));
  const server = createMachine({
    types: {} as { events: AnyEventObject },
    initial: 'up',
    states: { up: { after: { [beatMs]: { target: 'up', reenter: true, actions: beats } } } },
    on: {
      ASK: {
        actions: [
          emit(write('x', 'forced')),
          emit(({ event }) => send(event.from, { type: 'OK' })),
        ],
      },
    },
  });
  const [{ testbed }] = deploy(cluster({ server }), {}, settings);
  expect(callerPatternOf(testbed)).toEqual({ period: 1, isHashed: false });
});
