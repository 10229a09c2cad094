/** Reliable broadcast differs from best-effort broadcast only if the sender crashes between two messages (Cachin, Guerraoui and Rodrigues, chapter 3). */
import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { defineProcess, defineSystem, mark, send } from '../../src/index.ts';
import { numberOf, rowOf } from './comparisons.ts';

const ids = ['p1', 'p2', 'p3', 'p4'];

function broadcast(isRelayed: boolean) {
  const processOf = (self: string) => {
    const others = ids.filter((id) => id !== self);
    const relay = emit(send(others, { type: 'DATA' }));
    const machine = createMachine({
      types: {} as { events: AnyEventObject },
      initial: 'idle',
      states: {
        idle: {
          on: {
            SEND: { target: 'delivered', actions: [relay, emit(mark('returned'))] },
            DATA: { target: 'delivered', actions: isRelayed ? [relay] : [] },
          },
        },
        delivered: {},
      },
    } as object);
    return defineProcess({ machine, operations: self === 'p1' ? [{ type: 'SEND' }] : [] });
  };
  return defineSystem({
    name: 'broadcast',
    nodes: () => Object.fromEntries(ids.map((id) => [id, processOf(id)])),
    settled: ({ all }) =>
      new Set(all.filter(({ up }) => up).map((one) => one.in('delivered'))).size < 2,
    benchmark: { sites: () => ids.map((id) => [id]) },
  });
}

const figuresOf = (isRelayed: boolean) => rowOf('a', broadcast(isRelayed), { nodes: 4 }).figures;

test('best-effort broadcast survives no crash', () => {
  expect(figuresOf(false)).toMatchObject({
    survivedCrashes: { value: 0 },
    crashSettledMs: { note: expect.stringContaining('p1 crashed within a broadcast') },
  });
});

test('eager broadcast survives all crashes but the last', () => {
  expect(numberOf(figuresOf(true).survivedCrashes)).toBe(3);
});

test('no majority decides on a message that it never gets', () => {
  expect(figuresOf(true).partitionSettledMs).toMatchObject({
    reason: expect.stringMatching(/^blocks/),
  });
});
