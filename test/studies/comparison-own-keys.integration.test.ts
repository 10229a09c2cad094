/** If each client has a few keys of its own, no figure is that of the keys which the first clients happen to have. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit, enqueueActions } from 'xstate';
import {
  defineProcess,
  defineSystem,
  integer,
  mark,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import type { MeasuredRow } from '../../src/studies/benchmark/columns.ts';
import { has } from '../../src/studies/benchmark/comparability.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { type Figure, hasValue } from '../../src/studies/benchmark/figure.ts';
import { withClientPerSite } from '../../src/studies/benchmark/homed-clients.ts';
import { ownKeysOf } from '../../src/studies/benchmark/own-keys.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { deep } from '../sizes.ts';
import { type Cluster, cluster, hashOf } from './cluster.ts';
import { numberOf, rowOf, said, west } from './comparisons.ts';

const prefixes = ['user', 'cart', 'order', 'item'];
const settings = { deployment: deploymentFrom({}), seeds: [1, 2], clientMs: 0, given: {} };
const testbedOf = (options: Cluster) => deploy(cluster(options), {}, settings)[0].testbed;

const keyed =
  (prefix: string, keys: number, shards = 3): NonNullable<Cluster['route']> =>
  ({ client, count }) =>
    hashOf(`${prefix}${client}:${count % keys}`) % shards;

const covers = (figure: Figure, value: number): boolean =>
  hasValue(figure) && figure.low <= value && value <= figure.high;

/** Forwards a request to the owner of its key, which answers the client. */
const gateway = (prefix: string) =>
  createMachine({
    types: {} as { context: { self: string }; input: { self: string }; events: AnyEventObject },
    context: ({ input }) => input,
    on: {
      ASK: {
        actions: enqueueActions(({ context, event, enqueue }) => {
          const owner = `s${1 + (hashOf(`${prefix}${event.key}`) % 3)}`;
          const request = { client: event.client ?? event.from, key: event.key };
          if (owner !== context.self) return enqueue.emit(send(owner, { type: 'ASK', ...request }));
          enqueue.emit(write('x', 'forced'));
          enqueue.emit(send(request.client, { type: 'OK' }));
        }),
      },
    },
  });

const stores = {
  'two keys': (prefix: string) => cluster({ route: keyed(prefix, 2), failMs: 500 }),
  'one key behind a gateway': (prefix: string) =>
    cluster({ server: gateway(prefix), operations: (key) => [{ type: 'PUT', key }], failMs: 500 }),
};

deep.describe.each(Object.entries(stores))('with %s', (_, storeOf) => {
  test('the figures are those of the formula, and the ranking is the same for every prefix', () => {
    const near = rowOf('near', cluster({ failMs: 500 }));
    const rows = prefixes.map((prefix) => rowOf('a', storeOf(prefix)));
    for (const row of rows) {
      // Two thirds of the keys are in another site, and cost a message in each direction.
      expect(Math.abs(numberOf(row.figures.messages) - 4 / 3)).toBeLessThan(0.25);
      expect(covers(row.figures.messages, 4 / 3)).toBe(true);
      expect(row.caveats.map(({ kind }) => kind)).not.toContain('layout');
      expect(has(row, 'ownKeys')).toBe(true);
      expect(said('Latency', row, near)).toMatch(/^Lowest median latency: near/);
      expect(said('Latency', row, { ...(rows[0] ?? row), system: 'b' })).toMatch(/^No clear diff/);
      expect(said('Outage', row, near)).not.toMatch(/^Lowest[^:]*: a/);
      expect(row.figures.survivedCrashes).toEqual(rows[0]?.figures.survivedCrashes);
    }
  });

  test.each([{ regions: west }, { perSecond: 600 }])('no prefix beats another in %j', (set) => {
    const rows = prefixes.map((prefix) => rowOf(prefix, storeOf(prefix), set));
    expect(said('Latency', ...rows)).toMatch(/^No clear difference/);
  });
});

deep.test('a median that other keys would move to the other mode has both in its interval', () => {
  for (const prefix of prefixes) {
    const row = rowOf('a', cluster({ route: keyed(prefix, 2, 2) }), { p50Ms: 5, p99Ms: 5 });
    expect(row.figures.p50Ms).toMatchObject({ low: 2, high: 12 });
    expect(row.fewerClientsP50Ms).toBeUndefined();
  }
});

deep.test(
  'the outage is that of the client whose keys are on the shard that is slowest to give up',
  () => {
    const outagesMs = prefixes.map((prefix) => {
      const shardOf = keyed(prefix, 2);
      const system = cluster({
        retryMs: 100,
        // A client tries s3 five times, and any other shard once, before it turns to the next.
        route: (request) => {
          const shard = shardOf(request);
          return (shard + Number(request.retries >= (shard === 2 ? 5 : 1))) % 3;
        },
      });
      return numberOf(rowOf('a', system).figures.crashOutageMs);
    });
    for (const ms of outagesMs) expect(ms / 500).toBeCloseTo(1, 1);
  },
);

deep.test.each([2, 5, 20, 50])(
  '%d keys are found, however many clients the system begins with',
  (keys) => {
    for (const clients of [1, 30])
      for (const prefix of prefixes)
        expect(ownKeysOf(testbedOf({ route: keyed(prefix, keys), clients }))?.rounds).toBe(
          keys - 1,
        );
  },
);

test('clients that go round the servers, or have a home, have no keys of their own', () => {
  for (const period of [1, 2, 3, 5]) {
    const route: Cluster['route'] = ({ client, count }) =>
      period > 1 ? ((client + count) % period) % 3 : client % 3;
    expect(ownKeysOf(testbedOf({ route }))).toBeUndefined();
  }
});

test('two keys that share one of two shards by chance are no home', () => {
  for (const prefix of [...prefixes, 'a', 'b', 'c', 'd'])
    expect(withClientPerSite(testbedOf({ route: keyed(prefix, 2, 2) })).homes).toBeUndefined();
});

deep.test(
  'an outage in which other shards succeed has no winner, unlike one that ends at once',
  () => {
    const [slow, prompt] = [10, 1].map((strikes) =>
      ['order', 'item'].map((prefix) => {
        // After some failures, the client sends all keys to one server, and to the next if that fails too.
        const route: Cluster['route'] = (request) =>
          request.failures < strikes ? keyed(prefix, 20)(request) : request.failures % 3;
        return rowOf(prefix, cluster({ failMs: 100, route }));
      }),
    ) as [MeasuredRow[], MeasuredRow[]];
    expect(said('Outage', ...slow)).toMatch(/not ranked.*lower bound/);
    expect(said('Outage', ...prompt)).toMatch(/^No clear difference/);
  },
);

/** s1 asks s2 about every request, and then the owner of its key. A client that `caches` the owner asks it directly next time. */
function withLookup(prefix: string, keys: number, caches: boolean) {
  const types = {} as { events: AnyEventObject };
  const forward = (type: string, to: (event: AnyEventObject) => string) => ({
    actions: emit(({ event }: { event: AnyEventObject }) =>
      send(to(event), { type, key: event.key, client: event.client }),
    ),
  });
  const server = createMachine({
    types,
    on: {
      ASK: forward('CHECK', () => 's2'),
      CHECK: forward('CHECKED', () => 's1'),
      CHECKED: forward('READ', ({ key }) => `s${1 + (hashOf(key) % 3)}`),
      READ: forward('OK', ({ client }) => client),
    } as object,
  });
  const machine = createMachine({
    types: {} as {
      context: { self: string; owners: Record<string, string> };
      input: { self: string };
      events: AnyEventObject;
    },
    context: ({ input }) => ({ ...input, owners: {} }),
    initial: 'idle',
    states: {
      idle: {
        on: {
          GET: {
            target: 'busy',
            actions: emit(({ context: { self, owners }, event: { key } }) =>
              send(owners[key] ?? 's1', { type: owners[key] ? 'READ' : 'ASK', key, client: self }),
            ),
          },
        },
      },
      busy: {
        on: {
          OK: {
            target: 'idle',
            actions: enqueueActions(({ context, event, enqueue }) => {
              if (caches)
                enqueue.assign({ owners: { ...context.owners, [event.key]: event.from } });
              enqueue.emit(mark('returned'));
            }),
          },
        },
      },
    },
  });
  const operationsOf = (self: string) =>
    Array.from({ length: keys }, (_, at) => ({ type: 'GET', key: `${prefix}${self}:${at}` }));
  return defineSystem({
    name: 'lookup',
    parameters: { clients: integer(1, { min: 1, max: 100 }) },
    nodes: ({ clients }) => ({
      ...replicate('s', 3, () => defineProcess({ machine: server })),
      ...replicate('c', clients, (self) =>
        defineProcess({ machine, input: { self }, operations: operationsOf(self) }),
      ),
    }),
  });
}

deep.test.each([
  { keys: 1, caches: false, messages: 2 + 4 / 3 },
  { keys: 20, caches: true, messages: 4 / 3 },
])('keys behind a lookup have the cost of their formula: %j', ({ keys, caches, messages }) => {
  for (const prefix of ['user', 'cart']) {
    const { figures } = rowOf('a', withLookup(prefix, keys, caches));
    expect(Math.abs(numberOf(figures.messages) - messages)).toBeLessThan(0.25);
  }
});

deep.test('a shard that is down for only three timeouts of its client has a lower bound', () => {
  for (const prefix of prefixes) {
    // The client turns to the next server after its third failure.
    const route: Cluster['route'] = (request) =>
      request.failures < 3 ? hashOf(`${prefix}${request.count}`) % 3 : request.failures % 3;
    const system = { ...cluster({ failMs: 200, route }), benchmark: { timeoutMs: 1000 } };
    const row = rowOf('a', system);
    expect(has(row, 'intermittentCrash') || numberOf(row.figures.crashOutageMs) > 600).toBe(true);
  }
});

test('a lone write shares no batch with those of other clients', () => {
  const server = createMachine({
    types: {} as { context: { batch: string[] }; events: AnyEventObject },
    context: { batch: [] },
    initial: 'empty',
    states: {
      empty: {
        on: { ASK: { target: 'open', actions: assign(({ event }) => ({ batch: [event.from] })) } },
      },
      open: {
        on: {
          ASK: {
            actions: assign(({ context, event }) => ({ batch: [...context.batch, event.from] })),
          },
        },
        after: {
          5: {
            target: 'empty',
            actions: enqueueActions(({ context, enqueue }) => {
              enqueue.emit(write('x', 'forced'));
              for (const client of context.batch) enqueue.emit(send(client, { type: 'OK' }));
            }),
          },
        },
      },
    },
  });
  expect(numberOf(rowOf('a', cluster({ server, route: keyed('user', 2) })).figures.fsyncs)).toBe(1);
});

deep.test('near the capacity, an even split of the keys does not beat an uneven one', () => {
  const [even, uneven] = [3, 2.4].map((shards) => {
    const route: Cluster['route'] = ({ client, count }) =>
      Math.floor((shards * ((37 * (2 * client + (count % 2))) % 200)) / 200);
    return rowOf(`s${10 * shards}`, cluster({ route }), { perSecond: 1100 });
  }) as [MeasuredRow, MeasuredRow];
  expect(said('Latency', even, uneven)).toMatch(/not ranked.*s24 may trail only by a queue/);
});

test.each([40, 50])('the cold misses of a shared cache of %d entries are no own keys', (size) => {
  const cache = createMachine({
    types: {} as { context: { keys: number[] }; events: AnyEventObject },
    context: { keys: [] },
    on: {
      GET: {
        actions: enqueueActions(({ context: { keys }, event: { key, from }, enqueue }) => {
          enqueue.assign({ keys: [key, ...keys.filter((one) => one !== key)].slice(0, size) });
          enqueue.emit(
            keys.includes(key)
              ? send(from, { type: 'OK' })
              : send('s2', { type: 'LOAD', client: from }),
          );
        }),
      },
      LOAD: { actions: emit(({ event }) => send(event.client, { type: 'OK' })) },
    },
  });
  const testbed = testbedOf({
    server: cache,
    operations: () => [{ type: 'GET' }],
    keyOf: (count, client) => hashOf(`${client}/${count}`) % 50,
  });
  for (let seed = 1; seed <= 6; seed++)
    expect(ownKeysOf({ ...testbed, isHashed: true, seeds: [seed, seed + 6] })).toBeUndefined();
});
