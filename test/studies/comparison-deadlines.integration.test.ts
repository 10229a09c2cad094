/** A wait after a crash has the whole of a deadline that counts from the start, and half the period of a sweep. */
import { expect, test } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  createMachine,
  emit,
  enqueueActions,
  raise,
  setup,
} from 'xstate';
import { defineProcess, defineSystem, mark, replicate, send, write } from '../../src/index.ts';
import { type Figure, hasValue } from '../../src/studies/benchmark/figure.ts';
import { deep } from '../sizes.ts';
import { numberOf, rowOf, said } from './comparisons.ts';

const every = <TAction>(ms: number | undefined, actions: TAction) => ({
  initial: 'waiting',
  states: { waiting: { after: ms ? { [ms]: { target: 'waiting', reenter: true, actions } } : {} } },
});
const covers = (figure: Figure, ms: number) =>
  hasValue(figure) && figure.low < ms && ms < figure.high;
const failAfter = (ms: number | undefined) => (ms ? { [ms]: '#failed' } : {});
const servers = () =>
  replicate('s', 3, () =>
    defineProcess({
      machine: createMachine({
        on: { DO: { actions: [emit(write('x', 'forced')), emit(send('c', { type: 'DONE' }))] } },
      }),
    }),
  );

/** A stuck step ends at the deadline of the run, at its own timeout, or at the next sweep. */
type Timers = Partial<
  Record<'deadlineMs' | 'stepMs' | 'sweepMs' | 'beatMs' | 'beginMs' | 'logAtMs', number>
>;

function saga(once: boolean, { deadlineMs, stepMs, sweepMs, beatMs, beginMs, logAtMs }: Timers) {
  const machine = createMachine({
    after: logAtMs === undefined ? {} : { [logAtMs]: { actions: emit(write('x', 'forced')) } },
    type: 'parallel',
    states: {
      heartbeat: every(beatMs, emit(send('s2', { type: 'BEAT' }))),
      sweeper: every(sweepMs, raise({ type: 'SWEEP' })),
      saga: {
        initial: 'open',
        states: {
          open: {
            after: failAfter(deadlineMs),
            initial: 'idle',
            states: {
              idle: { after: failAfter(beginMs), on: { BEGIN: 'step' } },
              step: {
                entry: emit(send('s2', { type: 'DO' })),
                after: failAfter(stepMs),
                on: { SWEEP: '#failed', DONE: '#done' },
              },
            },
          },
          done: { id: 'done', entry: emit(mark('returned')) },
          failed: { id: 'failed', entry: emit(mark('failed')) },
        },
      },
    },
  });
  return defineSystem({
    name: 'saga',
    nodes: () => ({ ...servers(), c: defineProcess({ machine, operations: [{ type: 'BEGIN' }] }) }),
    settled: ({ all }) => all.every((one) => one.node !== 'c' || !one.in('saga.open')),
    benchmark: { ...(once && { once }), timeoutMs: 1000, faultDomains: () => [['s2']] },
  });
}

deep.test.each<[Timers, number]>([
  [{ deadlineMs: 10_000 }, 10_000],
  [{ deadlineMs: 10_000, beatMs: 200 }, 10_000],
  [{ deadlineMs: 5000, beatMs: 200 }, 5000],
  [{ deadlineMs: 5000, beatMs: 500 }, 5000],
  [{ deadlineMs: 10_000, logAtMs: 0 }, 10_000],
  [{ stepMs: 700, beatMs: 200, beginMs: 4000 }, 700],
  [{ sweepMs: 1000 }, 500],
  [{ sweepMs: 500, beatMs: 6000 }, 250],
  [{ sweepMs: 3100 }, 1550],
  [{ sweepMs: 7000, beatMs: 200 }, 3500],
  [{ sweepMs: 1000, deadlineMs: 60_000 }, 500],
])('a saga with %j settles in %d ms, with and without once', (timers, ms) => {
  // With a slow disk, hardly any crash comes after the server's response.
  const rowWith = (once: boolean) => rowOf(`once ${once}`, saga(once, timers), { fsyncMs: 20 });
  const [told, found] = [rowWith(true), rowWith(false)];
  expect(numberOf(told.figures.crashSettledMs)).toBeCloseTo(
    numberOf(found.figures.crashSettledMs),
    2,
  );
  if (timers.sweepMs) expect(covers(told.figures.crashSettledMs, ms)).toBe(true);
  else expect(Math.abs(numberOf(told.figures.crashSettledMs) / ms - 1)).toBeLessThan(0.02);
  expect(said('Outage', told, found)).toMatch(/^No clear difference/);
});

test('a timeout that caps the wait for a slow sweep hides no phase', () => {
  const system = saga(false, { stepMs: 3000, sweepMs: 8000 });
  const figures = Array.from(
    { length: 20 },
    (_, seed) => rowOf('a', system, { fsyncMs: 20 }, { seed }).figures.crashSettledMs,
  );
  // The sweep comes first in three of eight phases, so the median is the timeout, less a part of the step.
  const misses = figures.filter((figure) => !hasValue(figure) || figure.high < 2975);
  expect(misses).toEqual([]);
});

test('a sweep has no rank if its saga must begin at the start', () => {
  const sweeping = rowOf('sweeping', saga(true, { sweepMs: 1000, beginMs: 2000 }));
  const other = rowOf('other', saga(true, { stepMs: 700 }));
  expect(said('Outage', sweeping, other)).toMatch(/not ranked.*sweeping.*one phase/);
});

/** A client that asks the next server if a sweep finds it waiting. */
const request = {
  initial: 'idle',
  states: {
    idle: { on: { PUT: 'waiting' } },
    waiting: {
      entry: 'ask',
      on: {
        DONE: { target: 'idle', actions: 'respond' },
        SWEEP: { target: 'waiting', reenter: true, actions: 'moveOn' },
      },
    },
  },
} as const;

const clientSetup = (ticks = 1) =>
  setup({
    types: { context: {} as { server: number; tick: number } },
    actions: {
      ask: emit(({ context }) => send(`s${(context.server % 3) + 1}`, { type: 'DO' })),
      respond: emit(mark('returned')),
      moveOn: assign(({ context }) => ({ server: context.server + 1 })),
      sweep: enqueueActions(({ context: { tick }, enqueue }) => {
        enqueue.assign({ tick: tick + 1 });
        if ((tick + 1) % ticks === 0) enqueue.raise({ type: 'SWEEP' });
      }),
    },
  });

function figuresOf(machine: AnyStateMachine) {
  const system = defineSystem({
    name: 'service',
    nodes: () => ({ ...servers(), c: defineProcess({ machine, operations: [{ type: 'PUT' }] }) }),
    benchmark: { timeoutMs: 1000 },
  });
  return rowOf('a', system, {}, { quick: false }).figures;
}

deep.test.each([
  [5000, 1, 0],
  [7000, 1, 0],
  [100, 25, 0],
  [100, 90, 0],
  [100, 1, 7000],
  [1000, 1, 12_000],
])(
  'a service that fails over on a tick of %d ms, every %d ticks, waits half of that (other timer: %d ms)',
  (ms, ticks, otherMs) => {
    const machine = clientSetup(ticks).createMachine({
      type: 'parallel',
      context: { server: 0, tick: 0 },
      states: {
        sweeper: every(ms, 'sweep' as const),
        other: every(otherMs, []),
        request,
      },
    });
    const outage = figuresOf(machine).crashOutageMs;
    expect(covers(outage, (ms * ticks) / 2), JSON.stringify(outage)).toBe(true);
  },
);

test.each([250, 500])('a check that each response restarts after %d ms meets every phase', (ms) => {
  const machine = clientSetup().createMachine({
    type: 'parallel',
    context: { server: 0, tick: 0 },
    states: {
      check: {
        initial: 'waiting',
        states: {
          waiting: {
            after: { [ms]: { target: 'waiting', reenter: true, actions: 'sweep' } },
            on: { DONE: { target: 'waiting', reenter: true } },
          },
        },
      },
      request,
    },
  });
  // A crash after the response shortens the wait by the gap to the next request, so the median is not exactly half.
  expect(Math.abs(numberOf(figuresOf(machine).crashOutageMs) / ms - 0.5)).toBeLessThan(0.25);
});

test.each([4, 5])(
  'a request of %d steps that each try the crashed server first still succeeds',
  (steps) => {
    const machine = clientSetup().createMachine({
      context: { server: 0, tick: 0 },
      initial: 'idle',
      states: {
        idle: { on: { PUT: { target: 'waiting', actions: assign({ server: 0, tick: 1 }) } } },
        waiting: {
          entry: 'ask',
          after: { 1000: { target: 'waiting', reenter: true, actions: 'moveOn' } },
          on: {
            DONE: [
              {
                guard: ({ context }) => context.tick === steps,
                target: 'idle',
                actions: 'respond',
              },
              {
                target: 'waiting',
                reenter: true,
                actions: assign(({ context }) => ({ server: 0, tick: context.tick + 1 })),
              },
            ],
          },
        },
      },
    });
    const { crashOutageMs, survivedCrashes } = figuresOf(machine);
    expect(numberOf(crashOutageMs) / 1000).toBeCloseTo(steps, 1);
    expect(numberOf(survivedCrashes)).toBe(2);
  },
);

test('concurrent requests that wait for one failover are one stall', () => {
  const machine = setup({
    types: { context: {} as { server: number; open: string[] } },
    actions: { ask: emit(({ context }) => send(`s${context.server}`, { type: 'DO' })) },
  }).createMachine({
    context: { server: 1, open: [] },
    initial: 'idle',
    on: {
      PUT: { actions: assign(({ context, event }) => ({ open: [...context.open, event.call] })) },
    },
    states: {
      idle: { always: { guard: ({ context }) => context.open.length > 0, target: 'waiting' } },
      waiting: {
        entry: 'ask',
        after: { 1000: { target: 'waiting', reenter: true, actions: assign({ server: 2 }) } },
        on: {
          DONE: {
            target: 'idle',
            actions: enqueueActions(({ context, enqueue }) => {
              for (const call of context.open) enqueue.emit(mark('returned', { call }));
              enqueue.assign({ open: [] });
            }),
          },
        },
      },
    },
  });
  const operations = [{ type: 'PUT', call: 'a' }];
  const nodes = () => ({ ...servers(), c: defineProcess({ machine, operations }) });
  const system = defineSystem({ name: 'batches', nodes, benchmark: { timeoutMs: 1000 } });
  expect(rowOf('a', system).waits.crash.map((stalls) => stalls.length)).toEqual([1, 1, 1, 1, 1, 1]);
});
