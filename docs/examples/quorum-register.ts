// A register without a leader (Attiya, Bar-Noy and Dolev): a client queries a majority, then updates one.
// Run: npx counterpoint compare quorum-register.ts kv-raft
import type { Effect, Received } from 'counterpoint';
import {
  defineProcess,
  defineSystem,
  integer,
  linearizable,
  mark,
  register,
  replicate,
  send,
  write,
} from 'counterpoint';
import { assertEvent, assign, emit, setup } from 'xstate';

type Operation = { type: 'READ' } | { type: 'WRITE'; value: number };
type Version = { time: number; writer: number; value: number | null };
type Message = { type: 'QUERY' | 'UPDATE' | 'REPLY'; round: number; version: Version };

const empty: Version = { time: 0, writer: 0, value: null };
const isNewer = (a: Version, b: Version) => (a.time - b.time || a.writer - b.writer) > 0;

const replica = setup({
  types: {
    context: {} as Version,
    input: {} as Version,
    events: {} as Received<Message>,
    emitted: {} as Effect<Message, Version>,
  },
  actions: {
    adopt: assign(({ event }) => event.version),
    persist: emit(({ context }) => write(context, 'forced')),
    reply: emit(({ context, event }) =>
      send(event.from, { type: 'REPLY', round: event.round, version: context }),
    ),
  },
}).createMachine({
  id: 'replica',
  context: ({ input }) => input,
  on: {
    QUERY: { actions: 'reply' },
    UPDATE: [
      {
        guard: ({ context, event }) => isNewer(event.version, context),
        actions: ['adopt', 'persist', 'reply'],
      },
      { actions: 'reply' },
    ],
  },
});

type Input = { writer: number; replicas: string[] };
type Client = Input & { round: number; heard: string[]; version: Version; value: number | null };

const client = setup({
  types: {
    context: {} as Client,
    input: {} as Input,
    events: {} as Received<Message> | Operation,
    emitted: {} as Effect<Message>,
  },
  guards: {
    isNewReply: ({ context, event }) =>
      event.type === 'REPLY' &&
      event.round === context.round &&
      !context.heard.includes(event.from),
    hasMajority: ({ context }) => 2 * context.heard.length > context.replicas.length,
  },
  actions: {
    begin: assign(({ event }) => ({ value: event.type === 'WRITE' ? event.value : null })),
    nextRound: assign(({ context }) => ({ round: context.round + 1, heard: [] })),
    count: assign(({ context, event }) => {
      assertEvent(event, 'REPLY');
      return { heard: [...context.heard, event.from].sort() };
    }),
    learn: assign(({ context, event }) =>
      event.type === 'REPLY' && isNewer(event.version, context.version)
        ? { version: event.version }
        : {},
    ),
    stamp: assign(({ context: { version, writer, value } }) =>
      value === null ? {} : { version: { time: version.time + 1, writer, value } },
    ),
    query: emit(({ context: { replicas, round } }) =>
      send(replicas, { type: 'QUERY', round, version: empty }),
    ),
    update: emit(({ context: { replicas, round, version } }) =>
      send(replicas, { type: 'UPDATE', round, version }),
    ),
    respond: emit(({ context: { value, version } }) =>
      mark('returned', { result: value === null ? version.value : null }),
    ),
  },
  delays: { retry: 300 },
}).createMachine({
  id: 'client',
  context: ({ input }) => ({ ...input, round: 0, heard: [], version: empty, value: null }),
  initial: 'idle',
  states: {
    idle: {
      on: {
        READ: { target: 'querying', actions: 'begin' },
        WRITE: { target: 'querying', actions: 'begin' },
      },
    },
    querying: {
      entry: 'query',
      on: { REPLY: { guard: 'isNewReply', actions: ['count', 'learn'] } },
      always: { guard: 'hasMajority', target: 'updating', actions: ['stamp', 'nextRound'] },
      after: { retry: { target: 'querying', reenter: true } },
    },
    updating: {
      entry: 'update',
      on: { REPLY: { guard: 'isNewReply', actions: 'count' } },
      always: { guard: 'hasMajority', target: 'idle', actions: ['respond', 'nextRound'] },
      after: { retry: { target: 'updating', reenter: true } },
    },
  },
});

export const system = defineSystem({
  name: 'quorum-register',
  parameters: {
    replicas: integer(3, { min: 1, max: 9 }),
    clients: integer(2, { min: 1, max: 100 }),
  },
  nodes: ({ replicas, clients }) => {
    const servers = replicate('r', replicas, () =>
      defineProcess({
        machine: replica,
        input: empty,
        recover: (records) => records.at(-1) ?? empty,
      }),
    );
    return {
      ...servers,
      ...replicate('c', clients, (_, writer) =>
        defineProcess({
          machine: client,
          input: { writer, replicas: Object.keys(servers) },
          operations: [{ type: 'READ' }, { type: 'WRITE', value: writer }],
        }),
      ),
    };
  },
  network: { loss: true },
  properties: [linearizable('linearizable', { model: register })],
  settled: ({ all }) => all.every((one) => !one.in('querying') && !one.in('updating')),
  blocked: ({ all, isUp, isConnected }) =>
    all.some((a) => !isUp(a.node) || all.some((b) => !isConnected(a.node, b.node)))
      ? 'a node is unreachable'
      : undefined,
});
