/** Two customers want the last seat. The seller logs the sale before it responds. */
import { defineProcess, defineSystem, type Received, replicate, send, write } from 'counterpoint';
import { assign, createMachine, emit } from 'xstate';

interface Sale {
  readonly buyer: string | null;
}

const seller = createMachine({
  id: 'seller',
  types: {} as { context: Sale; input: Sale; events: Received<{ readonly type: 'BUY' }> },
  context: ({ input }) => input,
  on: {
    BUY: [
      {
        guard: ({ context, event }) => context.buyer === event.from,
        actions: emit(({ event }) => send(event.from, { type: 'SOLD' })),
      },
      {
        guard: ({ context }) => context.buyer !== null,
        actions: emit(({ event }) => send(event.from, { type: 'TAKEN' })),
      },
      {
        actions: [
          assign({ buyer: ({ event }) => event.from }),
          emit(({ event }) => write({ buyer: event.from }, 'forced')),
          emit(({ event }) => send(event.from, { type: 'SOLD' })),
        ],
      },
    ],
  },
});

const customer = createMachine({
  id: 'customer',
  initial: 'waiting',
  states: {
    waiting: {
      entry: emit(send('seller', { type: 'BUY' })),
      on: { SOLD: 'seated', TAKEN: 'rejected' },
      after: { 100: { target: 'waiting', reenter: true } },
    },
    seated: {},
    rejected: {},
  },
});

export const system = defineSystem({
  name: 'seat',
  nodes: () => ({
    seller: defineProcess({
      machine: seller,
      input: { buyer: null },
      recover: (records) => (records[0] as Sale | undefined) ?? { buyer: null },
    }),
    ...replicate('c', 2, () => defineProcess({ machine: customer })),
  }),
  network: { loss: true },
  properties: ({ invariant, alwaysPossible }) => [
    invariant(
      'one seat, one customer',
      ({ all }) => all.filter((process) => process.in('seated')).length <= 1,
    ),
    alwaysPossible('everybody gets a response', ({ all }) =>
      all.every(
        (process) => process.address === 'seller' || process.in('seated') || process.in('rejected'),
      ),
    ),
  ],
});
