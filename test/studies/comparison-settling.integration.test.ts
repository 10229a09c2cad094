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
