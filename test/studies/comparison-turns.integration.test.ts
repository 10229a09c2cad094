/** The turns of the clients do not keep step with a round robin in the system. */
import { expect, test } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit } from 'xstate';
import { defineProcess, defineSystem, integer, mark, replicate, send } from '../../src/index.ts';
import { numberOf, rowOf, west } from './comparisons.ts';
import { roundTripMs } from './quorums.ts';

const client = createMachine({
  types: {} as { events: AnyEventObject },
  initial: 'idle',
  states: {
    idle: { on: { PUT: { target: 'waiting', actions: emit(send('s1', { type: 'NEXT' })) } } },
    waiting: {
      on: {
        UNIT: { actions: emit(({ event }) => send(event.unit, { type: 'STORE' })) },
        ACK: { target: 'idle', actions: emit(mark('returned')) },
      },
    },
  },
});

/** As in CORFU, a client gets a position from a sequencer, and then writes to the unit that has it. */
function sharedLog(start: number) {
  const machine = createMachine({
    types: {} as { context: { next: number }; events: AnyEventObject },
    context: { next: start },
    on: {
      NEXT: {
        actions: [
          emit(({ context, event }) =>
            send(event.from, { type: 'UNIT', unit: `s${1 + (context.next % 3)}` }),
          ),
          assign(({ context }) => ({ next: context.next + 1 })),
        ],
      },
      STORE: { actions: emit(({ event }) => send(event.from, { type: 'ACK' })) },
    },
  });
  return defineSystem({
    name: 'log',
    benchmark: { once: false },
    parameters: { clients: integer(1, { min: 1, max: 100 }) },
    nodes: ({ clients }) => ({
      ...replicate('s', 3, () => defineProcess({ machine })),
      ...replicate('c', clients, () =>
        defineProcess({ machine: client, operations: [{ type: 'PUT' }] }),
      ),
    }),
  });
}

const medianMsFrom = (region: string): number =>
  roundTripMs(region, 'us-west-1') +
  Number(west.map((unit) => roundTripMs(region, unit)).sort((a, b) => a - b)[1]);

const mix = { mix: [{ operation: { type: 'PUT' } }] };

test.each(
  [0, 1, 2].flatMap((start) =>
    [0, 5].flatMap((perSecond) => [false, true].map((isMixed) => ({ start, perSecond, isMixed }))),
  ),
)('with %j, each region writes to each unit', ({ start, perSecond, isMixed }) => {
  const { byRegion } = rowOf(
    'a',
    sharedLog(start),
    { regions: west, perSecond },
    isMixed ? { mix } : {},
  );
  expect(byRegion).toHaveLength(3);
  for (const { region, p50Ms } of byRegion)
    expect(numberOf(p50Ms) / medianMsFrom(region)).toBeCloseTo(1, 1);
});
