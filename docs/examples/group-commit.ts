// A server with group commit: the writes that arrive during an fsync share the next one.
// Run: npx counterpoint compare deployment group-commit.ts --quick --set perSecond=400
import { defineProcess, defineSystem, integer, mark, replicate, send, write } from 'counterpoint';
import { assign, emit, setup } from 'xstate';

const server = setup({
  types: {
    context: {} as { queued: string[]; batch: string[] },
    events: {} as { type: 'STORE'; from: string } | { type: 'SYNCED' },
  },
}).createMachine({
  id: 'server',
  context: { queued: [], batch: [] },
  initial: 'idle',
  on: {
    STORE: {
      actions: assign(({ context, event }) => ({ queued: [...context.queued, event.from] })),
    },
  },
  states: {
    idle: { always: { guard: ({ context }) => context.queued.length > 0, target: 'syncing' } },
    syncing: {
      entry: [
        assign(({ context }) => ({ batch: context.queued, queued: [] })),
        // With a completion event, the node goes on receiving while its disk writes.
        emit(({ context }) => write(context.batch, 'forced', 'SYNCED')),
      ],
      on: {
        SYNCED: {
          target: 'idle',
          actions: emit(({ context }) => send(context.batch, { type: 'DONE' })),
        },
      },
    },
  },
});

const client = setup({}).createMachine({
  id: 'client',
  initial: 'idle',
  states: {
    idle: {
      on: { WRITE: { target: 'waiting', actions: emit(send('server', { type: 'STORE' })) } },
    },
    waiting: { on: { DONE: { target: 'idle', actions: emit(mark('returned')) } } },
  },
});

export const system = defineSystem({
  name: 'group-commit',
  parameters: { clients: integer(2, { min: 1, max: 100 }) },
  nodes: ({ clients }) => ({
    server: defineProcess({ machine: server }),
    ...replicate('c', clients, () =>
      defineProcess({ machine: client, operations: [{ type: 'WRITE' }] }),
    ),
  }),
});
