// The fast path of EPaxos for three or five replicas: any replica commits a command in one round trip to a majority.
// All commands commute, and there is no recovery.
// Run: npx counterpoint compare fast-path.ts kv-raft
import type { Effect, Received } from 'counterpoint';
import { defineProcess, defineSystem, integer, mark, replicate, send, write } from 'counterpoint';
import { assign, emit, setup } from 'xstate';

type Message = { type: 'PRE_ACCEPT'; slot: number } | { type: 'OK'; slot: number };

const replica = setup({
  types: {
    context: {} as { peers: string[]; slot: number; heard: string[] },
    input: {} as { peers: string[] },
    events: {} as Received<Message> | { type: 'PUT' },
    emitted: {} as Effect<Message, number>,
  },
}).createMachine({
  id: 'replica',
  context: ({ input }) => ({ ...input, slot: 0, heard: [] }),
  on: {
    PRE_ACCEPT: {
      actions: [
        emit(({ event }) => write(event.slot, 'forced')),
        emit(({ event }) => send(event.from, { type: 'OK', slot: event.slot })),
      ],
    },
  },
  initial: 'idle',
  states: {
    idle: { on: { PUT: 'proposing' } },
    proposing: {
      entry: [
        assign(({ context }) => ({ slot: context.slot + 1, heard: [] })),
        emit(({ context: { peers, slot } }) => send(peers, { type: 'PRE_ACCEPT', slot })),
        emit(({ context }) => write(context.slot, 'forced')),
      ],
      on: {
        OK: {
          guard: ({ context, event }) =>
            event.slot === context.slot && !context.heard.includes(event.from),
          actions: assign(({ context, event }) => ({
            heard: [...context.heard, event.from].sort(),
          })),
        },
      },
      always: {
        guard: ({ context }) => 2 * context.heard.length >= context.peers.length,
        target: 'idle',
        actions: emit(mark('returned')),
      },
    },
  },
});

export const system = defineSystem({
  name: 'fast-path',
  parameters: { replicas: integer(3, { min: 3, max: 5 }) },
  nodes: ({ replicas }) => {
    const names = Array.from({ length: replicas }, (_, index) => `r${index + 1}`);
    return replicate('r', replicas, (self) =>
      defineProcess({
        machine: replica,
        input: { peers: names.filter((name) => name !== self) },
        operations: [{ type: 'PUT' }],
      }),
    );
  },
});
