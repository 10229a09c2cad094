/** The only request of a run has the same figures, whether the system declares `once` or a trial run finds that out. */
import { expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import {
  type AnySystem,
  defineProcess,
  defineSystem,
  mark,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { inequalitiesOf } from '../../src/studies/benchmark/conditions.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { deep, deepSampled } from '../sizes.ts';
import { numberOf, rowOf, said, west } from './comparisons.ts';
import { type Options, store } from './key-store.ts';

const declared = (system: AnySystem): AnySystem => ({
  ...system,
  benchmark: { ...system.benchmark, once: true },
});
const inserting = (options: Partial<Options>, timeoutMs?: number): AnySystem => ({
  ...store(['INSERT'], { quorum: 2, ...options }),
  settled: ({ all }) => all.every((one) => one.node !== 'c0' || !one.in('waiting')),
  ...(timeoutMs && { benchmark: { timeoutMs } }),
});

deep.test.each<[Partial<Options>, object, number?]>([
  [{ tickMs: 50 }, {}],
  [{ tickMs: 70, givesUp: true }, { perSecond: 200 }],
  [{ tickMs: 30 }, { regions: west }],
  [{ tickMs: 10, ticks: 50 }, {}],
  [{ disks: 3, checkpointMs: 20 }, { fsyncMs: 15 }],
  [{ tickMs: 70, sessionMs: 3500 }, {}, 1000],
  [{ tickMs: 70, sessionMs: 30_000 }, {}, 1000],
  [{ tickMs: 70, sessionMs: 500 }, {}, 1000],
  [{ disks: 3 }, {}],
])('%j in %j has the same figures with and without once', (options, set, timeoutMs = 0) => {
  const system = inserting(options, timeoutMs);
  const [found, told] = [rowOf('found', system, set), rowOf('told', declared(system), set)];
  expect(found.isOnce).toBe(true);
  for (const name of ['p50Ms', 'messages', 'fsyncs', 'abortRate', 'crashSettledMs'] as const)
    expect(numberOf(told.figures[name]), name).toBeCloseTo(numberOf(found.figures[name]), 2);
  expect(said('Latency', found, told)).not.toMatch(/^Lowest/);
});

test.each(
  deepSampled(
    [
      [50, 1],
      [10, 20],
      [10, 50],
      [7, 100],
    ],
    4,
  ),
)('a flush on a tick of %d ms, every %d ticks, adds half of its period', (tickMs, ticks) => {
  const { figures } = rowOf('a', declared(inserting({ tickMs, ticks })), {}, { quick: false });
  expect(Math.abs((numberOf(figures.p50Ms) - 3) / (tickMs * ticks) - 0.5)).toBeLessThan(0.07);
});

deep.test.each([true, false])('the shorter period wins, with once declared: %s', (once) => {
  // Three timeouts of the client end 40 ms before a flush of the longer period, and 50 ms before one of the shorter.
  const rows = [50, 140].map((tickMs) => {
    const system = inserting({ tickMs, givesUp: true });
    return rowOf(`tick${tickMs}`, once ? declared(system) : system, {}, { quick: false });
  });
  expect(said('Latency', ...rows)).toMatch(/^Lowest.*: tick50,/);
  const [short = 0, long = 0] = rows.map(({ figures }) => numberOf(figures.crashSettledMs));
  expect(long / short).toBeGreaterThan(1.5);
});

test('a system that refuses a late request is marked as measured at one phase, and has no rank', () => {
  const rows = [50, 140].map((tickMs) =>
    rowOf(`tick${tickMs}`, declared(inserting({ tickMs, sessionMs: 500 }, 1000))),
  );
  const data = { deployment: deploymentFrom({}), faults: null, rows: rows.slice(0, 1) };
  expect(inequalitiesOf(data, true).join()).toMatch(/its latency depends on that time/);
  expect(said('Latency', ...rows)).toMatch(/not ranked.*one phase/);
  expect(said('Outage', ...rows)).toMatch(/not ranked.*one phase/);
});

test('a checkpoint that a request at the start never meets costs the rank', () => {
  const rows = [10_000, 0].map((sessionMs) =>
    rowOf(`session${sessionMs}`, inserting({ disks: 3, checkpointMs: 100, sessionMs }, 1000), {
      fsyncMs: 10,
    }),
  );
  expect(said('Latency', ...rows)).toMatch(/not ranked.*session10000.*one phase/);
});

test('a request at the start keeps its wait for the start-up, and is not ranked against a later one', () => {
  const system = inserting({ disks: 3, formats: true });
  const [found, told] = [rowOf('found', system), rowOf('told', declared(system))];
  const slow = rowOf('slow', declared(inserting({ disks: 3, formats: true, quorum: 3 })));
  expect(numberOf(told.figures.p50Ms)).toBeGreaterThan(1.2 * numberOf(found.figures.p50Ms));
  expect(said('Latency', found, told)).toMatch(/not ranked.*told.*start/);
  expect(said('Latency', told, slow)).toMatch(/^Lowest.*: told,/);
});

const crashAtWrite = (nth: number, forMs = 10) => ({
  faults: [
    {
      fault: 'crash',
      node: 's1',
      point: { moment: 'before', nth, any: 'write' },
      forMs,
    } as const,
  ],
});

test('a checkpoint does not use up the crash point of a single request', () => {
  const system = declared(inserting({ quorum: 3, disks: 3, checkpointMs: 700, givesUp: true }));
  expect(numberOf(rowOf('a', system, {}, crashAtWrite(1)).figures.abortRate)).toBe(1);
});

deep.test.each([
  [1, 10, 0, true],
  [5, 10, 0, false],
  [5, 60_000, 0, false],
  [5, 60_000, 100, true],
])(
  'a crash at write %d for %d ms, at %d a second, comes in the warm-up of a service: %s',
  (nth, forMs, perSecond, isEarly) => {
    const { mismatch } = rowOf(
      'a',
      store(['PUT'], { quorum: 2, disks: 3 }),
      { perSecond },
      crashAtWrite(nth, forMs),
    );
    expect(mismatch?.includes('before the measured requests') ?? false).toBe(isEarly);
  },
);

test.each([0, 2000])(
  'single requests at %d a second have a latency with handlingMs only if none would queue',
  (perSecond) => {
    const faults = [{ fault: 'slow', node: 's1', atMs: 0, handlingMs: 1 } as const];
    const { mismatch } = rowOf('a', declared(inserting({ disks: 3 })), { perSecond }, { faults });
    expect(mismatch?.includes('handlingMs') ?? false).toBe(perSecond > 0);
  },
);

test('a fixed delay has no phase, so a system that declares once keeps its rank', () => {
  const rowWith = (delayMs: number) => {
    const machine = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { PUT: 'working' } },
        working: { after: { [delayMs]: { target: 'idle', actions: emit(mark('returned')) } } },
      },
    });
    const nodes = () =>
      replicate('s', 3, () => defineProcess({ machine, operations: [{ type: 'PUT' }] }));
    return rowOf(`delay${delayMs}`, declared(defineSystem({ name: 'delay', nodes })));
  };
  expect(said('Latency', rowWith(10), rowWith(100))).toMatch(/^Lowest.*: delay10,/);
});

test.each([
  [false, 0, 'nothing'],
  [true, 0, 'nothing'],
  [false, 1, 'nothing'],
  [true, 1, 'nothing'],
  [false, 1, 'heartbeat'],
  [true, 1, 'heartbeat'],
  [false, 0, 'checkpoint'],
  [true, 0, 'checkpoint'],
] as const)(
  'the abort of a transaction that never begins cancels no deferred fsync (once: %s, unrelated fsyncs: %d, periodic: %s)',
  (once, unrelated, periodic) => {
    const save = emit(write('x', 'forced'));
    const actions = { nothing: [], heartbeat: emit(send('c', { type: 'BEAT' })), checkpoint: save }[
      periodic
    ];
    const participant = createMachine({
      type: 'parallel',
      states: {
        clock: {
          initial: 'ticking',
          states: { ticking: { after: { 500: { target: 'ticking', reenter: true, actions } } } },
        },
        cleaning: { after: unrelated ? { 20000: { actions: save } } : {} },
        transaction: {
          initial: 'working',
          states: {
            working: {
              on: { PUT: { target: 'prepared', actions: [save, emit(send('c', { type: 'OK' }))] } },
              after: { 30000: { target: 'ended', actions: save } },
            },
            prepared: { after: { 20: { target: 'ended', actions: save } } },
            ended: {},
          },
        },
      },
    });
    const client = createMachine({
      on: {
        PUT: { actions: emit(send(['s1', 's2', 's3'], { type: 'PUT' })) },
        OK: { actions: emit(mark('returned')) },
      },
    });
    const system = defineSystem({
      name: 'transaction',
      nodes: () => ({
        ...replicate('s', 3, () => defineProcess({ machine: participant })),
        c: defineProcess({ machine: client, operations: [{ type: 'PUT' }] }),
      }),
    });
    expect(numberOf(rowOf('a', once ? declared(system) : system).figures.fsyncs)).toBe(6);
  },
);
