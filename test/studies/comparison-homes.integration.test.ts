/** A client that has a server of its own gets the same figures, however clients and servers are numbered. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, enqueueActions } from 'xstate';
import { type AnySystem, send, write } from '../../src/index.ts';
import type { MeasuredRow } from '../../src/studies/benchmark/columns.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { placeClients } from '../../src/studies/benchmark/place-clients.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { deep } from '../sizes.ts';
import { type Cluster, cluster, hashOf } from './cluster.ts';
import { numberOf, rowOf, said, west } from './comparisons.ts';
import { roundTripMs } from './quorums.ts';

deep.test.each(['s1', 's2', 's3'])('if %s leads, each client stays beside its home', (leader) => {
  const system = { ...cluster({ route: ({ client }) => client % 3 }), primaries: () => [leader] };
  const { byRegion } = rowOf('a', system, { regions: west });
  expect(byRegion.map(({ p50Ms }) => numberOf(p50Ms))).toEqual([2, 2, 2]);
});

deep.test.each([0, 1, 2])('with an offset of %d, each client is beside its home', (offset) => {
  const route: Cluster['route'] = ({ client }) => (client + offset) % 3;
  const operations = (client: number) => [{ type: client === 0 ? 'ASK' : 'PUT' }];
  for (const system of [cluster({ route }), cluster({ route, operations, clients: 2 })]) {
    const { byRegion } = rowOf(
      'a',
      system,
      { regions: west },
      { mix: { mix: [{ operation: { type: 'PUT' } }] } },
    );
    expect(byRegion.map(({ p50Ms }) => numberOf(p50Ms))).toEqual([2, 2, 2]);
  }
});

const homed = cluster({ route: ({ client }) => client % 3 });

test('without regions, a lead over clients that are away from their homes is not ranked', () => {
  const [central, remote] = [cluster({}), homed].map((one, at) =>
    rowOf(`a${at}`, one, { perSecond: 20 }),
  ) as [MeasuredRow, MeasuredRow];
  expect(numberOf(remote.figures.p50Ms)).toBeGreaterThan(1.2 * numberOf(central.figures.p50Ms));
  expect(said('Latency', central, remote)).toMatch(/not ranked.*clients of a1 are away/);
});

test('a winner says if its clients are beside their homes', () => {
  const rows = [homed, cluster({})].map((one, at) => rowOf(`a${at}`, one, { regions: west }));
  expect(said('Latency', ...rows)).toMatch(/^Lowest.*a0.*a0 can have clients beside their own/);
});

test('clients that go round the shards from different starts have no home', () => {
  const system = cluster({ route: ({ client, count }) => (client + count) % 3 });
  const rows = [cluster({}), system].map((one, at) => rowOf(`a${at}`, one, { perSecond: 20 }));
  expect(said('Latency', ...rows)).toMatch(/^Lowest median latency: a0/);
});

deep.test.each([0, 1, 2])(
  'with an offset of %d, the idle figures are those of a client at home',
  (offset) => {
    const system = cluster({ route: ({ client }) => (client + offset) % 3 });
    const { figures } = rowOf('a', { ...system, primaries: () => ['s3'] });
    expect([numberOf(figures.p50Ms), figures.messages]).toMatchObject([
      2,
      { reason: 'no more than when idle' },
    ]);
  },
);

test('a client that opens a session elsewhere is beside its home', () => {
  const system = cluster({ route: ({ client }) => (client + 1) % 3, greets: 's3' });
  const { byRegion } = rowOf('a', system, { regions: west });
  expect(byRegion.map(({ p50Ms }) => numberOf(p50Ms))).toEqual([2, 2, 2]);
});

deep.test.each([
  ['PUT', 'ASK'],
  ['ASK', 'PUT'],
])('in a mix of %s and %s, a drawn key gives no home', (...types) => {
  const system = cluster({
    operations: () => [
      { type: 'PUT', key: 0 },
      { type: 'ASK', key: -1 },
    ],
    route: ({ client, key }) => (key < 0 ? client + 1 : Number(String(key).replace(/\D/g, ''))) % 3,
  });
  const fields = { key: { kind: 'uniform', keys: 1000 } as const };
  const mix = types.map((type) =>
    type === 'PUT' ? { operation: { type }, fields } : { operation: { type, key: -1 } },
  );
  const row = rowOf('a', system, { regions: west, perSecond: 20 }, { mix: { mix } });
  const { byRegion = [] } = row.mix.find(({ operation }) => operation === 'ASK') ?? {};
  expect(byRegion.map(({ p50Ms }) => numberOf(p50Ms))).toEqual([2, 2, 2]);
});

deep.test.each<[string, Cluster, object, object]>([
  ['has two clients', { route: ({ client }) => client % 3 }, { regions: west }, { clients: 2 }],
  ['spares a server', { route: ({ client }) => 1 + (client % 2) }, { regions: west }, {}],
  [
    'spares a server without regions',
    { route: ({ client }) => 1 + (client % 2) },
    { perSecond: 20 },
    {},
  ],
])('a system that %s does not lose by its distant homes', (_, options, set, parameters) => {
  const row = rowOf('a', cluster(options), set, { parameters: { ...parameters } });
  expect(said('Latency', row, rowOf('b', homed, set))).toMatch(
    /not ranked.*clients of .*a.* are away/,
  );
});

/** Each server passes a request to the primary, which writes and responds. */
const forwarding = (primary: string) =>
  createMachine({
    types: {} as { context: { self: string }; input: { self: string }; events: AnyEventObject },
    context: ({ input }) => input,
    on: {
      ASK: {
        actions: enqueueActions(({ context, event: { from, client = from }, enqueue }) => {
          if (context.self !== primary) return enqueue.emit(send(primary, { type: 'ASK', client }));
          enqueue.emit(write('x', 'forced'));
          enqueue.emit(send(client, { type: 'OK' }));
        }),
      },
    },
  });

test.each(['s1', 's2', 's3'])('if the homes forward to %s, that server is first', (primary) => {
  const system = cluster({ server: forwarding(primary), route: ({ client }) => client % 3 });
  const { sites, figures } = rowOf('a', system);
  expect(sites[0]?.nodes).toEqual([primary]);
  expect([figures.p50Ms, figures.survivedCrashes].map(numberOf)).toEqual([2, 0]);
});

deep.test('a primary that is the home of no client is still fatal', () => {
  const system = cluster({ server: forwarding('s3'), route: ({ client }) => client % 2 });
  expect(numberOf(rowOf('a', system).figures.survivedCrashes)).toBe(0);
});

/** Each client has one key. */
const hashed = (prefix: string) => cluster({ route: ({ client }) => hashOf(prefix + client) % 3 });

/** The first three clients share a server. */
const clumped = cluster({ route: ({ client }) => (client < 3 ? 1 : client % 3) });

deep.test.each<[string, AnySystem]>([
  ['user', hashed('user')],
  ['k', hashed('k')],
  ['that begin on one server', clumped],
])('keys %s give the figures of clients that are numbered by their homes', (_, system) => {
  for (const set of [{}, { regions: west }, { regions: west, perSecond: 20 }]) {
    const [own, expected] = [system, homed].map((one) => {
      const { figures, byRegion, caveats, sites } = rowOf('a', one, set);
      const { p50Ms, messages, survivedCrashes } = figures;
      const mediansMs = [p50Ms, ...byRegion.map((one) => one.p50Ms)].map(numberOf);
      const kinds = caveats.map(({ kind }) => kind).filter((kind) => kind !== 'unevenHomes');
      return { mediansMs, messages, survivedCrashes, kinds, sites };
    });
    expect(own).toEqual(expected);
  }
});

// Four in five requests go to one disk, which serves 500 a second.
deep.test.each([{}, { regions: west }])('a hot home is overloaded with %o', (set) => {
  const hot = cluster({ route: ({ client }) => (client % 10 < 8 ? 0 : (client % 10) - 7) });
  const rows = [hot, homed].map((one) => rowOf('a', one, { ...set, perSecond: 900 }));
  expect(rows.map((row) => /overloaded/.test(said('Ranking', row)))).toEqual([true, false]);
});

const skewed = (pattern: readonly number[]) =>
  cluster({ route: ({ client }) => pattern[client % pattern.length] ?? 0 });

test.each([{}, { clients: 12 }])('with %o, a hot home keeps clients away', (parameters) => {
  const { distribution } = rowOf('a', skewed([0, 0, 0, 1, 2]), { regions: west }, { parameters });
  expect(distribution[95]?.ms).toBeGreaterThan(roundTripMs('us-west-1', 'eu-west-1'));
});

test('a slightly hot home that gets an equal load is named', () => {
  const system = skewed([0, 0, 0, 0, 1, 1, 1, 2, 2, 2]);
  const { caveats } = rowOf('a', system, { regions: west, perSecond: 20 });
  expect(caveats.find(({ kind }) => kind === 'unevenHomes')?.text).toMatch(/^has 9, 6, 6 clients/);
});

// The hot disk gets 400 requests a second and can serve 500, but a distant client makes only 7.
deep.test(
  'clients that are away from their homes are too few before the servers are overloaded',
  () => {
    const row = rowOf('a', skewed([0, 1, 0, 2]), { regions: west, perSecond: 800 });
    expect(said('Ranking', row)).toMatch(/too few clients/);
  },
);

test('under load, every client of the system makes requests, whatever its key', () => {
  const settings = {
    deployment: deploymentFrom({ regions: west }),
    seeds: [1],
    clientMs: 0,
    given: {},
  };
  for (const prefix of ['user', 'key', 'k', 'c', 'tenant']) {
    const placed = placeClients(deploy(hashed(prefix), {}, settings)[0].testbed, 20);
    expect(placed.map(({ clients, callers }) => [clients.length, callers.length])).toEqual([
      [21, 21],
    ]);
    expect(placed[0]?.clientSites).toEqual(placed[0]?.homes);
  }
});

test('without regions too, a winner says that its client is beside its home', () => {
  const roaming = cluster({ route: ({ count }) => count % 3 });
  expect(said('Latency', rowOf('homed', homed), rowOf('roaming', roaming))).toMatch(
    /homed can have clients beside their own servers/,
  );
});
