/** A coordinator that takes the request itself can respond or crash, and still leave its participants waiting. */
import { describe, expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit, enqueueActions } from 'xstate';
import {
  type AnySystem,
  alwaysPossible,
  defineProcess,
  defineSystem,
  mark,
  needsAllNodes,
  send,
  type View,
  write,
} from '../../src/index.ts';
import { run } from '../../src/simulator/run.ts';
import { optionsOfRun, seedOf } from '../../src/statistics/slices.ts';
import { adviceOf } from '../../src/studies/benchmark/advice.ts';
import { cellSummary, comparedPresets, measureFaults } from '../../src/studies/own/fault-table.ts';
import { conclude, reportOn } from '../../src/studies/own/user-systems-report.ts';
import { deploymentFrom } from '../../src/studies/protocols/deployment.ts';

const types = {} as { events: AnyEventObject };
const ids = ['p1', 'p2'];
const coordinator = createMachine({
  types,
  initial: 'idle',
  states: {
    idle: { on: { TXN: { target: 'voting', actions: emit(send(ids, { type: 'PREPARE' })) } } },
    voting: { on: { YES: 'oneVote' } },
    oneVote: { on: { YES: 'committed' } },
    committed: {
      entry: [
        emit(write('COMMIT', 'forced')),
        emit(send(ids, { type: 'COMMIT' })),
        emit(mark('returned')),
      ],
    },
  },
} as object);
const participant = createMachine({
  types,
  initial: 'idle',
  states: {
    idle: { on: { PREPARE: 'prepared' } },
    prepared: {
      entry: [emit(write('PREPARED', 'forced')), emit(send('co', { type: 'YES' }))],
      on: { COMMIT: 'committed' },
    },
    committed: {},
  },
} as object);
const bare = defineSystem({
  name: 'commit',
  nodes: () => ({
    co: defineProcess({ machine: coordinator, operations: [{ type: 'TXN' }] }),
    ...Object.fromEntries(ids.map((id) => [id, defineProcess({ machine: participant })])),
  }),
});
const settled: AnySystem = {
  ...bare,
  settled: ({ all }) =>
    all.every((one) => !['voting', 'oneVote', 'prepared'].some((state) => one.in(state))),
};
const mayBlock: AnySystem = { ...settled, blocked: needsAllNodes };
const undeclared = ['loss', 'duplication', 'crash', 'partition'] as const;

const cellOf = (system: AnySystem, preset: string) =>
  measureFaults({ typed: 'a', system }, preset, 20, undeclared);
const runsOf = (system: AnySystem, preset: string) =>
  Array.from({ length: 20 }, (_, at) =>
    run(system, optionsOfRun(system, { seed: 1, runs: 20, preset }, seedOf(1, at + 1))),
  );

describe.each([
  ['settled', settled],
  ['settled and blocked', mayBlock],
])('with %s', (_, system) => {
  test.each(comparedPresets)('the same runs hang under %s as without', (preset) => {
    const { hangs, hangBoundMs } = cellOf(bare, preset);
    const cell = cellOf(system, preset);
    expect([cell.hangs, cell.hangBoundMs, cell.violated]).toEqual([hangs, hangBoundMs, 0]);
  });
});

test('a loss before the decision is a hang, and a later one leaves the system stuck', () => {
  const runs = runsOf(settled, 'loss');
  const undecided = runs.filter(({ end }) => !end.all.some((one) => one.in('committed')));
  const waiting = runs.filter(({ end }) => end.all.some((one) => one.in('prepared')));
  const stuck = waiting.filter((one) => !undecided.includes(one));
  expect(Math.min(undecided.length, stuck.length)).toBeGreaterThan(0);
  expect(cellOf(settled, 'loss')).toMatchObject({ hangs: undecided.length, stuck: stuck.length });
});

test('a cell accounts for every run that does not finish', () => {
  const waiting = runsOf(mayBlock, 'crash-for-ever').filter(({ end }) => !mayBlock.settled?.(end));
  const summary = cellSummary(cellOf(mayBlock, 'crash-for-ever'));
  const [, hangs, others] = /(\d+) of 20 hang.*, (\d+) more/.exec(summary) ?? [];
  expect(Number(hangs) + Number(others)).toBe(waiting.length);
});

test('the terminal says that it counts open requests, and lists stuck runs apart', () => {
  const [without, withSettled] = [bare, settled].map((system) => {
    const request = { typed: 'a', quick: true, hasExplorer: false, checked: {}, undeclared };
    const measurement = { reason: 'not deployed' };
    const report = reportOn(system, { ...request, fuzzed: {} });
    const row = { system: 'a', ...measurement, ...conclude(report, { measurement, runs: {} }) };
    return adviceOf({ deployment: deploymentFrom({}), faults: null, rows: [{ ...row, lacks: [] }] })
      .filter(({ topic }) => topic === 'Hangs')
      .map(({ text }) => text);
  });
  expect(without).toEqual([expect.stringContaining('requests open')]);
  expect(withSettled).toEqual([...(without ?? []), expect.stringContaining('stuck')]);
});

test('a goal is missed in the same runs, even if settled does not ask for it', () => {
  const goal = ({ all }: View) => all.every((one) => !one.in('prepared'));
  const system: AnySystem = { ...bare, properties: [alwaysPossible('all decide', goal)] };
  const lenient: AnySystem = { ...system, settled: () => true };
  const { hangs, misses } = cellOf(system, 'loss');
  expect(misses).toEqual(['all decide']);
  expect(cellOf(lenient, 'loss')).toMatchObject({ hangs, misses, unfinished: hangs });
});

test('a lock is not stuck because a generated run omits its release', () => {
  const server = createMachine({
    types: {} as { context: { queue: string[] }; events: AnyEventObject },
    context: { queue: [] },
    on: {
      ACQUIRE: {
        actions: enqueueActions(({ context: { queue }, event: { from }, enqueue }) => {
          if (queue.includes(from)) return;
          enqueue.assign({ queue: [...queue, from] });
          if (queue.length === 0) enqueue.emit(send(from, { type: 'OK' }));
        }),
      },
      RELEASE: {
        actions: enqueueActions(({ context: { queue }, event: { from }, enqueue }) => {
          if (queue[0] !== from) return;
          enqueue.assign({ queue: queue.slice(1) });
          enqueue.emit(send(queue.slice(1, 2), { type: 'OK' }));
        }),
      },
    },
  });
  const ask = (type: string) => emit(send('s', { type }));
  const machine = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { ACQUIRE: { target: 'waiting', actions: ask('ACQUIRE') } } },
      waiting: { on: { OK: { target: 'held', actions: emit(mark('returned')) } } },
      held: {
        on: { RELEASE: { target: 'idle', actions: [ask('RELEASE'), emit(mark('returned'))] } },
      },
    },
  } as object);
  const client = defineProcess({ machine, operations: [{ type: 'ACQUIRE' }, { type: 'RELEASE' }] });
  const lock = defineSystem({
    name: 'lock',
    nodes: () => ({ s: defineProcess({ machine: server }), c1: client, c2: client }),
    settled: ({ all }) => all.every((one) => !one.in('waiting')),
  });
  const request = { typed: 'a', quick: true, hasExplorer: false, checked: {}, fuzzed: {} };
  const [, fuzzed] = reportOn(lock, { ...request, undeclared }).findings;
  expect(fuzzed).toMatchObject({ verdict: 'holds', text: expect.stringContaining('but hangs') });
});
