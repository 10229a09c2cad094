/** The clients of a comparison behave like independent ones, whatever periods the system has. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit, enqueueActions } from 'xstate';
import { defineProcess, defineSystem, mark, replicate, send, write } from '../../src/index.ts';
import { callerPatternOf } from '../../src/studies/benchmark/caller-period.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { deep } from '../sizes.ts';
import { type Cluster, cluster, hashOf } from './cluster.ts';
import { numberOf, reading, rowOf } from './comparisons.ts';
import { roundTripMs } from './quorums.ts';

const withKeys = (...keys: number[]) => keys.map((key) => ({ type: 'PUT', key }));
const byKey: Cluster['route'] = ({ key }) => key;
const shardLoad = { perSecond: 900, p50Ms: 0.01, p99Ms: 0.01 };

/** Three M/D/1 queues at 60 % with 2 ms each have a median of 2.75 ms (Erlang's formula). Turns spread a little more evenly. */
const expectThreeQueues = (ms: number) => expect(Math.abs(ms - 2.6)).toBeLessThan(0.4);

deep.test.each<[string, Cluster]>([
  ['a list of keys', { operations: () => withKeys(0, 1, 2), route: byKey }],
  ['a round robin', { route: ({ count }) => count % 3 }],
])('clients with %s spread over the shards', (_, options) => {
  for (const clients of [20, 100]) {
    const row = rowOf('a', cluster(options), shardLoad, { parameters: { clients } });
    expectThreeQueues(numberOf(row.figures.p50Ms));
  }
});

deep.test(
  'clients that hash the same counter spread over the shards, and the output gives the bound',
  () => {
    const [own, shared] = [1, 0].map((weight) => {
      const route: Cluster['route'] = ({ client, count }) =>
        hashOf(`${weight * client}k${count}`) % 3;
      const { figures, caveats } = rowOf('a', cluster({ route }), shardLoad);
      return {
        ms: numberOf(figures.p50Ms),
        isNamed: caveats.some(({ kind }) => kind === 'inStep'),
      };
    });
    expect([own?.isNamed, shared?.isNamed]).toEqual([false, true]);
    expectThreeQueues(Number(own?.ms));
    expect(Number(shared?.ms) / Number(own?.ms)).toBeLessThan(1.5);
  },
);

test('whatever the hashed keys of its requests, a store of two shards is a service that keeps its order', () => {
  const settings = { deployment: deploymentFrom({}), seeds: [1], clientMs: 0, given: {} };
  for (let prefix = 0; prefix < 60; prefix++) {
    const system = cluster({ route: ({ count }) => hashOf(`${prefix}-${count}`) % 2 });
    const [{ testbed }] = deploy(system, {}, settings);
    expect([prefix, testbed.isOnce, testbed.sites]).toEqual([
      prefix,
      false,
      [['s1'], ['s2'], ['s3']],
    ]);
  }
});

test('in a mix too, clients with a round robin spread over the shards', () => {
  const mix = { mix: [{ operation: { type: 'PUT' } }] };
  const row = rowOf('a', cluster({ route: ({ count }) => count % 3 }), shardLoad, { mix });
  expectThreeQueues(numberOf(row.figures.p50Ms));
});

deep.test('a workload without a mix leaves each client its own key', () => {
  const system = cluster({ operations: (client) => withKeys(client % 3), route: byKey });
  const mix = { fields: { value: { kind: 'serial' } as const } };
  const [own, plain] = [{ mix }, {}].map(
    (more) => rowOf('a', system, shardLoad, more).figures.p50Ms,
  );
  expect(numberOf(own) / numberOf(plain)).toBeCloseTo(1, 0.7);
});

/** Each request goes to the next of five workers, which needs a second fsync unless it had the client's last request. */
const balancer = createMachine({
  types: {} as { context: { next: number; last: Record<string, number> }; events: AnyEventObject },
  context: { next: 0, last: {} },
  on: {
    ASK: {
      actions: enqueueActions(({ context: { next, last }, event: { from }, enqueue }) => {
        if (last[from] !== next) enqueue.emit(write('session', 'forced'));
        enqueue.emit(write('x', 'forced'));
        enqueue.emit(send(from, { type: 'OK' }));
        enqueue.assign({ next: (next + 1) % 5, last: { ...last, [from]: next } });
      }),
    },
  },
});

test.each([20, 21])(
  'a central round robin moves four in five sessions of %d clients',
  (clients) => {
    const system = cluster({ server: balancer });
    const { underLoad } = rowOf('a', system, { perSecond: 50 }, { parameters: { clients } });
    expect(numberOf(underLoad?.fsyncs)).toBeCloseTo(1.8, 1);
  },
);

/** A server fetches a record from the one that had the last request, and tells the others. */
const migrating = createMachine({
  types: {} as {
    context: { self: string; owner: string };
    input: { self: string };
    events: AnyEventObject;
  },
  context: ({ input }) => ({ ...input, owner: 's1' }),
  on: {
    ASK: {
      actions: emit(({ context, event }) =>
        send(context.owner, { type: 'FETCH', client: event.from }),
      ),
    },
    FETCH: {
      actions: emit(({ event: { from, client } }) =>
        send(['s1', 's2', 's3', 's4', 's5'], { type: 'MOVED', owner: from, client }),
      ),
    },
    MOVED: {
      actions: enqueueActions(({ context, event: { owner, client }, enqueue }) => {
        enqueue.assign({ owner });
        if (owner === context.self) enqueue.emit(send(client, { type: 'OK' }));
      }),
    },
  },
});

deep.test.each([
  ['us-east-1', 'us-west-2', 'eu-west-1', 'us-west-1', 'eu-central-1'],
  ['us-east-1', 'us-west-2', 'us-west-1', 'eu-west-1', 'eu-central-1'],
])('in the order %s, %s, %s, %s, %s, any region can have had the last request', (...regions) => {
  const system = cluster({ server: migrating, route: ({ client }) => client % 5 });
  const { byRegion } = rowOf('a', system, { regions, nodes: 5 }, { quick: false });
  expect(byRegion).toHaveLength(5);
  for (const { region, p50Ms } of byRegion) {
    const tripsMs = regions.map((other) => roundTripMs(region, other)).sort((a, b) => a - b);
    const { low, high } = p50Ms as Record<'low' | 'high', number>;
    expect(low / Number(tripsMs[2])).toBeLessThan(1.02);
    expect(high / Number(tripsMs[2])).toBeGreaterThan(0.98);
  }
});

deep.test('clients with a home shard have the same latency however they are numbered', () => {
  for (const route of [
    (client: number) => client % 3,
    (client: number) => Math.floor(client / 33),
  ]) {
    const system = cluster({ route: ({ client }) => route(client) });
    const row = rowOf('a', system, shardLoad, { parameters: { clients: 99 } });
    expectThreeQueues(numberOf(row.figures.p50Ms));
  }
});

test("a key that follows a client's counter is staggered too", () => {
  const [{ testbed }] = deploy(
    cluster({ keyOf: (count) => count % 10 }),
    {},
    { deployment: deploymentFrom({}), seeds: [1], clientMs: 0, given: {} },
  );
  expect(callerPatternOf(testbed).period).toBe(10);
});

test('with a leader, the replicas that take the reads share them', () => {
  const answer = [emit(write('x', 'forced')), emit(mark('returned'))];
  const machine = createMachine({ on: { PUT: { actions: answer }, GET: { actions: answer } } });
  const system = defineSystem({
    name: 'replicas',
    primaries: () => ['p'],
    nodes: () => ({
      p: defineProcess({ machine, operations: [{ type: 'PUT' }] }),
      ...replicate('r', 2, () => defineProcess({ machine, operations: [{ type: 'GET' }] })),
    }),
  });
  const { underLoad } = rowOf('a', system, { perSecond: 200 }, { mix: reading(90) });
  expect(numberOf(underLoad?.diskUtilisation)).toBeCloseTo((0.9 * 200 * 0.002) / 2, 1);
});

test('fewer clients do not speed up a single queue', () => {
  const load = { perSecond: 400, p50Ms: 0.5, p99Ms: 2 };
  for (const seed of [1, 2, 3])
    expect(rowOf('a', cluster({}), load, { seed }).fewerClientsP50Ms).toBeUndefined();
});
