/** The capacity for a mix is that of its bottleneck, by the utilisation law, however few of the requests reach it. */

import seedrandom from 'seedrandom';
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit, enqueueActions } from 'xstate';
import {
  defineProcess,
  defineSystem,
  integer,
  mark,
  type Process,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { type Figure, hasValue } from '../../src/studies/benchmark/figure.ts';
import { hasGrowingBacklog } from '../../src/studies/benchmark/queueing.ts';
import type { TimedRequest } from '../../src/studies/benchmark/time-requests.ts';
import { deep, deepSampled } from '../sizes.ts';
import { numberOf, reading, rowOf, west } from './comparisons.ts';

const types = {} as { context: { count: number }; events: AnyEventObject };
const acknowledge = ({ event }: { event: AnyEventObject }) =>
  send(event.from, { type: 'ACK', id: event.id ?? null });
const server = createMachine({
  types,
  context: { count: 0 },
  on: {
    STORE: { actions: [emit(write('x', 'forced')), emit(acknowledge)] },
    READ: { actions: emit(acknowledge) },
  },
});
/** A server that takes 10 ms for all that wait at the start, or for one of them. It has a disk only if it batches. */
const worker = (batches: boolean) =>
  createMachine({
    types: {} as { context: { waiting: AnyEventObject[]; taken: number }; events: AnyEventObject },
    context: { waiting: [], taken: 0 },
    initial: 'idle',
    on: {
      STORE: {
        actions: assign(({ context, event }) => ({ waiting: [...context.waiting, event] })),
      },
    },
    states: {
      idle: { always: { guard: ({ context }) => context.waiting.length > 0, target: 'busy' } },
      busy: {
        entry: enqueueActions(({ context, enqueue }) => {
          enqueue.assign({ taken: batches ? context.waiting.length : 1 });
          if (batches) enqueue.emit(write('x', 'forced', 'SYNCED'));
        }),
        exit: enqueueActions(({ context: { waiting, taken }, enqueue }) => {
          for (const event of waiting.slice(0, taken)) enqueue.emit(acknowledge({ event }));
          enqueue.assign({ waiting: waiting.slice(taken) });
        }),
        after: batches ? {} : { 10: 'idle' },
        on: { SYNCED: 'idle' },
      },
    },
  });
const servers = replicate('s', 3, () => defineProcess({ machine: server }));

const disk: Process = defineProcess({ machine: server });

const store = (
  { context: { count }, event }: { context: { count: number }; event: AnyEventObject },
  shards: readonly string[],
) => {
  const shard = shards[count % shards.length] ?? '';
  return send(shard === 'memory' ? 's2' : shard, {
    type: shard === 'memory' ? 'READ' : 'STORE',
    id: event.call ?? null,
  });
};

/** One caller with concurrent requests. It answers the reads itself, and sends the writes to these shards in turn. */
function gateway(shards: readonly string[], s1 = disk) {
  const machine = createMachine({
    types,
    context: { count: 0 },
    on: {
      GET: { actions: emit(({ event: { call } }) => mark('returned', { call })) },
      PUT: {
        actions: [
          assign(({ context }) => ({ count: context.count + 1 })),
          emit((step) => store(step, shards)),
        ],
      },
      ACK: { actions: emit(({ event }) => mark('returned', { call: event.id })) },
    },
  });
  const operations = ['PUT', 'GET'].map((type) => ({ type, call: type }));
  return defineSystem({
    name: 'gateway',
    nodes: () => ({ ...servers, s1, c: defineProcess({ machine, operations }) }),
  });
}

/** The same with clients that wait for each response, and read at a server. */
function clients(shards: readonly string[], s1 = disk, isPinned = false) {
  const clientFrom = (count: number) =>
    createMachine({
      types,
      context: { count },
      initial: 'idle',
      states: {
        idle: {
          on: {
            PUT: {
              target: 'waiting',
              actions: [
                assign(({ context }) => ({ count: context.count + Number(!isPinned) })),
                emit((step) => store(step, shards)),
              ],
            },
            GET: { target: 'waiting', actions: emit(send('s2', { type: 'READ' })) },
          },
        },
        waiting: { on: { ACK: { target: 'idle', actions: emit(mark('returned')) } } },
      },
    });
  const operations = [{ type: 'PUT' }, { type: 'GET' }];
  return defineSystem({
    name: 'clients',
    parameters: { clients: integer(1, { min: 1, max: 100 }) },
    nodes: ({ clients }) => ({
      ...servers,
      s1,
      ...Object.fromEntries(
        Array.from({ length: clients }, (_, at) => [
          `c${at}`,
          defineProcess({ machine: clientFrom(7 * at), operations }),
        ]),
      ),
    }),
  });
}

const systems = { gateway, clients };
const fields = { call: { kind: 'serial' } as const };

function measured(name: keyof typeof systems, reads: number, utilisation: number) {
  const capacity = 10_000 / (100 - reads);
  const mix = { ...reading(reads), ...(name === 'gateway' && { fields }) };
  const set = { perSecond: utilisation * capacity, fsyncMs: 10 };
  return { capacity, ...rowOf('a', systems[name](['s1']), set, { mix }) };
}

/** Expects an overload whose rate, or range of rates, is within 7 % of the capacity. */
function expectCapacity(figure: Figure, capacity: number): void {
  const [, rates = ''] =
    /overloaded: serves (.*)/.exec(hasValue(figure) ? '' : figure.reason) ?? [];
  const numbers = (rates.replaceAll(',', '').match(/\d+/g) ?? []).map(Number);
  expect(numbers[0]).toBeLessThan(1.07 * capacity);
  expect(numbers[0]).toBeGreaterThan(0.6 * capacity);
  expect(numbers.at(-1)).toBeGreaterThan(0.93 * capacity);
}

const cases = (['gateway', 'clients'] as const).flatMap((name) =>
  [50, 95, 99].map((reads) => [name, reads] as const),
);

test.each(deepSampled(cases, 4))(
  'with %s and %d percent of reads, 1.5 times the capacity is too much',
  (name, reads) => {
    const { figures, load, capacity, isOverloaded } = measured(name, reads, 1.5);
    expect(figures.p50Ms).toMatchObject({ reason: expect.stringContaining('overloaded') });
    for (const { perSecond, p50Ms } of load)
      if (perSecond > 1.25 * capacity) expect(hasValue(p50Ms)).toBe(false);
    const served = load.find(({ servedPerSecond }) => servedPerSecond)?.servedPerSecond;
    if (isOverloaded) expect((served ?? 0) / capacity).toBeCloseTo(1, 0.5);
    else expect(name).toBe('clients');
  },
);

test.each(deepSampled(cases, 4))(
  'with %s and %d percent of reads, half of the capacity gives figures',
  (name, reads) => {
    const { figures, load, capacity } = measured(name, reads, 0.5);
    expect(numberOf(figures.p50Ms)).toBeLessThan(20);
    for (const { perSecond, p50Ms } of load)
      if (perSecond > 1.25 * capacity) expect(hasValue(p50Ms)).toBe(false);
  },
);

test('a hot shard limits the rate that is served, although the others keep up', () => {
  const { load } = rowOf('a', gateway(['s1', 's1', 's1', 's2', 's3']), { perSecond: 1600 });
  expect((load.at(-1)?.servedPerSecond ?? 0) / (500 / 0.6)).toBeCloseTo(1, 1);
});

deep.test.each(
  (['gateway', 'clients'] as const).flatMap((name) =>
    [10, 50].map((every) => [name, every] as const),
  ),
)(
  'with %s, the capacity is the same if one in %d requests of one name is durable',
  (name, every) => {
    const shards = Array.from({ length: every }, (_, at) => (at === 0 ? 's1' : 'memory'));
    const system = { ...systems[name](shards), benchmark: { once: false } };
    const { figures } = rowOf('a', system, { perSecond: 130 * every, fsyncMs: 10 });
    expectCapacity(figures.p50Ms, 100 * every);
  },
);

deep.test('a backup that nobody waits for limits no rate', () => {
  const primary = createMachine({
    types,
    context: { count: 0 },
    on: {
      STORE: {
        actions: [
          emit(send('s2', { type: 'COPY' })),
          emit(write('x', 'forced')),
          emit(acknowledge),
        ],
      },
    },
  });
  const backup = createMachine({
    on: { COPY: { actions: [emit(write('x', 'forced')), emit(write('y', 'forced'))] } },
  });
  const base = gateway(['s1']);
  const nodes = () => ({
    ...base.nodes({}),
    s1: defineProcess({ machine: primary }),
    s2: defineProcess({ machine: backup }),
  });
  const set = { perSecond: 7500, fsyncMs: 0.2, p50Ms: 50, p99Ms: 50 };
  expect(rowOf('a', defineSystem({ name: 'backup', nodes }), set).figures.p50Ms).toEqual({
    reason: 'overloaded: serves about 5,000/s',
  });
});

deep.test.each(['gateway', 'clients'] as const)(
  'with %s, a queue without a disk has its capacity too',
  (name) => {
    const shards = ['s1', ...Array.from({ length: 9 }, () => 'memory')];
    const system = {
      ...systems[name](shards, defineProcess({ machine: worker(false) })),
      benchmark: { once: false },
    };
    expectCapacity(rowOf('a', system, { perSecond: 1500 }).figures.p50Ms, 1000);
  },
);

deep.test('group commit with large batches takes one and a half fsyncs', () => {
  const system = gateway(['s1'], defineProcess({ machine: worker(true) }));
  const { p50Ms } = rowOf('a', system, {
    perSecond: 25_000,
    fsyncMs: 10,
    p50Ms: 0.1,
    p99Ms: 0.1,
  }).figures;
  expect(numberOf(p50Ms) / 15.2).toBeCloseTo(1, 1);
});

test.each([1000, 2000, 3000])(
  'at %d a second, clients that lose 2 % of their requests for a second are not overloaded',
  (perSecond) => {
    const machine = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { PUT: 'waiting' } },
        waiting: {
          entry: emit(send('s2', { type: 'READ' })),
          after: { 1000: { target: 'waiting', reenter: true } },
          on: { ACK: { target: 'idle', actions: emit(mark('returned')) } },
        },
      },
    });
    const system = defineSystem({
      name: 'retrying',
      parameters: { clients: integer(1, { min: 1, max: 100 }) },
      nodes: ({ clients }) => ({
        ...servers,
        ...replicate('c', clients, () => defineProcess({ machine, operations: [{ type: 'PUT' }] })),
      }),
    });
    // A hundred clients serve 100 / 0.0215 s.
    const { figures, load } = rowOf('a', system, { perSecond, lossPercent: 1 });
    expect(JSON.stringify([figures, load.filter((one) => one.perSecond < 3500)])).not.toContain(
      'serves',
    );
  },
);

test('independent retries are no backlog', () => {
  const random = seedrandom('retries');
  const latencyMs = (): number => (random() < 0.02 ? 1000 + latencyMs() : 1 + random());
  const sample = () =>
    Array.from({ length: 5 }, () =>
      Array.from({ length: 2000 }, () => ({ ms: latencyMs(), type: 'GET' }) as TimedRequest),
    );
  expect(Array.from({ length: 200 }, () => hasGrowingBacklog(sample(), 3000))).not.toContain(true);
});

deep.test.each([1, 2, 3, 4])(
  'with the seed %d, two of six clients overload a slow shard',
  (seed) => {
    const system = clients(['s1', 's2', 's3'], disk, true);
    const faults = [{ fault: 'slow-disk', node: 's2', factor: 10 }] as const;
    const { figures } = rowOf(
      'a',
      system,
      { perSecond: 300 },
      { seed, faults, parameters: { clients: 6 } },
    );
    expectCapacity(figures.p50Ms, 150);
  },
);

test('of two overloaded queues, the longer one gives the capacity', () => {
  const system = gateway(['s1', 's1', 's1', 's2', 's2']);
  expectCapacity(rowOf('a', system, { perSecond: 6000 }).figures.p50Ms, 500 / 0.6);
});

test('the way to a distant shard is no time of its disk', () => {
  const set = { perSecond: 5000, fsyncMs: 0.5, regions: west };
  const { figures } = rowOf('a', gateway(['s3', 's3', 's3', 's1', 's2']), set);
  expectCapacity(figures.p50Ms, 2000 / 0.6);
});

test('a round robin over near and far shards has a steady state', () => {
  const { figures } = rowOf('a', gateway(['s1', 's2', 's3']), { perSecond: 500, regions: west });
  expect(numberOf(figures.p50Ms)).toBeGreaterThan(59);
});
