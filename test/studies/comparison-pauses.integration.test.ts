/** A server that pauses delays its share of the requests, or the figure says that it may miss the pause. */
import { expect, test } from 'vitest';
import { assign, createMachine, emit, enqueueActions, setup } from 'xstate';
import {
  constant,
  defineProcess,
  defineSystem,
  integer,
  mark,
  type Received,
  replicate,
  send,
  write,
} from '../../src/index.ts';
import { deploy } from '../../src/studies/benchmark/deploy.ts';
import { type Figure, hasValue } from '../../src/studies/benchmark/figure.ts';
import { momentsOf } from '../../src/studies/benchmark/worst-faults.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';
import { seedsOf } from '../../src/studies/run-until.ts';
import { deep, deepSampled } from '../sizes.ts';
import { numberOf, rowOf, said } from './comparisons.ts';
import { type Options, store } from './key-store.ts';

/** A `dirty` server skips the pause unless it has had a request, and the timer of a `lazy` one starts with a request. That of a `started` one starts with the first. */
type Kind = 'always' | 'dirty' | 'lazy' | 'started' | 'refusing';

/** It answers at once, except in the last `pauseMs` of each period. */
function pausing(periodMs: number, pauseMs: number, benchmark: object, kind: Kind = 'always') {
  const server = setup({
    types: {} as {
      context: { held: string[]; isDirty: boolean };
      events: Received<{ type: 'DO' }>;
    },
    actions: {
      answer: emit(({ event }) => send(event.from, { type: 'DONE' })),
      refuse: emit(({ event }) => send(event.from, { type: 'BUSY' })),
      hold: assign(({ context, event }) => ({ held: [...context.held, event.from] })),
      soil: assign({ isDirty: true }),
    },
  }).createMachine({
    context: { held: [], isDirty: false },
    initial: kind === 'lazy' || kind === 'started' ? 'clean' : 'up',
    states: {
      clean: { on: { DO: { target: 'up', actions: 'answer' } } },
      up: {
        after: {
          [periodMs - pauseMs]: [
            { guard: ({ context }) => kind !== 'dirty' || context.isDirty, target: 'paused' },
            { target: 'up', reenter: true },
          ],
        },
        on: { DO: { actions: ['answer', 'soil'] } },
      },
      paused: {
        after: { [pauseMs]: kind === 'lazy' ? 'clean' : 'up' },
        on: { DO: { actions: kind === 'refusing' ? 'refuse' : 'hold' } },
        exit: enqueueActions(({ context, enqueue }) => {
          for (const client of context.held) enqueue.emit(send(client, { type: 'DONE' }));
          enqueue.assign({ held: [], isDirty: false });
        }),
      },
    },
  });
  const client = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { PUT: 'waiting' } },
      waiting: {
        entry: emit(send('s1', { type: 'DO' })),
        on: {
          DONE: { target: 'idle', actions: emit(mark('returned')) },
          BUSY: { target: 'idle', actions: emit(mark('failed')) },
        },
      },
    },
  });
  return defineSystem({
    name: 'pausing',
    parameters: { clients: integer(1, { min: 1, max: 100 }) },
    nodes: ({ clients }) => ({
      ...replicate('s', 3, () => defineProcess({ machine: server })),
      ...replicate('c', clients, () =>
        defineProcess({ machine: client, operations: [{ type: 'PUT' }] }),
      ),
    }),
    benchmark,
  });
}

const covers = (figure: Figure, expected: number) =>
  hasValue(figure) && figure.low < expected && expected < figure.high;

deep.test.each([
  [1000, 100, {}, 0],
  [1000, 100, { timeoutMs: 1000 }, 0],
  [1000, 40, { timeoutMs: 1000 }, 0],
  [1000, 100, { timeoutMs: 1000 }, 200],
  [10_000, 500, { timeoutMs: 1000, once: true }, 0],
])(
  'every %d ms a pause of %d ms, with %j at %d a second, has the p99 of the formula',
  (periodMs, pauseMs, benchmark, perSecond) => {
    const { p99Ms } = rowOf(
      'a',
      pausing(periodMs, pauseMs, benchmark),
      { perSecond },
      { quick: false },
    ).figures;
    expect(covers(p99Ms, pauseMs - 0.01 * periodMs), JSON.stringify(p99Ms)).toBe(true);
    expect(p99Ms.note ?? '').not.toMatch(/timer/);
  },
);

test.each(
  deepSampled(
    (['always', 'dirty', 'lazy', 'refusing'] as const).flatMap((kind) =>
      [0, 1000].map((perSecond) => [kind, perSecond] as const),
    ),
    5,
  ),
)(
  'the tail and the aborts name the slow timer of a %s server at %d a second',
  (kind, perSecond) => {
    const system = pausing(3500, 40, { timeoutMs: 1000 }, kind);
    const { figures, latencyRuns } = rowOf('a', system, { perSecond }, { quick: false });
    const { p50Ms, p99Ms, abortRate } = figures;
    expect(numberOf(p50Ms)).toBe(0);
    expect(p50Ms.note).not.toMatch(/timer/);
    // A long run that meets the pause lengthens the others.
    if (latencyRuns.ms > 3500 && perSecond > 0) expect(covers(p99Ms, 40 - 35)).toBe(true);
    else
      for (const figure of [abortRate, ...[p99Ms].filter(hasValue)])
        expect(figure.note).toMatch(/3,[45]\d\d.ms timer/);
  },
);

test('runs under load are lengthened to span a timer, if the long budget allows it', () => {
  const { latencyRuns, figures } = rowOf('a', pausing(500, 1, { timeoutMs: 1000 }), {
    perSecond: 400,
  });
  expect(latencyRuns.count * latencyRuns.requests).toBe(10 * 0.5 * 400);
  expect(figures.abortRate.note).toBeUndefined();
});

test('faults strike on both sides of a timer that fires once, such as a term of office', () => {
  const machine = createMachine({
    initial: 'first',
    on: { PUT: { actions: emit(mark('returned')) } },
    states: { first: { after: { 11000: 'second' } }, second: {} },
  });
  const nodes = () =>
    replicate('s', 3, () => defineProcess({ machine, operations: [{ type: 'PUT' }] }));
  const system = defineSystem({ name: 'term', nodes, benchmark: { timeoutMs: 1000 } });
  const [{ testbed }] = deploy(
    system,
    {},
    { deployment: deploymentFrom({}), seeds: seedsOf(1, 20), clientMs: 0, given: {} },
  );
  const late = momentsOf(testbed).filter(({ faultMs }) => faultMs > 11_000);
  expect(late.length).toBeGreaterThan(5);
  expect(late.length).toBeLessThan(20);
});

test('a loop that the first request starts is named, although the runs together span many periods', () => {
  const p99With = (pauseMs: number) =>
    rowOf('a', pausing(1000, pauseMs, { timeoutMs: 1000 }, 'started'), {}, { quick: false }).figures
      .p99Ms;
  expect(p99With(2).note).toMatch(/1,000.ms timer/);
  // The long run meets a longer pause, which lengthens the others.
  expect(Math.abs(numberOf(p99With(50)) - 40)).toBeLessThan(5);
});

test('single requests name a period that outlasts the wait for a response', () => {
  const system = pausing(15_000, 1000, { timeoutMs: 1000, once: true });
  expect(rowOf('a', system, {}, { quick: false }).figures.p99Ms.note).toMatch(/15,000.ms timer/);
});

test('a fault that outlasts the runs is not timed, whatever their phase', () => {
  const faults = [{ fault: 'delay', by: constant(5), atMs: 0, forMs: 5000 } as const];
  const { hasTimedFault } = rowOf('a', pausing(10_000, 1, { timeoutMs: 1000 }), {}, { faults });
  expect(hasTimedFault).toBeUndefined();
});

deep.test('a queue whose runs end before its pause cannot win', () => {
  const rowWith = (name: string, options: Partial<Options>) =>
    rowOf(
      name,
      { ...store(['PUT'], { quorum: 1, disks: 3, ...options }), benchmark: { timeoutMs: 1000 } },
      { perSecond: 350 },
    );
  const [checkpointing, plain, slow] = [
    rowWith('checkpointing', { checkpointMs: 15_000 }),
    rowWith('plain', {}),
    rowWith('slow', { tickMs: 40 }),
  ];
  expect(checkpointing.figures.p50Ms.note).toMatch(/15,00\d.ms timer/);
  expect(said('Latency', checkpointing, slow)).toMatch(/not ranked.*checkpointing.*slow timer/);
  expect(checkpointing.latencyRuns.ms).toBeLessThan(15_000);
  expect(said('Latency', plain, slow)).toMatch(/^Lowest.*: plain,/);
});

test('a queue names a timer below the timeout, if its runs are shorter still', () => {
  const system = {
    ...store(['PUT'], { quorum: 1, disks: 3, checkpointMs: 900 }),
    benchmark: { timeoutMs: 1000 },
  };
  const set = { perSecond: 3500, fsyncMs: 0.2, p50Ms: 0.1, p99Ms: 0.2 };
  expect(rowOf('a', system, set).missedTimerMs).toBeCloseTo(900, -1);
});

test('a timer that a secondary operation of the mix starts is named', () => {
  const machine = createMachine({
    initial: 'clean',
    on: { PUT: { actions: [emit(write('x', 'forced')), emit(mark('returned'))] } },
    states: {
      clean: { on: { DELETE: { target: 'dirty', actions: emit(mark('returned')) } } },
      dirty: { after: { 4800: 'clean' }, on: { DELETE: { actions: emit(mark('returned')) } } },
    },
  });
  const operations = [{ type: 'PUT' }, { type: 'DELETE' }];
  const nodes = () => replicate('s', 3, () => defineProcess({ machine, operations }));
  const system = defineSystem({ name: 'compacting', nodes, benchmark: { timeoutMs: 1000 } });
  const mix = { mix: operations.map((operation) => ({ operation })) };
  expect(rowOf('a', system, {}, { mix }).figures.abortRate.note).toMatch(/4,800.ms timer/);
});

test('requests of several timeouts build no backlog before a fault', () => {
  const machine = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { PUT: 'working' } },
      working: { after: { 3000: { target: 'idle', actions: emit(mark('returned')) } } },
    },
  });
  const nodes = () => ({
    ...replicate('s', 3, () => defineProcess({ machine: createMachine({}) })),
    c: defineProcess({ machine, operations: [{ type: 'PUT' }] }),
  });
  const system = defineSystem({ name: 'slow', nodes, benchmark: { timeoutMs: 1000 } });
  const { crashOutageMs } = rowOf('a', system).figures;
  expect(numberOf(crashOutageMs)).toBeCloseTo(3000, -2);
  expect(crashOutageMs.note).toMatch(/no stall/);
});

test('a lease that lapses after three idle timeouts adds nothing to the outage', () => {
  const outageWith = (leaseMs: number) => {
    const machine = createMachine({
      initial: 'fresh',
      states: {
        fresh: { on: { PUT: 'writing' } },
        writing: {
          entry: emit(send(['s1', 's2', 's3'], { type: 'DO' })),
          on: { DONE: { target: 'leased', actions: emit(mark('returned')) } },
        },
        leased: { after: { [leaseMs]: 'lapsed' }, on: { PUT: 'writing' } },
        lapsed: { on: { PUT: { target: 'fresh', actions: emit(mark('failed')) } } },
      },
    });
    const server = createMachine({
      on: { DO: { actions: [emit(write('x', 'forced')), emit(send('c', { type: 'DONE' }))] } },
    });
    const nodes = () => ({
      ...replicate('s', 3, () => defineProcess({ machine: server })),
      c: defineProcess({ machine, operations: [{ type: 'PUT' }] }),
    });
    const system = defineSystem({ name: 'lease', nodes, benchmark: { timeoutMs: 1000 } });
    return numberOf(rowOf('a', system, {}, { quick: false }).figures.crashOutageMs);
  };
  expect(outageWith(2500)).toBeCloseTo(outageWith(1e7), 2);
});
