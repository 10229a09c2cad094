import type { Effect, Received } from 'counterpoint';
import { defineProcess, defineSystem, integer, mark, replicate, send, write } from 'counterpoint';
import { assign, createMachine, emit, setup } from 'xstate';

type Message = { type: 'ACQUIRE' } | { type: 'GRANTED' };

const server = setup({
  types: {
    context: {} as { isTaken: boolean },
    input: {} as { isTaken: boolean },
    events: {} as Received<Message>,
    emitted: {} as Effect<Message, 'taken'>,
  },
  guards: { isFree: ({ context }) => !context.isTaken },
}).createMachine({
  id: 'server',
  context: ({ input }) => input,
  on: {
    ACQUIRE: {
      guard: 'isFree',
      actions: [
        assign({ isTaken: true }),
        emit(write('taken', 'forced')),
        emit(({ event }) => send(event.from, { type: 'GRANTED' })),
      ],
    },
  },
});

const client = createMachine({
  id: 'client',
  initial: 'waiting',
  states: {
    waiting: { entry: emit(send('server', { type: 'ACQUIRE' })), on: { GRANTED: 'holding' } },
    holding: { entry: emit(mark('acquired')) },
  },
});

export const system = defineSystem({
  name: 'lock',
  parameters: { clients: integer(2, { min: 1, max: 5 }) },
  nodes: ({ clients }) => ({
    server: defineProcess({
      machine: server,
      input: { isTaken: false },
      recover: (records) => ({ isTaken: records.length > 0 }),
    }),
    ...replicate('c', clients, () => defineProcess({ machine: client })),
  }),
  properties: ({ invariant }) => [
    invariant('mutual exclusion', ({ all }) => all.filter((one) => one.in('holding')).length <= 1),
  ],
});
