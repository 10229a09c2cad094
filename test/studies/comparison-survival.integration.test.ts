/** A store with n copies of each key survives n − 1 crashes, whatever its keys and the names of its servers. */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit, enqueueActions } from 'xstate';
import { type AnySystem, send, write } from '../../src/index.ts';
import { survivedSize } from '../../src/studies/benchmark/crash-sets.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { survivedCrashes } from '../../src/studies/benchmark/survived-crashes.ts';
import { keysOf } from '../../src/studies/benchmark/with-keys.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import type { Sites } from '../../src/studies/protocols/placement.ts';
import { deep, deepSampled } from '../sizes.ts';
import { type Cluster, cluster, hashOf } from './cluster.ts';
import { numberOf, rowOf, said } from './comparisons.ts';
import { quorums } from './quorums.ts';

function survivedOf(options: Cluster, nodes = 3, given = {}, benchmark = {}) {
  const settings = { deployment: deploymentFrom({ nodes }), seeds: [1, 2], clientMs: 0, given };
  const [{ testbed }, ...others] = deploy(
    { ...cluster(options), benchmark },
    { servers: nodes, ...given },
    settings,
  );
  const { run: _, ...figure } = survivedCrashes(
    {
      ...testbed,
      ...keysOf(testbed, (trial) => trial()),
      callerPeriod: 1,
    },
    undefined,
    others,
  );
  return figure;
}

const exactly = (value: number, note?: string) => ({ value, low: value, high: value, note });

type KeyOf = (request: Record<'client' | 'count', number>) => string;

/** The client goes round the copies of a key, which are neighbours in the `ring`. With a single copy, it gives up. */
const store = (keyOf: KeyOf, copies: number, ring: readonly number[]): Cluster => ({
  route: (request) =>
    ring[(hashOf(keyOf(request)) + (request.retries % copies)) % ring.length] as number,
  ...(copies === 1 ? { failMs: 100 } : { retryMs: 100 }),
});

const fresh: KeyOf = ({ client, count }) => `${client}:${count}`;

describe.each<[string, KeyOf]>(
  deepSampled(
    [
      ['a fresh key for each request', fresh],
      ['the only key x', () => 'x'],
      ['the only key k', () => 'k'],
      ['20 shared keys', ({ count }) => `k${count % 20}`],
      ['one key for each client', ({ client }) => `user${client}`],
      ['two keys for each client', ({ client, count }) => `cart${client}:${count % 2}`],
    ],
    3,
  ),
)('with %s', (_, keyOf) => {
  test.each([
    [2, [0, 1, 2]],
    [3, [0, 1, 2]],
    [2, [0, 2, 4, 1, 3]],
    [3, [0, 2, 4, 1, 3]],
  ])('%d copies in the ring %j survive one crash less', (copies, ring) => {
    expect(survivedOf(store(keyOf, copies, ring), ring.length)).toEqual(exactly(copies - 1));
  });
});

test.each([1, 2])('one client has no luck with %d copies on nine servers', (copies) => {
  const ring = Array.from({ length: 9 }, (_, at) => at);
  expect(survivedOf(store(fresh, copies, ring), 9, { clients: 1 })).toEqual(exactly(copies - 1));
});

test.each([
  [0, 1, 2, 3, 4, 5],
  [0, 2, 4, 1, 3, 5],
])('two groups of three copies survive two crashes (servers %d, %d, %d in one)', (...servers) => {
  const route: Cluster['route'] = (request) =>
    servers[3 * (hashOf(fresh(request)) % 2) + (request.retries % 3)] as number;
  expect(survivedOf({ route, retryMs: 100 }, 6)).toEqual(exactly(2));
});

test('with weighted votes, the heaviest sites decide, wherever they are listed', () => {
  const votes = fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 3, maxLength: 9 });
  const sum = (list: readonly number[]) => list.reduce((a, b) => a + b, 0);
  fc.assert(
    fc.property(votes, (weights) => {
      const isMinority = (lost: readonly number[]) => 2 * sum(lost) < sum(weights);
      const heaviest = weights.toSorted((a, b) => b - a);
      const size = heaviest.findIndex((_, at) => !isMinority(heaviest.slice(0, at + 1)));
      const sites = weights.map((_, at) => [`${at}`]);
      const survives = (down: Sites) => isMinority(down.map(([at]) => weights[Number(at)] ?? 0));
      expect(survivedSize(sites, sites.length - 1, 1, survives)).toEqual({
        size,
        isSampled: false,
      });
    }),
    { seed: 1 },
  );
});

test('more sets than those of nine sites are sampled', () => {
  const sites = Array.from({ length: 40 }, (_, at) => [`${at}`]);
  expect(survivedSize(sites, 39, 1, (down) => down.length < 20)).toEqual({
    size: 19,
    isSampled: true,
  });
});

test('clients that know one server are lost with it, and the others go on', () => {
  expect(survivedOf({ route: ({ client }) => client % 3 })).toEqual(
    exactly(2, 'except for the clients of a crashed server'),
  );
});

test('if requests fail without a crash too, the figure claims only that some succeed', () => {
  const server = createMachine({
    types: {} as { events: AnyEventObject },
    on: {
      ASK: {
        actions: enqueueActions(({ event: { from, count }, enqueue }) =>
          enqueue.emit(send(from, { type: count % 10 === 0 ? 'REFUSED' : 'OK' })),
        ),
      },
    },
  });
  expect(survivedOf({ ...store(fresh, 3, [0, 1, 2]), server })).toEqual(
    exactly(2, 'at least some requests succeed'),
  );
});

test.each(['s2', 's3', 's5'])(
  'no request is served once s1 and %s, which take them all, are down',
  (host) => {
    const guests: Record<string, string[]> = { s1: ['c0'], [host]: ['c1'] };
    const sites = () =>
      ['s1', 's2', 's3', 's4', 's5'].map((node) => [node, ...(guests[node] ?? [])]);
    const options = { ...store(fresh, 5, [0, 1, 2, 3, 4]), clients: 2 };
    expect(survivedOf(options, 5, { clients: 2 }, { sites })).toEqual(exactly(1));
  },
);

test('three copies survive as many crashes as the larger quorum can spare', () => {
  const rows = [1, 2, 3].map((GET) => rowOf(`r${GET}`, quorums({ GET, PUT: 4 - GET })));
  expect(rows.map(({ figures }) => numberOf(figures.survivedCrashes))).toEqual([0, 1, 0]);
  expect(said('Outage', ...rows.slice(1))).toMatch(/not ranked.* some requests of r3\./);
});

/** A read fails before the first write, or always. */
const register = (isFound: boolean) =>
  createMachine({
    types: {} as { context: { isSet: boolean }; events: AnyEventObject },
    context: { isSet: false },
    on: {
      '*': {
        actions: enqueueActions(({ context, event: { type, from, count }, enqueue }) => {
          if (type === 'ASK') {
            enqueue.assign({ isSet: isFound });
            enqueue.emit(write('x', 'forced'));
          }
          const isRefused = type === 'GET' && !context.isSet;
          if (from) enqueue.emit(send(from, { type: isRefused ? 'REFUSED' : 'OK', count }));
        }),
      },
    },
  });

describe.each<[string, NonNullable<Cluster['operations']>]>([
  ['one role', () => [{ type: 'PUT' }, { type: 'GET', key: 1 }]],
  ['the read first', () => [{ type: 'GET', key: 1 }, { type: 'PUT' }]],
  ['two roles', (client) => [client % 2 === 0 ? { type: 'PUT' } : { type: 'GET', key: 1 }]],
])('with %s', (_, operations) => {
  /** A write goes round all servers until one responds. */
  const survivedWith = (options: Cluster, readAt: NonNullable<Cluster['route']>) =>
    survivedOf({
      ...options,
      operations,
      clients: 2,
      retryMs: 100,
      route: (request) => (request.key ? readAt(request) : request.retries % 3),
    });

  test('a read that needs a write counts', () => {
    expect(survivedWith({ server: register(true) }, () => 0)).toEqual(exactly(0));
  });

  test('a read that always fails is named, and lowers no count', () => {
    expect(survivedWith({ server: register(false) }, () => 0)).toEqual(
      exactly(2, 'not tried with GET'),
    );
  });

  deep.test('a reader that knows one server is lost with it', () => {
    expect(survivedWith({}, ({ client }) => client % 3)).toEqual(
      exactly(2, 'except for the clients of a crashed server'),
    );
  });
});

test('a system wins no outage if a crash may stop a read that was not tried', () => {
  const rowWith = (name: string, retryMs: number, isFound: boolean) =>
    rowOf(
      name,
      cluster({
        server: register(isFound),
        operations: () => [{ type: 'PUT' }, { type: 'GET', key: 1 }],
        retryMs,
        route: ({ retries }) => retries % 3,
      }),
    );
  expect(said('Outage', rowWith('a', 100, false), rowWith('b', 900, true))).toMatch(
    /not ranked.* some operations of a were not tried/,
  );
});

test('a read counts beside the distinct writes of benchmark.operation', () => {
  const server = createMachine({
    types: {} as { context: { keys: number[] }; events: AnyEventObject },
    context: { keys: [] },
    on: {
      GET: { actions: emit(({ event: { from, count } }) => send(from, { type: 'OK', count })) },
      ASK: {
        actions: enqueueActions(({ context: { keys }, event: { from, count, key }, enqueue }) => {
          enqueue.assign({ keys: [key, ...keys.slice(0, 9)] });
          enqueue.emit(send(from, { type: keys.includes(key) ? 'REFUSED' : 'OK', count }));
        }),
      },
    },
  });
  const options: Cluster = {
    server,
    operations: () => [{ type: 'PUT' }, { type: 'GET', key: -1 }],
    retryMs: 100,
    route: ({ key, retries }) => (key === -1 ? 0 : retries % 3),
  };
  const operation = (key: number) => ({ type: 'PUT', key });
  expect(survivedOf(options, 3, {}, { operation })).toEqual(exactly(0));
});

/** A store whose RELEASE deletes a key, and whose read of a missing key fails. */
const deleting = createMachine({
  types: {} as { context: { keys: number[] }; events: AnyEventObject },
  context: { keys: [] },
  on: {
    '*': {
      actions: enqueueActions(
        ({ context: { keys }, event: { type, from, count, key }, enqueue }) => {
          const rest = keys.filter((one) => one !== key);
          if (type === 'ASK') enqueue.emit(write('x', 'forced'));
          if (type !== 'GET') enqueue.assign({ keys: type === 'ASK' ? [...rest, key] : rest });
          const isRefused = type === 'GET' && !keys.includes(key);
          if (from) enqueue.emit(send(from, { type: isRefused ? 'REFUSED' : 'OK', count }));
        },
      ),
    },
  },
});

test.each<[string, object]>([
  ['PUT GET RELEASE', {}],
  ['GET PUT RELEASE', {}],
  ['PUT RELEASE GET', {}],
  ['PUT GET', { operation: (nth: number) => ({ type: 'PUT', key: 1 + (nth % 50) }) }],
])('a read of one server counts among %s, with %j', (types, benchmark) => {
  const options: Cluster = {
    server: deleting,
    operations: () => types.split(' ').map((type) => ({ type, key: type === 'GET' ? -1 : 0 })),
    keyOf: (_count, _client, key) => Math.max(0, key),
    retryMs: 100,
    route: ({ key, retries }) => (key === -1 ? 0 : retries % 3),
  };
  expect(survivedOf(options, 3, {}, benchmark)).toEqual(exactly(0));
});

test('a read counts even if it can ask any server right after a write', () => {
  const options: Cluster = {
    operations: () => [{ type: 'PUT' }, { type: 'GET', key: 1 }],
    retryMs: 100,
    route: ({ key, retries, previous }) => (key && previous !== 'PUT' ? 0 : retries % 3),
  };
  expect(survivedOf(options)).toEqual(exactly(0));
});

test('with one request per run, three copies survive what the larger quorum can spare', () => {
  const rows = [1, 2, 3].map((GET) => {
    const system = quorums({ GET, PUT: 4 - GET, clients: [['PUT'], ['GET']], hasSettled: true });
    return rowOf(`r${GET}`, { ...system, benchmark: { once: true } });
  });
  expect(rows.map(({ figures }) => numberOf(figures.survivedCrashes))).toEqual([0, 1, 0]);
  expect(said('Outage', ...rows.slice(1))).toMatch(/not ranked.* some requests of r3\./);
});

test.each([100, 500, 1000, 100_000])('an opening balance of %d changes no count', (balance) => {
  const server = createMachine({
    types: {} as { context: { balance: number }; events: AnyEventObject },
    context: { balance },
    on: {
      '*': {
        actions: enqueueActions(({ context, event: { type, from, count }, enqueue }) => {
          const next = context.balance + (type === 'ASK' ? 1 : -1);
          if (type === 'ASK') enqueue.emit(write('x', 'forced'));
          if (next >= 0) enqueue.assign({ balance: next });
          if (from) enqueue.emit(send(from, { type: next < 0 ? 'REFUSED' : 'OK', count }));
        }),
      },
    },
  });
  const options: Cluster = {
    server,
    operations: () => [{ type: 'PUT' }, { type: 'GET', key: 1 }],
    retryMs: 100,
    route: ({ key, retries }) => (key ? 0 : retries % 3),
  };
  expect(survivedOf(options)).toEqual(exactly(0));
});

describe('with one request per run', () => {
  const survivedWith = (options: Cluster) => {
    const system: AnySystem = {
      ...cluster({ operations: () => [{ type: 'PUT' }, { type: 'GET', key: 1 }], ...options }),
      settled: ({ all }) => all.every((one) => !one.in('waiting')),
      benchmark: { once: true },
    };
    return rowOf('a', system).figures.survivedCrashes;
  };

  test.each([0, 1, 2])('a read of server %d survives no crash', (server) => {
    const route: Cluster['route'] = ({ key, retries }) => (key ? server : retries % 3);
    expect(survivedWith({ route, retryMs: 100 })).toEqual(exactly(0));
  });
});

test.each([100, 500, 100_000])('a read counts beside a write that %d seats limit', (seats) => {
  const server = createMachine({
    types: {} as { context: { seats: number }; events: AnyEventObject },
    context: { seats },
    on: {
      GET: { actions: emit(({ event: { from, count } }) => send(from, { type: 'OK', count })) },
      ASK: {
        actions: enqueueActions(({ context, event: { from, count }, enqueue }) => {
          enqueue.assign({ seats: context.seats - 1 });
          enqueue.emit(write('x', 'forced'));
          enqueue.emit(send(from, { type: context.seats > 0 ? 'OK' : 'REFUSED', count }));
        }),
      },
    },
  });
  const options: Cluster = {
    server,
    operations: () => [{ type: 'PUT' }, { type: 'GET', key: 1 }],
    retryMs: 100,
    route: ({ key, retries }) => (key ? 0 : retries % 3),
  };
  expect(survivedOf(options)).toEqual(exactly(0));
});

test.each([1, 2, 3])('three copies survive up to two of %d declared fault domains', (length) => {
  const faultDomains = () => [['s1'], ['s2'], ['s3']].slice(0, length);
  expect(survivedOf(store(fresh, 3, [0, 1, 2]), 3, {}, { faultDomains })).toEqual(
    exactly(Math.min(2, length)),
  );
});
