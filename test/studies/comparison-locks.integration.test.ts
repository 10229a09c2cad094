/** A lock is acquired and released in turn, whatever the load, the clients and the workload. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit, enqueueActions } from 'xstate';
import { send, write } from '../../src/index.ts';
import { type MeasuredRow, partsOf } from '../../src/studies/benchmark/columns.ts';
import { inequalitiesOf } from '../../src/studies/benchmark/conditions.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { deep } from '../sizes.ts';
import { cluster, hashOf } from './cluster.ts';
import { numberOf, rowOf, said, west } from './comparisons.ts';

/** A FIFO lock, which needs so many fsyncs for an acquire, and one for a release. */
const lockWith = (fsyncs: number) =>
  createMachine({
    types: {} as { context: { queue: string[] }; events: AnyEventObject },
    context: { queue: [] },
    on: {
      ACQUIRE: {
        actions: enqueueActions(({ context: { queue }, event: { from }, enqueue }) => {
          enqueue.assign({ queue: [...queue, from] });
          for (let at = 0; at < fsyncs; at++) enqueue.emit(write('x', 'forced'));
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
  const system = cluster({ server: lockWith(1), operations: inTurn });
  const row = rowOf('a', system, { perSecond: 10 }, { parameters: { clients }, requests: 151 });
  expect([row.operation, said('Ranking', row)]).toEqual(['ACQUIRE, RELEASE in turn', '']);
  expect(numberOf(row.figures.p99Ms)).toBeLessThan(5);
});

test('a workload with only keys leaves a lock in turn', () => {
  const mix = { fields: { key: { kind: 'uniform', keys: 5 } as const } };
  const system = cluster({ server: lockWith(1), operations: inTurn });
  const row = rowOf('a', system, { perSecond: 10 }, { mix });
  expect([row.unanswered, numberOf(row.figures.p50Ms)]).toEqual([0, 2]);
});

test('fast releases hide no slower acquire', () => {
  const [fast, slow] = [2, 5].map((fsyncs) =>
    rowOf(`f${fsyncs}`, cluster({ server: lockWith(fsyncs), operations: inTurn })),
  ) as [MeasuredRow, MeasuredRow];
  expect(slow.inTurn?.map(({ p50Ms }) => numberOf(p50Ms))).toEqual([10, 2]);
  expect(partsOf([slow]).map(({ label }) => label)).toContain('ACQUIRE p99 in turn');
  expect(said('Latency', fast, slow)).toMatch(/f5 is slower than f2 in ACQUIRE/);
});

/** Grants each lock to its holder again, as clients that retry need. */
const reentrant = (isRefusing: boolean) =>
  createMachine({
    types: {} as { context: { holders: Record<number, string> }; events: AnyEventObject },
    context: { holders: {} },
    on: {
      ACQUIRE: {
        actions: enqueueActions(({ context: { holders }, event: { from, key }, enqueue }) => {
          if ((holders[key] ?? from) !== from)
            return isRefusing ? enqueue.emit(send(from, { type: 'REFUSED' })) : undefined;
          enqueue.assign({ holders: { ...holders, [key]: from } });
          enqueue.emit(write('x', 'forced'));
          enqueue.emit(send(from, { type: 'OK' }));
        }),
      },
      RELEASE: {
        actions: enqueueActions(({ context: { holders }, event: { from }, enqueue }) => {
          const kept = Object.entries(holders).filter(([, holder]) => holder !== from);
          enqueue.assign({ holders: Object.fromEntries(kept) });
          enqueue.emit(send(from, { type: 'OK' }));
        }),
      },
    },
  });

deep.test.each([
  { locks: 1, isRefusing: true },
  { locks: 1, isRefusing: false },
  { locks: 300, isRefusing: true },
  { locks: 5000, isRefusing: true },
])('a lock that its holder can acquire again is released: %j', ({ locks, isRefusing }) => {
  const system = cluster({
    server: reentrant(isRefusing),
    operations: inTurn,
    keyOf: (count, client) => hashOf(`${client}/${count}`) % locks,
    clients: 2,
  });
  const { operation, figures } = rowOf('a', system);
  expect([operation, numberOf(figures.abortRate)]).toEqual(['ACQUIRE, RELEASE in turn', 0]);
});

const hundredKeys = { fields: { key: { kind: 'uniform', keys: 100 } as const } };

test('a lock is released if only the keys of a workload meet', () => {
  const system = cluster({
    server: reentrant(true),
    operations: (key) => inTurn().map((operation) => ({ ...operation, key })),
    clients: 2,
  });
  const { operation, figures } = rowOf('a', system, {}, { mix: hundredKeys });
  expect([operation, numberOf(figures.abortRate)]).toEqual(['ACQUIRE, RELEASE in turn', 0]);
});

test('beside a mix, the setup names the operations that are made in turn', () => {
  const rows = [cluster({ server: lockWith(1), operations: inTurn }), cluster({})].map(
    (system, at) => rowOf(`s${at}`, system, {}, { mix: hundredKeys }),
  );
  expect(inequalitiesOf({ deployment: deploymentFrom({}), faults: null, rows })).toContain(
    's0 takes ACQUIRE, RELEASE in turn.',
  );
});

const okTo = ({ event }: { event: AnyEventObject }) => send(event.from, { type: 'OK' });

/** A FIFO lock that its holder loses after `leaseMs`. A grant takes one fsync, and a release none. */
function leased(leaseMs: number, isReentrant: boolean) {
  const next = {
    target: 'next',
    actions: assign({ queue: ({ context }) => context.queue.slice(1) }),
  };
  return createMachine({
    types: {} as { context: { queue: string[] }; events: AnyEventObject },
    context: { queue: [] },
    initial: 'next',
    on: {
      ACQUIRE: {
        actions: assign({ queue: ({ context, event }) => [...context.queue, event.from] }),
      },
      RELEASE: { actions: emit(okTo) },
      ASK: { actions: [emit(write('x', 'forced')), emit(write('y', 'forced')), emit(okTo)] },
    },
    states: {
      next: { always: { guard: ({ context }) => context.queue.length > 0, target: 'held' } },
      held: {
        entry: [
          emit(write('x', 'forced')),
          emit(({ context }) => send(context.queue.slice(0, 1), { type: 'OK' })),
        ],
        after: { [leaseMs]: next } as object,
        on: {
          ACQUIRE: {
            guard: ({ context, event }) => isReentrant && context.queue[0] === event.from,
            target: 'held',
            reenter: true,
          },
          RELEASE: {
            guard: ({ context, event }) => context.queue[0] === event.from,
            target: 'next',
            actions: enqueueActions(({ context, event, enqueue }) => {
              enqueue.assign({ queue: context.queue.slice(1) });
              enqueue.emit(send(event.from, { type: 'OK' }));
            }),
          },
        },
      },
    },
  });
}

deep.test.each(
  [50, 500, 5000, 50_000].flatMap((ms) => [[ms, true] as const, [ms, false] as const]),
)('no acquire waits for a lease of %d ms to end (re-entrant: %s)', (leaseMs, isReentrant) => {
  const system = cluster({ server: leased(leaseMs, isReentrant), operations: inTurn });
  const row = rowOf('a', system, { perSecond: 1 });
  expect(row.inTurn?.map(({ p50Ms }) => numberOf(p50Ms))).toEqual([2, 0]);
  expect(said('Latency', row, { ...row, system: 'b' })).toMatch(/0.00\sms to 2.0\sms/);
});

test('an advisory lock around a costlier write gets no latency of waits for its lease', () => {
  const operations = () => [{ type: 'ACQUIRE' }, { type: 'PUT' }, { type: 'RELEASE' }];
  const row = rowOf('a', cluster({ server: leased(5000, true), operations }), { regions: west });
  expect([row.operation, row.otherOperations[0]]).toMatchObject([
    'PUT',
    {
      operation: 'ACQUIRE',
      p50Ms: { reason: expect.stringMatching(/without the other operations/) },
    },
  ]);
});

test('an operation that fails after the release keeps no lock from being released', () => {
  const { config } = reentrant(true);
  const GET = {
    actions: emit(({ event }) => send((event as AnyEventObject).from, { type: 'REFUSED' })),
  };
  const server = createMachine({ ...config, on: { ...config.on, GET } } as object);
  const operations = () => [...inTurn(), { type: 'GET' }];
  const row = rowOf('a', cluster({ server, operations, clients: 2 }), { perSecond: 1 });
  expect([row.operation, numberOf(row.figures.abortRate), row.otherOperations]).toMatchObject([
    'ACQUIRE, RELEASE in turn',
    expect.closeTo(0, 1),
    [{ operation: 'GET' }],
  ]);
});
