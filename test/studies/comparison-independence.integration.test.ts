/** The clients of a comparison behave like independent ones, whatever periods the system has. */
import { expect, test } from 'vitest';
import {
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  createMachine,
  emit,
  enqueueActions,
} from 'xstate';
import {
  defineProcess,
  defineSystem,
  integer,
  mark,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { callerPeriodOf } from '../../src/studies/benchmark/caller-period.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { numberOf, reading, rowOf, said, west } from './comparisons.ts';
import { roundTripMs } from './quorums.ts';

const types = {} as { events: AnyEventObject };

const disk = createMachine({
  types,
  on: {
    ASK: {
      actions: [emit(write('x', 'forced')), emit(({ event }) => send(event.from, { type: 'OK' }))],
    },
  },
});

interface Cluster {
  readonly server?: AnyStateMachine;
  readonly operations?: (client: number) => AnyEventObject[];
  /** The number of the server for a client's request. */
  readonly route?: (request: { key: number; count: number; client: number }) => number;
  readonly retryMs?: number;
  /** The key in the message for a client's nth request. Default: that of the operation. */
  readonly keyOf?: (count: number) => number;
}

function cluster(options: Cluster) {
  const { server = disk, operations = () => [{ type: 'PUT' }], route = () => 0, retryMs } = options;
  const start = {
    target: 'waiting',
    actions: assign(({ context, event }) => ({ count: context.count + 1, request: event })),
  };
  const machine = createMachine({
    types: {} as {
      context: { client: number; count: number; request: AnyEventObject };
      input: { client: number };
      events: AnyEventObject;
    },
    context: ({ input }) => ({ ...input, count: 0, request: { type: '' } }),
    initial: 'idle',
    states: {
      idle: { on: { PUT: start, ACQUIRE: start, RELEASE: start } as object },
      waiting: {
        entry: emit(({ context: { client, count, request } }) =>
          send(`s${1 + route({ key: request.key, count, client })}`, {
            type: request.type === 'PUT' ? 'ASK' : request.type,
            count,
            key: options.keyOf?.(count) ?? request.key ?? 0,
          }),
        ),
        after: retryMs ? { [retryMs]: { target: 'waiting', reenter: true } } : {},
        on: {
          OK: {
            guard: ({ context, event }) => (event.count ?? context.count) === context.count,
            target: 'idle',
            actions: emit(mark('returned')),
          },
        },
      },
    },
  });
  return defineSystem({
    name: 'cluster',
    parameters: { servers: 3, clients: integer(1, { min: 1, max: 100 }) },
    nodes: ({ servers, clients }) => ({
      ...replicate('s', servers, (self) => defineProcess({ machine: server, input: { self } })),
      ...Object.fromEntries(
        Array.from({ length: clients }, (_, client) => [
          `c${client}`,
          defineProcess({ machine, input: { client }, operations: operations(client) }),
        ]),
      ),
    }),
  });
}

const withKeys = (...keys: number[]) => keys.map((key) => ({ type: 'PUT', key }));
const byKey: Cluster['route'] = ({ key }) => key;
const shardLoad = { perSecond: 900, p50Ms: 0.01, p99Ms: 0.01 };

/** Three M/D/1 queues at 60 % with 2 ms each have a median of 2.75 ms (Erlang's formula). Turns spread a little more evenly. */
const expectThreeQueues = (ms: number) => expect(Math.abs(ms - 2.6)).toBeLessThan(0.4);

test.each<[string, Cluster]>([
  ['a list of keys', { operations: () => withKeys(0, 1, 2), route: byKey }],
  ['a round robin', { route: ({ count }) => count % 3 }],
])('clients with %s spread over the shards', (_, options) => {
  for (const clients of [20, 100]) {
    const row = rowOf('a', cluster(options), shardLoad, { parameters: { clients } });
    expectThreeQueues(numberOf(row.figures.p50Ms));
  }
});

test('in a mix too, clients with a round robin spread over the shards', () => {
  const mix = { mix: [{ operation: { type: 'PUT' } }] };
  const row = rowOf('a', cluster({ route: ({ count }) => count % 3 }), shardLoad, { mix });
  expectThreeQueues(numberOf(row.figures.p50Ms));
});

test('a workload without a mix leaves each client its own key', () => {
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

test.each([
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

const lock = createMachine({
  types: {} as { context: { queue: string[] }; events: AnyEventObject },
  context: { queue: [] },
  on: {
    ACQUIRE: {
      actions: enqueueActions(({ context: { queue }, event: { from }, enqueue }) => {
        enqueue.assign({ queue: [...queue, from] });
        enqueue.emit(write('x', 'forced'));
        if (queue.length === 0) enqueue.emit(send(from, { type: 'OK' }));
      }),
    },
    RELEASE: {
      actions: enqueueActions(({ context: { queue }, event: { from }, enqueue }) => {
        enqueue.assign({ queue: queue.slice(1) });
        enqueue.emit(write('x', 'forced'));
        enqueue.emit(send([from, ...queue.slice(1, 2)], { type: 'OK' }));
      }),
    },
  },
});

const inTurn = () => [{ type: 'ACQUIRE' }, { type: 'RELEASE' }];

test.each([2, 20])('under a light load, a lock with %d clients takes one fsync', (clients) => {
  const system = cluster({ server: lock, operations: inTurn });
  const row = rowOf('a', system, { perSecond: 10 }, { parameters: { clients }, requests: 151 });
  expect([row.operation, said('Ranking', row)]).toEqual(['ACQUIRE, RELEASE in turn', '']);
  expect(numberOf(row.figures.p99Ms)).toBeLessThan(5);
});

test('a retry storm ends with its name in place of a figure', () => {
  const server = createMachine({
    types,
    on: {
      ASK: {
        actions: [
          emit(write('x', 'forced')),
          emit(({ event: { from, count } }) => send(from, { type: 'OK', count })),
        ],
      },
    },
  });
  const { load } = rowOf('a', cluster({ server, retryMs: 20 }));
  expect(load.at(-1)?.p50Ms).toEqual({ reason: expect.stringMatching(/^retry storm/) });
  expect(numberOf(load[0]?.p50Ms)).toBe(2);
});

test('clients with a home shard have the same latency however they are numbered', () => {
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
  expect(callerPeriodOf(testbed)).toBe(10);
});

test('a workload with only keys leaves a lock in turn', () => {
  const mix = { fields: { key: { kind: 'uniform', keys: 5 } as const } };
  const system = cluster({ server: lock, operations: inTurn });
  const row = rowOf('a', system, { perSecond: 10 }, { mix });
  expect([row.unanswered, numberOf(row.figures.p50Ms)]).toEqual([0, 2]);
});

test.each(['s1', 's2', 's3'])('if %s leads, each client stays beside its home', (leader) => {
  const system = { ...cluster({ route: ({ client }) => client % 3 }), primaries: () => [leader] };
  const { byRegion } = rowOf('a', system, { regions: west });
  expect(byRegion.map(({ p50Ms }) => numberOf(p50Ms))).toEqual([2, 2, 2]);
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

test('a retry storm that only the long run reaches costs the rank', () => {
  // The 400th write stalls the disk for two seconds, and the retries of 20 clients then exceed its capacity.
  const server = createMachine({
    types: {} as { context: { writes: number }; events: AnyEventObject },
    context: { writes: 0 },
    on: {
      ASK: {
        actions: enqueueActions(({ context: { writes }, event: { from, count }, enqueue }) => {
          for (let at = 0; at < (writes === 400 ? 300 : 1); at++)
            enqueue.emit(write('x', 'forced'));
          enqueue.emit(send(from, { type: 'OK', count }));
          enqueue.assign({ writes: writes + 1 });
        }),
      },
    },
  });
  const row = rowOf('a', cluster({ server, retryMs: 25 }), { perSecond: 15, fsyncMs: 6 });
  expect(said('Ranking', row)).toMatch(/not ranked.*retry storm/);
});
