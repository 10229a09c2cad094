/** The time to settle does not depend on when the only request gets its response. */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { defineProcess, defineSystem, mark, send, write } from '../../src/index.ts';
import { numberOf, rowOf } from './comparisons.ts';

const ids = ['p1', 'p2'];
const responses = ['accepted', 'decided', 'logged'] as const;

/** Two-phase commit. A prepared participant either blocks, or gives up after a timeout. */
function commit(response: (typeof responses)[number], isBlocking: boolean) {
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
        on: { COMMIT: { target: 'done', actions: [log, emit(send('co', { type: 'ACK' }))] } },
        ...(!isBlocking && { after: { 1000: 'done' } }),
      },
      done: {},
    },
  } as object);
  return defineSystem({
    name: 'commit',
    nodes: () => ({
      co: defineProcess({ machine: coordinator, operations: [{ type: 'TXN' }] }),
      ...Object.fromEntries(ids.map((id) => [id, defineProcess({ machine: participant })])),
    }),
    settled: ({ all }) => all.every((one) => !one.up || !one.in('prepared')),
    benchmark: { once: true, timeoutMs: 1000, sites: () => [['co'], ['p1'], ['p2']] },
  });
}

test.each(responses)(
  'two-phase commit blocks if it responds when the request is %s',
  (response) => {
    const { figures } = rowOf('a', commit(response, true));
    const blocks = { reason: expect.stringMatching(/^blocks/) };
    expect(figures).toMatchObject({ crashSettledMs: blocks, partitionSettledMs: blocks });
    expect(numberOf(figures.survivedCrashes)).toBe(0);
  },
);

test.each(responses)('a participant that gives up takes its timeout (%s)', (response) => {
  const { crashSettledMs } = rowOf('a', commit(response, false)).figures;
  expect(numberOf(crashSettledMs) / 1000).toBeCloseTo(1, 1);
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

test.each(['p1', 'p3'])('a coordinator with the backup %s survives one crash', (backup) => {
  const participants = ['p1', 'p2', 'p3'];
  const toAll = (type: string) => emit(send(participants, { type }));
  const coordinator = createMachine({
    initial: 'idle',
    states: {
      idle: {
        on: { TXN: { target: 'voting', actions: [emit(write('x', 'forced')), toAll('PREPARE')] } },
      },
      voting: {
        after: { 10: { target: 'done', actions: [toAll('END'), emit(mark('returned'))] } },
      },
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
    settled: ({ all }) => all.every((one) => !one.up || !one.in('prepared')),
    benchmark: {
      once: true,
      timeoutMs: 1000,
      sites: () => [['co'], ...participants.map((id) => [id])],
    },
  });
  expect(numberOf(rowOf('a', system, { nodes: 4 }).figures.survivedCrashes)).toBe(1);
});
