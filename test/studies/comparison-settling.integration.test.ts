/** The time to settle does not depend on when the only request gets its response. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';
import { numberOf, rowOf, said } from './comparisons.ts';

const ids = ['p1', 'p2'];
const responses = ['accepted', 'decided', 'logged'] as const;

/** Two-phase commit. A prepared participant gives up after `timeoutMs`, and cleans up for `lazyMs` after the commit. */
function commit(response: (typeof responses)[number], timeoutMs = Infinity, lazyMs = 0) {
  const respondIf = (when: typeof response) => (when === response ? [emit(mark('returned'))] : []);
  const toAll = (type: string) => emit(send(ids, { type }));
  const log = emit(write('x', 'forced'));
  const types = {} as { events: AnyEventObject };
  const coordinator = createMachine({
    types,
    initial: 'idle',
    states: {
      idle: { on: { TXN: 'voting' } },
      voting: { entry: [log, ...respondIf('accepted'), toAll('PREPARE')], on: { YES: 'oneVote' } },
      oneVote: { on: { YES: 'decided' } },
      decided: { entry: [log, toAll('COMMIT'), ...respondIf('decided')], on: { ACK: 'logged' } },
      logged: { entry: [log, log, log, log, ...respondIf('logged')] },
    },
  } as object);
  const participant = createMachine({
    types,
    initial: 'idle',
    states: {
      idle: { on: { PREPARE: 'prepared' } },
      prepared: {
        entry: [log, emit(send('co', { type: 'YES' }))],
        on: { COMMIT: { target: 'lazy', actions: [log, emit(send('co', { type: 'ACK' }))] } },
        ...(timeoutMs < Infinity && { after: { [timeoutMs]: 'done' } }),
      },
      lazy: lazyMs > 0 ? { after: { [lazyMs]: 'done' } } : { always: 'done' },
      done: {},
    },
  } as object);
  return defineSystem({
    name: 'commit',
    nodes: () => ({
      co: defineProcess({ machine: coordinator, operations: [{ type: 'TXN' }] }),
      ...Object.fromEntries(ids.map((id) => [id, defineProcess({ machine: participant })])),
    }),
    settled: ({ all }) => all.every((one) => !one.up || !(one.in('prepared') || one.in('lazy'))),
    benchmark: { once: true, timeoutMs: 1000, sites: () => [['co'], ['p1'], ['p2']] },
  });
}

test.each(responses)(
  'two-phase commit blocks if it responds when the request is %s',
  (response) => {
    const { figures } = rowOf('a', commit(response));
    const blocks = { reason: expect.stringMatching(/^blocks/) };
    expect(figures).toMatchObject({ crashSettledMs: blocks, partitionSettledMs: blocks });
    expect(numberOf(figures.survivedCrashes)).toBe(0);
  },
);

test.each(responses)('a participant that gives up takes its timeout (%s)', (response) => {
  const { crashSettledMs } = rowOf('a', commit(response, 1000)).figures;
  expect(numberOf(crashSettledMs) / 1000).toBeCloseTo(1, 1);
});

test.each([100, 1000])('a clean-up of %d ms lowers the median, but wins nothing', (lazyMs) => {
  const prompt = rowOf('prompt', commit('decided', 1000));
  const lazy = rowOf('lazy', commit('decided', 1000, lazyMs));
  expect(numberOf(lazy.figures.crashSettledMs)).toBeLessThan(800);
  expect(said('Outage', prompt, lazy)).toMatch(/not ranked, because lazy takes up to/);
});

test('a shorter timeout wins', () => {
  const rows = [300, 1000].map((ms) => rowOf(`t${ms}`, commit('decided', ms)));
  expect(said('Outage', ...rows)).toMatch(/^Lowest.*t300/);
});

test('a timer that is not scaled and outlasts the runs loses no rank', () => {
  const scaled = commit('decided', 1000);
  const { timeoutMs: _, ...benchmark } = scaled.benchmark ?? {};
  const slow = rowOf('slow', { ...commit('decided', 30_000), benchmark });
  expect(slow.figures.survivedCrashes.note).toMatch(/30,000\sms timer/);
  expect(said('Outage', rowOf('scaled', scaled), slow)).toMatch(/not ranked.*timer of slow/);
});

test('no fault is blamed if the system does not settle without one', () => {
  const { crashSettledMs, survivedCrashes } = rowOf('a', commit('decided', 1000, 30_000)).figures;
  for (const figure of [crashSettledMs, survivedCrashes])
    expect(figure).toEqual({ reason: expect.stringContaining('without a fault') });
});

test.each([5, 50, 2000])('a message that waits %d ms for its batch can still block', (batchMs) => {
  const head = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { PUT: { target: 'batching', actions: emit(mark('returned')) } } },
      batching: { after: { [batchMs]: 'waiting' } as object },
      waiting: { entry: emit(send('tail', { type: 'COPY' })), on: { ACK: 'done' } },
      done: {},
    },
  } as object);
  const tail = createMachine({ on: { COPY: { actions: emit(send('head', { type: 'ACK' })) } } });
  const system = defineSystem({
    name: 'batching',
    nodes: () => ({
      head: defineProcess({ machine: head, operations: [{ type: 'PUT' }] }),
      tail: defineProcess({ machine: tail }),
    }),
    settled: ({ all }) => all.every((one) => !one.up || !one.in('waiting')),
    benchmark: { once: true, timeoutMs: 1000, sites: () => [['head'], ['tail']] },
  });
  expect(rowOf('a', system).figures).toMatchObject({
    crashSettledMs: { reason: expect.stringMatching(/^blocks/) },
    survivedCrashes: { value: 0 },
  });
});

test.each([
  ['p1', 0, 0],
  ['p3', 0, 0],
  ['p3', 0, 1000],
  ['p3', 200, 0],
])(
  'a coordinator with the backup %s, %d ms of work and a clean-up of %d ms survives one crash',
  (backup, workMs, lazyMs) => {
    const participants = ['p1', 'p2', 'p3'];
    const toAll = (type: string) => emit(send(participants, { type }));
    const coordinator = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { TXN: 'working' } },
        working: {
          after: {
            [workMs]: { target: 'voting', actions: [emit(write('x', 'forced')), toAll('PREPARE')] },
          },
        },
        voting: {
          after: { 10: { target: 'lazy', actions: [toAll('END'), emit(mark('returned'))] } },
        },
        lazy: { after: { [lazyMs]: 'done' } },
        done: {},
      },
    } as object);
    const participantOf = (id: string) =>
      createMachine({
        initial: 'idle',
        on: {
          END: '.done',
          ...(id === backup && { ASK: { target: '.done', actions: toAll('END') } }),
        },
        states: {
          idle: { on: { PREPARE: 'prepared' } },
          prepared: {
            after: {
              1000: id === backup ? 'done' : { actions: emit(send(backup, { type: 'ASK' })) },
            },
          },
          done: {},
        },
      } as object);
    const system = defineSystem({
      name: 'backup',
      nodes: () => ({
        co: defineProcess({ machine: coordinator, operations: [{ type: 'TXN' }] }),
        ...Object.fromEntries(
          participants.map((id) => [id, defineProcess({ machine: participantOf(id) })]),
        ),
      }),
      settled: ({ all }) => all.every((one) => !one.up || !(one.in('prepared') || one.in('lazy'))),
      benchmark: {
        once: true,
        timeoutMs: 1000,
        sites: () => [['co'], ...participants.map((id) => [id])],
      },
    });
    expect(numberOf(rowOf('a', system, { nodes: 4 }).figures.survivedCrashes)).toBe(1);
  },
);

test.each([0, 200, 500])(
  'copies that are sent in turn after %d ms can disagree for good',
  (batchMs) => {
    const copyTo = (id: string) => emit(send(id, { type: 'COPY' }));
    const primary = createMachine({
      initial: 'idle',
      states: {
        idle: { on: { PUT: { target: 'batching', actions: emit(mark('returned')) } } },
        batching: { after: { [batchMs]: 'first' } },
        first: { entry: copyTo('p1'), on: { ACK: 'done' }, after: { 100: 'done' } },
        done: { entry: copyTo('p2') },
      },
    } as object);
    const backup = createMachine({
      initial: 'empty',
      states: {
        empty: {
          on: { COPY: 'full' },
          after: {
            900: { target: 'empty', reenter: true, actions: emit(send('co', { type: 'HELLO' })) },
          },
        },
        full: { entry: emit(send('co', { type: 'ACK' })) },
      },
    });
    const system = defineSystem({
      name: 'shipping',
      nodes: () => ({
        co: defineProcess({ machine: primary, operations: [{ type: 'PUT' }] }),
        ...Object.fromEntries(ids.map((id) => [id, defineProcess({ machine: backup })])),
      }),
      settled: ({ all }) =>
        new Set(all.filter(({ up }) => up).map((one) => one.in('idle') || one.in('empty'))).size <
        2,
      benchmark: { once: true, timeoutMs: 1000, sites: () => [['co'], ['p1'], ['p2']] },
    });
    expect(rowOf('a', system).figures).toMatchObject({
      partitionSettledMs: { reason: expect.stringMatching(/^blocks/) },
      crashSettledMs: { reason: expect.stringMatching(/^blocks/) },
      survivedCrashes: { value: 0 },
    });
  },
);
