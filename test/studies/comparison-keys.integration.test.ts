/** A store that hashes the key of each request has the figures of its formula, however the keys are spelled. */
import { expect, test } from 'vitest';
import type { AnySystem } from '../../src/index.ts';
import { replicatedQuantile } from '../../src/studies/benchmark/steady-state.ts';
import { type Cluster, cluster, hashOf } from './cluster.ts';
import { numberOf, reading, rowOf, said, west } from './comparisons.ts';
import { roundTripMs } from './quorums.ts';

const hashing = (prefix: string, options: Cluster = {}) =>
  cluster({ route: ({ client, count }) => hashOf(`${prefix}${client}:${count}`) % 3, ...options });

test.each(['user', 'cart', 'order'])(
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

test.each([
  ['user', 500],
  ['user', 3000],
  ['cart', 3000],
])(
  'keys %s of a lost shard, which fail after %d ms, cost the rank of an outage',
  (prefix, failMs) => {
    const timed = (system: AnySystem) => ({ ...system, benchmark: { timeoutMs: 1000 } });
    const row = rowOf('a', timed(hashing(prefix, { failMs })));
    const rival = rowOf('b', timed(cluster({ failMs })));
    expect(said('Outage', row, rival)).not.toMatch(/^Lowest/);
    expect(row.caveats.map(({ kind }) => kind)).toContain('partialService');
    expect(row.figures.survivedCrashes.note).toBe('at least some requests succeed');
  },
);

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

test('a rare operation gives no home to clients that go round the shards', () => {
  const operations = () => [{ type: 'PUT' }, { type: 'GET' }];
  const system = cluster({ operations, route: ({ client, count }) => (client + count) % 3 });
  const { caveats } = rowOf('a', system, { perSecond: 20 }, { mix: reading(95) });
  expect(caveats.map(({ kind }) => kind)).not.toContain('remoteHomes');
});

test('a declared key that the workload replaces moves no server', () => {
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
