/** If servers take the requests and forward them, no figure depends on the name of their primary. */
import { describe, expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit } from 'xstate';
import { defineProcess, defineSystem, mark, replicate, send, write } from '../../src/index.ts';
import { numberOf, rowOf } from './comparisons.ts';

/** A server asks the first of the `primaries`, and the next after each timeout. */
function peers(primaries: readonly string[], once: boolean) {
  const machine = createMachine({
    types: {} as { context: { at: number }; events: AnyEventObject },
    context: { at: 0 },
    initial: 'idle',
    on: {
      ASK: {
        actions: [
          emit(write('x', 'forced')),
          emit(({ event }) => send(event.from, { type: 'OK' })),
        ],
      },
    },
    states: {
      idle: { on: { PUT: 'waiting' } },
      waiting: {
        entry: emit(({ context }) =>
          send(primaries.slice(context.at, context.at + 1), { type: 'ASK' }),
        ),
        after: {
          1000: {
            target: 'waiting',
            reenter: true,
            actions: assign({ at: ({ context }) => (context.at + 1) % primaries.length }),
          },
        },
        on: { OK: { target: 'idle', actions: emit(mark('returned')) } },
      },
    },
  });
  return defineSystem({
    name: 'peers',
    nodes: () => replicate('s', 3, () => defineProcess({ machine, operations: [{ type: 'PUT' }] })),
    settled: ({ all }) => all.every((one) => !one.in('waiting')),
    benchmark: { once, timeoutMs: 1000, sites: () => [['s1'], ['s2'], ['s3']] },
  });
}

describe.each(['s1', 's2', 's3'])('with the primary %s', (primary) => {
  test.each([true, false])(
    'a write takes one fsync, and no crash is survived (once: %s)',
    (once) => {
      const { p50Ms, survivedCrashes } = rowOf('a', peers([primary], once)).figures;
      expect([p50Ms, survivedCrashes].map(numberOf)).toEqual([2, 0]);
    },
  );

  test('a single request waits one timeout for the successor', () => {
    const successor = primary === 's2' ? 's3' : 's2';
    const { crashSettledMs } = rowOf('a', peers([primary, successor], true)).figures;
    expect(numberOf(crashSettledMs) / 1000).toBeCloseTo(1, 1);
  });
});
