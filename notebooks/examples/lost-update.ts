/** Two museum doors count visitors in one shared counter: each door reads it, adds one and writes the result. */
import { defineProcess, defineSystem, type Received, replicate, send } from 'counterpoint';
import { assign, createMachine, emit } from 'xstate';

type Request = { type: 'READ' } | { type: 'WRITE'; seen: number };
type Response = { type: 'VALUE'; count: number } | { type: 'WRITTEN' | 'CHANGED' };

const counter = createMachine({
  id: 'counter',
  types: {} as { context: { count: number }; events: Received<Request> },
  context: { count: 0 },
  on: {
    READ: {
      actions: emit(({ context, event }) =>
        send(event.from, { type: 'VALUE', count: context.count }),
      ),
    },
    WRITE: [
      {
        // Make this a compare-and-set: reject the write if the count is no longer event.seen.
        guard: () => false,
        actions: emit(({ event }) => send(event.from, { type: 'CHANGED' })),
      },
      {
        actions: [
          assign({ count: ({ event }) => event.seen + 1 }),
          emit(({ event }) => send(event.from, { type: 'WRITTEN' })),
        ],
      },
    ],
  },
});

const door = createMachine({
  id: 'door',
  types: {} as { events: Response },
  initial: 'reading',
  states: {
    reading: {
      entry: emit(send('counter', { type: 'READ' })),
      on: {
        VALUE: {
          target: 'writing',
          actions: emit(({ event }) => send('counter', { type: 'WRITE', seen: event.count })),
        },
      },
    },
    writing: { on: { WRITTEN: 'counted', CHANGED: 'reading' } },
    counted: {},
  },
});

export const system = defineSystem({
  name: 'museum',
  nodes: () => ({
    counter: defineProcess({ machine: counter }),
    ...replicate('door', 2, () => defineProcess({ machine: door })),
  }),
  // The default scope below disables message loss. Later, enter loss=true as the scope to enable it.
  network: { loss: true },
  scope: { crashes: 0, loss: false },
  properties: ({ invariant, alwaysPossible }) => [
    invariant('no lost update', ({ all, processes: { counter } }) => {
      const visitors = all.filter((process) => process.in('counted')).length;
      return !counter.up || counter.context.count >= visitors;
    }),
    alwaysPossible('everybody can be counted', ({ all }) =>
      all.every((process) => process.address === 'counter' || process.in('counted')),
    ),
  ],
});
