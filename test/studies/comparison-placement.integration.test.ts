/** A system with several roles has the same figures in every spelling of its size, or is not ranked. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import {
  type AnySystem,
  defineProcess,
  defineSystem,
  integer,
  mark,
  send,
  write,
} from '../../src/index.ts';
import type { MeasuredRow } from '../../src/studies/benchmark/columns.ts';
import { inequalitiesOf } from '../../src/studies/benchmark/conditions.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { deep } from '../sizes.ts';
import { cluster } from './cluster.ts';
import { numberOf, reading, rowOf, said, west } from './comparisons.ts';

const types = {} as { events: AnyEventObject };

const clientOf = (entry: string | string[]) =>
  defineProcess({
    operations: [{ type: 'PUT' }],
    machine: createMachine({
      types,
      initial: 'idle',
      states: {
        idle: { on: { PUT: 'waiting' } },
        waiting: {
          entry: emit(send(entry, { type: 'STORE' })),
          on: { OK: { target: 'idle', actions: emit(mark('returned')) } },
        },
      },
    }),
  });

/** Writes, and passes the request on. The id is its role. */
const link = (id: string, next: string) =>
  defineProcess({
    machine: createMachine({
      id,
      types,
      on: {
        STORE: {
          actions: [
            emit(write('x', 'forced')),
            emit(send(next, { type: next === 'c' ? 'OK' : 'STORE' })),
          ],
        },
      },
    }),
  });

function chain(roles: readonly string[]) {
  const servers = roles.map((role, at) => [
    `s${at + 1}`,
    link(role, at + 1 < roles.length ? `s${at + 2}` : 'c'),
  ]);
  return { ...Object.fromEntries(servers), c: clientOf('s1') };
}

const times = (count: number, role: string) => Array<string>(count).fill(role);

const sized = (value: number, rolesOf: (size: number) => readonly string[]): AnySystem =>
  defineSystem({
    name: 'chain',
    parameters: { size: integer(value, { min: 2, max: 9 }) },
    nodes: ({ size }) => chain(rolesOf(size)),
  });

const uniform = sized(3, (size) => times(size, 'link'));
const withEnds = sized(3, (size) => ['head', ...times(size - 2, 'middle'), 'tail']);
const withBackups = sized(2, (size) => ['primary', ...times(size, 'backup')]);
const constant = { p50Ms: 1, p99Ms: 1 };

test.each([3, 5])('a chain with its own head and tail has %d servers', (nodes) => {
  const { figures } = rowOf('a', withEnds, { ...constant, nodes });
  expect([figures.p50Ms, figures.fsyncs].map(numberOf)).toEqual([3 * nodes, nodes]);
});

test.each([{}, { regions: west }])(
  'in %j, a primary with a number of backups is ranked once it says how it scales',
  (set) => {
    const rival = rowOf('rival', uniform, set);
    const guessed = rowOf('a', withBackups, set);
    expect(said('Latency', guessed, rival)).toMatch(/not ranked.*more servers/);
    const data = { deployment: deploymentFrom(set), faults: null, rows: [guessed, rival] };
    expect(inequalitiesOf(data, true)).toEqual([expect.stringContaining('benchmark.parameters')]);
    const benchmark = { parameters: (nodes: number) => ({ size: nodes - 1 }) };
    const declared = rowOf('a', { ...withBackups, benchmark }, set);
    expect(said('Latency', declared, rival)).toMatch(/^No clear difference/);
  },
);

test('a master that takes no part in a request costs no rank', () => {
  const master = defineProcess({ machine: createMachine({ id: 'master' }) });
  const nodes = () => ({ master, ...chain(times(3, 'link')) });
  const row = rowOf('a', defineSystem({ name: 'managed', nodes }));
  expect(said('Latency', row, rowOf('rival', uniform))).toMatch(/^No clear difference/);
});

test('the clients are beside a separate first server, with or without primaries', () => {
  for (const system of [withBackups, { ...withBackups, primaries: () => ['s1'] }])
    expect(numberOf(rowOf('a', system, constant).figures.p50Ms)).toBe(4 * 3);
});

test('a system survives no crash if any one server is fatal', () => {
  const nodes = () => ({ s1: link('link', 'c'), s2: link('link', 'c'), s3: link('link', 'c') });
  const system = defineSystem({ name: 'last', nodes: () => ({ ...nodes(), c: clientOf('s3') }) });
  expect(numberOf(rowOf('a', system).figures.survivedCrashes)).toBe(0);
});

test('a spare that takes no part hides no backup beside the primary', () => {
  const spare = (at: number) => [`s${at + 3}`, link('backup', 'c')];
  const system = defineSystem({
    name: 'spare',
    nodes: () => ({ ...chain(['primary', 'backup']), ...Object.fromEntries([0, 1].map(spare)) }),
  });
  const rows = [system, uniform].map((one, at) => rowOf(`a${at}`, one, { regions: west }));
  expect(said('Latency', ...rows)).toMatch(/not ranked.*more servers than nodes in a0/);
});

test('a primary that takes the requests itself shares no machine with a backup', () => {
  const system = defineSystem({
    name: 'direct',
    parameters: { replicas: integer(3, { min: 2, max: 9 }) },
    primaries: () => ['c'],
    nodes: ({ replicas }) => chain(times(replicas - 1, 'backup')),
  });
  const { sites, figures } = rowOf('a', system, constant);
  expect(sites.map(({ nodes }) => nodes)).toEqual([['c'], ['s1'], ['s2']]);
  expect(numberOf(figures.p50Ms)).toBe(3 * 1 + 2 * 2);
});

test.each(['s4', 's5', 's6'])('if %s leads, each region keeps a server of each role', (leader) => {
  const nodes = () => chain([...times(3, 'acceptor'), ...times(3, 'proposer')]);
  const system = defineSystem({ name: 'roles', primaries: () => [leader], nodes });
  const { sites } = rowOf('a', system, { regions: west });
  const regionsOf = (ids: readonly string[]) =>
    ids.map((id) => sites.find(({ nodes }) => nodes.includes(id))?.region).sort();
  expect(regionsOf([leader])).toEqual([west[0]]);
  expect([regionsOf(['s1', 's2', 's3']), regionsOf(['s4', 's5', 's6'])]).toEqual([
    west.toSorted(),
    west.toSorted(),
  ]);
});

test('the servers that benchmark.sites omits take the other regions', () => {
  const system = { ...withBackups, benchmark: { sites: () => [['s1', 's2']] } };
  expect(rowOf('a', system, { regions: west }).sites.map(({ region }) => region)).toEqual(west);
});

test('a sharded store keeps its replicas', () => {
  const sharded = sized(2, (replicas) => times(3 * replicas, 'link'));
  expect(rowOf('a', sharded).parameters).toMatchObject({ size: 2 });
});

test.each([
  [false, {}],
  [true, {}],
  [false, { regions: west }],
])('the order of the nodes gives no winner, with once: %s in %j', (once, set) => {
  const [first, last] = ['s1', 's3'].map((entry) => {
    const servers = ['s1', 's2', 's3'].map((id) => [id, link('link', 'c')]);
    const nodes = () => ({ ...Object.fromEntries(servers), c: clientOf(entry) });
    return rowOf(entry, defineSystem({ name: 'one', benchmark: { once }, nodes }), set);
  }) as [MeasuredRow, MeasuredRow];
  expect(said('Latency', first, last)).toMatch(/^No clear difference/);
  const data = { deployment: deploymentFrom(set), faults: null, rows: [first, last] };
  expect(inequalitiesOf(data, true)).toEqual([
    expect.stringMatching(/^s3 has s3 in (the first site|us-west-1)/),
  ]);
});

test.each(['s2', 's3', 's4'])('if %s leads, a gateway stays in the first region', (leader) => {
  const nodes = () => chain(['gateway', ...times(3, 'replica')]);
  const system = defineSystem({ name: 'gateway', primaries: () => [leader], nodes });
  const { sites } = rowOf('a', system, { regions: west });
  expect(sites[0]).toEqual({ nodes: ['s1'], region: west[0] });
  expect(sites.find(({ nodes }) => nodes.includes(leader))?.region).toBe(west[0]);
});

test('a primary with 2F backups scales', () => {
  const system = sized(2, (f) => ['primary', ...times(2 * f, 'backup')]);
  expect(rowOf('a', system, { nodes: 7 }).sites).toHaveLength(7);
});

test('a declared size does not excuse idle servers that push a backup beside its primary', () => {
  const sentinel = defineProcess({ machine: createMachine({ id: 'sentinel' }) });
  const system = defineSystem({
    name: 'watched',
    benchmark: { parameters: () => ({}) },
    nodes: () => ({
      ...chain(['primary', 'backup', 'backup']),
      m1: sentinel,
      m2: sentinel,
      m3: sentinel,
    }),
  });
  const rows = [system, uniform].map((one, at) => rowOf(`a${at}`, one, { regions: west }));
  expect(said('Latency', ...rows)).toMatch(/not ranked.*more servers/);
});

test('a primary, two backups and a monitor fill all regions', () => {
  const monitor = defineProcess({ machine: createMachine({ id: 'monitor' }) });
  const nodes = () => ({ ...chain(['primary', 'backup', 'backup']), monitor });
  const { sites } = rowOf('a', defineSystem({ name: 'monitored', nodes }), { regions: west });
  expect(sites.slice(0, 3).map(({ region }) => region)).toEqual(west);
});

test.each([
  [3, ['primary', 'backup']],
  [4, ['primary', 'backup', 'backup']],
])('among %d nodes, the place of a monitor in the list moves no server', (count, roles) => {
  const monitor = defineProcess({ machine: createMachine({ id: 'monitor' }) });
  const [first, last] = [
    { monitor, ...chain(roles) },
    { ...chain(roles), monitor },
  ].map((nodes) =>
    rowOf('a', defineSystem({ name: 'monitored', nodes: () => nodes }), {
      regions: west,
      nodes: count,
    }),
  );
  expect(first?.sites).toEqual(last?.sites);
});

test('the output gives the regions that the order of several roles has decided', () => {
  const rows = [withEnds, uniform].map((one, at) => rowOf(`a${at}`, one, { regions: west }));
  const data = { deployment: deploymentFrom({ regions: west }), faults: null, rows };
  expect(inequalitiesOf(data, true)).toEqual([
    expect.stringContaining(`a0 has s1 in ${west[0]}, s2 in ${west[1]}, s3 in ${west[2]}`),
  ]);
});

test('a primary that is listed last leaves its backups their order', () => {
  const { s1, ...others } = chain(['primary', 'backup', 'backup']);
  const system = defineSystem({
    name: 'last',
    primaries: () => ['s1'],
    nodes: () => ({ ...others, s1 }),
  });
  const row = rowOf('a', system, { regions: west });
  expect(row.sites.flatMap(({ nodes }) => nodes)).toEqual(['s1', 's2', 's3']);
  expect(row.caveats.map(({ kind }) => kind)).toContain('layout');
});

test.each([{}, { regions: west }])(
  'in %j, a monitor is not first if the client asks several servers',
  (set) => {
    const monitor = defineProcess({ machine: createMachine({ id: 'monitor' }) });
    const nodes = () => ({
      monitor,
      s1: link('link', 'c'),
      s2: link('link', 'c'),
      c: clientOf(['s1', 's2']),
    });
    const { sites } = rowOf('a', defineSystem({ name: 'mirrors', nodes }), set);
    expect(sites.flatMap(({ nodes }) => nodes)).toEqual(['s1', 's2', 'monitor']);
  },
);

test('a first server that only the client asks, and that writes nothing, stays first', () => {
  const sequencer = defineProcess({ machine: createMachine({ id: 'sequencer' }) });
  const stores = { s1: link('link', 'c'), s2: link('link', 'c') };
  const nodes = () => ({ sequencer, ...stores, c: clientOf(['sequencer', 's1', 's2']) });
  expect(rowOf('a', defineSystem({ name: 'log', nodes })).sites[0]?.nodes).toEqual(['sequencer']);
});

deep.test.each([
  [95, 0, 4],
  [20, 2, 2],
])(
  'with %d %% of reads at the last server, the clients are beside the busier one',
  (percent, ...expectedMs) => {
    const system = cluster({
      operations: () => [
        { type: 'PUT', key: 0 },
        { type: 'GET', key: 2 },
      ],
      route: ({ key }) => key,
    });
    const mix = reading(percent).mix.map((one) => ({
      ...one,
      operation: { ...one.operation, key: one.operation.type === 'GET' ? 2 : 0 },
    }));
    for (const one of [system, { ...system, primaries: () => ['s1'] }]) {
      const row = rowOf('a', one, constant, { mix: { mix } });
      expect(row.mix.map(({ p50Ms }) => numberOf(p50Ms))).toEqual(expectedMs);
      expect(row.caveats.some(({ kind }) => kind === 'mixEntry')).toBe(percent > 50);
    }
  },
);

test.each([true, false])(
  'if a client asks all servers, the only one that answers is first (once: %s)',
  (once) => {
    const servers = ['s1', 's2', 's3'];
    for (const active of servers) {
      const silent = defineProcess({ machine: createMachine({ id: 'server' }) });
      const system = defineSystem({
        name: 'standby',
        nodes: () => ({
          ...Object.fromEntries(
            servers.map((id) => [id, id === active ? link('server', 'c') : silent]),
          ),
          c: clientOf(servers),
        }),
        benchmark: { once },
      });
      // Beside that server, a request takes one fsync and no hop.
      expect(numberOf(rowOf('a', system).figures.p50Ms), active).toBe(2);
    }
  },
);
