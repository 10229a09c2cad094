/** On a network with the idle rule `wait`, a message stays queued while it would cause no transition. */
import { expect, test } from 'vitest';
import { createMachine, emit } from 'xstate';
import { check, defineProcess, defineSystem, send } from '../../src/index.ts';

/**
 * Whether BAD, queued behind FIRST, can break the receiver. The head of the queue is consumed only if it causes a
 * transition.
 */
function isBadReached(states: object): boolean {
  const messages = ['FIRST', 'BAD'].map((type) => emit(send('receiver', { type }) as never));
  const system = defineSystem({
    name: 'queue',
    nodes: () => ({
      sender: defineProcess({ machine: createMachine({ entry: messages } as never) }),
      receiver: defineProcess({ machine: createMachine({ initial: 'well', states } as never) }),
    }),
    network: { order: 'fifo', idle: 'wait' },
    properties: ({ invariant }) => [
      invariant('well', ({ processes }) => !processes.receiver.in('broken')),
    ],
  });
  return check(system, { scope: { crashes: 0 } }).verdict === 'violated';
}

test('an unhandled event waits, and blocks the events behind it', () => {
  expect(isBadReached({ well: { on: { BAD: 'broken' } }, broken: {} })).toBe(false);
});

test('a transition without actions still consumes its event', () => {
  expect(isBadReached({ well: { on: { FIRST: {}, BAD: 'broken' } }, broken: {} })).toBe(true);
});

test('an event takes an always transition whose guard reads it', () => {
  const isFirst = ({ event }: { readonly event: { readonly type: string } }) =>
    event.type === 'FIRST';
  const always = { guard: isFirst, target: 'ready' };
  expect(isBadReached({ well: { always }, ready: { on: { BAD: 'broken' } }, broken: {} })).toBe(
    true,
  );
});
