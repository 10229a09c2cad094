/** A wait after a crash has the whole of a deadline that counts from the start, and half the period of a sweep. */
import { expect, test } from 'vitest';
import { assign, createMachine, emit, raise, setup } from 'xstate';
import { defineProcess, defineSystem, mark, replicate, send, write } from '../../src/index.ts';
import { hasValue } from '../../src/studies/benchmark/figure.ts';
import { numberOf, rowOf, said } from './comparisons.ts';

const every = <TAction>(ms: number | undefined, actions: TAction) => ({
  initial: 'waiting',
  states: { waiting: { after: ms ? { [ms]: { target: 'waiting', reenter: true, actions } } : {} } },
});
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

test.each<[Timers, number]>([
  [{ deadlineMs: 10_000 }, 10_000],
  [{ deadlineMs: 10_000, beatMs: 200 }, 10_000],
  [{ deadlineMs: 5000, beatMs: 200 }, 5000],
  [{ deadlineMs: 10_000, logAtMs: 0 }, 10_000],
  [{ stepMs: 700, beatMs: 200, beginMs: 4000 }, 700],
  [{ sweepMs: 1000 }, 500],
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
  const error = Math.abs(numberOf(told.figures.crashSettledMs) / ms - 1);
  expect(error).toBeLessThan(timers.sweepMs ? 0.15 : 0.02);
  expect(said('Outage', told, found)).toMatch(/^No clear difference/);
});

test('a sweep has no rank if its saga must begin at the start', () => {
  const sweeping = rowOf('sweeping', saga(true, { sweepMs: 1000, beginMs: 2000 }));
  const other = rowOf('other', saga(true, { stepMs: 700 }));
  expect(said('Outage', sweeping, other)).toMatch(/not ranked.*sweeping.*one phase/);
});

test.each([5000, 7000])('a service that fails over at a sweep every %d ms waits half', (ms) => {
  const machine = setup({
    types: { context: {} as { server: number } },
    actions: { sweep: raise({ type: 'SWEEP' }) },
  }).createMachine({
    type: 'parallel',
    context: { server: 0 },
    states: {
      sweeper: every(ms, 'sweep' as const),
      request: {
        initial: 'idle',
        states: {
          idle: { on: { PUT: 'waiting' } },
          waiting: {
            entry: emit(({ context }) => send(`s${(context.server % 3) + 1}`, { type: 'DO' })),
            on: {
              DONE: { target: 'idle', actions: emit(mark('returned')) },
              SWEEP: {
                target: 'waiting',
                reenter: true,
                actions: assign(({ context }) => ({ server: context.server + 1 })),
              },
            },
          },
        },
      },
    },
  });
  const system = defineSystem({
    name: 'service',
    nodes: () => ({ ...servers(), c: defineProcess({ machine, operations: [{ type: 'PUT' }] }) }),
    benchmark: { timeoutMs: 1000 },
  });
  const outage = rowOf('a', system, {}, { quick: false }).figures.crashOutageMs;
  expect(hasValue(outage) && outage.low < ms / 2 && ms / 2 < outage.high).toBe(true);
});
