/** The crashes that a single request survives are those of the worst set of sites at its worst message. */
import { expect, test } from 'vitest';
import { assign, createMachine, emit } from 'xstate';
import { type AnySystem, defineProcess, defineSystem, mark, send } from '../../src/index.ts';
import { numberOf, rowOf } from './comparisons.ts';

const survivedBy = (system: AnySystem, nodes: number) =>
  numberOf(rowOf('a', system, { nodes }).figures.survivedCrashes);

/** p1 sends a message to all. With `first`, it announces that beforehand by a message of that type. */
function broadcast(relays: readonly string[], first?: string) {
  const ids = ['p1', 'p2', 'p3', 'p4', 'p5'];
  const machineOf = (self: string) => {
    const toAll = (message: object) =>
      emit(
        send(
          ids.filter((id) => id !== self),
          message as never,
        ),
      );
    const deliver = toAll({ type: 'DATA', isFinal: true });
    const start = [...(first ? [toAll({ type: first })] : []), deliver, emit(mark('returned'))];
    return createMachine({
      initial: 'idle',
      states: {
        idle: {
          on: {
            SEND: { target: 'delivered', actions: start },
            DATA: {
              guard: ({ event }: { event: { isFinal?: true } }) => event.isFinal === true,
              target: 'delivered',
              actions: relays.includes(self) ? [deliver] : [],
            },
          },
        },
        delivered: {},
      },
    } as object);
  };
  return defineSystem({
    name: 'broadcast',
    nodes: () =>
      Object.fromEntries(
        ids.map((id) => [
          id,
          defineProcess({
            machine: machineOf(id),
            operations: id === 'p1' ? [{ type: 'SEND' }] : [],
          }),
        ]),
      ),
    settled: ({ all }) => new Set(all.filter(({ up }) => up).map((one) => one.in('idle'))).size < 2,
    benchmark: { once: true, sites: () => ids.map((id) => [id]) },
  });
}

test.each(['NOTICE', 'DATA'])(
  'without a relay, a second broadcast after %s survives no crash',
  (first) => {
    expect(survivedBy(broadcast([], first), 5)).toBe(0);
  },
);

test.each([[['p2']], [['p2', 'p3']]])('each of the relays %j adds one crash', (relays) => {
  expect(survivedBy(broadcast(relays), 5)).toBe(relays.length);
});

test.each([1, 2])('a job whose backup is %d servers further survives one crash', (distance) => {
  const ids = ['s1', 's2', 's3'];
  const answer = { target: 'done', actions: emit(send('c', { type: 'RESULT' })) };
  const serverOf = (at: number) =>
    createMachine({
      initial: 'idle',
      states: {
        idle: { on: { JOB: 'working', COPY: 'standby' } },
        working: {
          entry: [
            emit(send(ids[(at + distance) % 3] ?? '', { type: 'COPY' })),
            emit(send('c', { type: 'ACCEPTED' })),
          ],
          after: { 20: answer },
        },
        standby: { after: { 1000: answer } },
        done: {},
      },
    } as object);
  const client = createMachine({
    types: {} as { context: { at: number } },
    context: { at: 0 },
    initial: 'idle',
    on: { RESULT: '.done' },
    states: {
      idle: { on: { RUN: 'asking' } },
      asking: {
        entry: emit(({ context }) => send(ids[context.at % 3] ?? '', { type: 'JOB' })),
        on: { ACCEPTED: 'waiting' },
        after: {
          1000: {
            target: 'asking',
            reenter: true,
            actions: assign({ at: ({ context }) => context.at + 1 }),
          },
        },
      },
      waiting: {},
      done: { entry: emit(mark('returned')), on: { RESULT: {} } },
    },
  });
  const system = defineSystem({
    name: 'job',
    nodes: () => ({
      ...Object.fromEntries(ids.map((id, at) => [id, defineProcess({ machine: serverOf(at) })])),
      c: defineProcess({ machine: client, operations: [{ type: 'RUN' }] }),
    }),
    settled: ({ all }) => all.every((one) => !one.up || !(one.in('asking') || one.in('waiting'))),
    benchmark: { once: true, timeoutMs: 1000 },
  });
  expect(survivedBy(system, 3)).toBe(1);
});
