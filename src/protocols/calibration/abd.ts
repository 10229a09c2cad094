/**
 * The linearizable register of Attiya, Bar-Noy and Dolev (Sharing Memory Robustly in Message-Passing Systems, 1995;
 * stateright/stateright, linearizable-register.rs). Each operation, including a read, queries a majority for the newest
 * value and then writes a value to a majority.
 */
import { assign, emit, setup } from 'xstate';
import { integer } from '../../model/data/parameters.ts';
import { type Effect, type Received, send } from '../../model/machine/effects.ts';
import { defineProcess } from '../../model/machine/process.ts';
import type { Reply, Request } from './register-clients.ts';
import { allHaveFinished, registerSystem } from './register-system.ts';

/** A sequence number, ordered by counter and then by server. */
type Seq = readonly [counter: number, server: number];

interface VersionedValue {
  readonly seq: Seq;
  readonly value: string | null;
}

type PeerMessage =
  | { readonly type: 'Query'; readonly request: number }
  | ({ readonly type: 'AckQuery'; readonly request: number } & VersionedValue)
  | ({ readonly type: 'Record'; readonly request: number } & VersionedValue)
  | { readonly type: 'AckRecord'; readonly request: number };

/** The operation in progress: a write with its value, or a read. */
interface PendingOperation {
  readonly request: number;
  readonly client: string;
  readonly write: string | null;
  /** Phase 1: the responses by server, including this server's own response. */
  readonly responses: Readonly<Record<string, VersionedValue>>;
  /** Phase 2: the value that a read returns, and the servers that have acknowledged, sorted. */
  readonly read: string | null;
  readonly acks: readonly string[];
}

interface Server extends VersionedValue {
  readonly id: number;
  readonly name: string;
  readonly others: readonly string[];
  readonly task: PendingOperation | null;
}

function isNewer([counter, server]: Seq, [otherCounter, otherServer]: Seq): boolean {
  return counter > otherCounter || (counter === otherCounter && server > otherServer);
}

function majority({ others }: Server): number {
  return Math.floor((others.length + 1) / 2) + 1;
}

type AckQuery = Extract<Received<PeerMessage>, { readonly type: 'AckQuery' }>;

/** The pending operation with one more phase 1 response added. */
function withResponse(
  task: PendingOperation | null,
  { from, seq, value }: AckQuery,
): PendingOperation {
  if (task === null) throw new Error('invariant broken: no operation is in progress');
  return { ...task, responses: { ...task.responses, [from]: { seq, value } } };
}

/**
 * The value that phase 2 writes, once the last phase 1 response has arrived. A read writes back the newest value that
 * it received; a write stores its new value with a higher sequence number.
 */
function valueToRecord({ id, task }: Server, last: AckQuery): VersionedValue {
  const { write, responses } = withResponse(task, last);
  const newest = Object.values(responses).reduce((a, b) => (isNewer(b.seq, a.seq) ? b : a));
  return write === null ? newest : { seq: [newest.seq[0] + 1, id], value: write };
}

export const abdServer = setup({
  types: {
    context: {} as Server,
    input: {} as Pick<Server, 'id' | 'name' | 'others'>,
    events: {} as Received<Request> | Received<PeerMessage>,
    emitted: {} as Effect<PeerMessage | Reply>,
  },
  guards: {
    isAwaited: ({ context: { task }, event }) => event.request === task?.request,
    completesQuery: ({ context, event: { request, from } }) => {
      const { task } = context;
      if (task === null || request !== task.request) return false;
      return new Set([...Object.keys(task.responses), from]).size === majority(context);
    },
    isNewAck: ({ context: { task }, event: { request, from } }) =>
      request === task?.request && !task.acks.includes(from),
    completesRecord: ({ context, event: { request, from } }) => {
      const { task } = context;
      return (
        request === task?.request &&
        !task.acks.includes(from) &&
        task.acks.length + 1 === majority(context)
      );
    },
    isNewer: ({ context, event }) => event.type === 'Record' && isNewer(event.seq, context.seq),
  },
  actions: {
    begin: assign(({ context: { name, seq, value }, event }) => {
      if (event.type !== 'Put' && event.type !== 'Get') return {};
      const write = event.type === 'Put' ? event.value : null;
      const responses = { [name]: { seq, value } };
      const { request, from: client } = event;
      return { task: { request, client, write, responses, read: null, acks: [] } };
    }),
    record: emit(({ context, event }) =>
      send(context.others, {
        type: 'Record',
        request: event.request,
        ...valueToRecord(context, event as AckQuery),
      }),
    ),
    adopt: assign(({ context, event }) => {
      const { name, task: before, seq, value } = context;
      const recorded = valueToRecord(context, event as AckQuery);
      const task = { ...(before as PendingOperation), responses: {}, acks: [name] };
      return {
        ...(isNewer(recorded.seq, seq) ? recorded : { seq, value }),
        task: task.write === null ? { ...task, read: recorded.value } : task,
      };
    }),
    acknowledge: emit(({ event }) =>
      send(event.from, { type: 'AckRecord', request: event.request }),
    ),
  },
}).createMachine({
  id: 'abd-server',
  context: ({ input }) => ({ ...input, seq: [0, input.id], value: null, task: null }),
  initial: 'idle',
  on: {
    Query: {
      actions: emit(({ context: { seq, value }, event: { from, request } }) =>
        send(from, { type: 'AckQuery', request, seq, value }),
      ),
    },
    Record: [
      {
        guard: 'isNewer',
        actions: ['acknowledge', assign(({ event: { seq, value } }) => ({ seq, value }))],
      },
      { actions: 'acknowledge' },
    ],
  },
  states: {
    idle: {
      on: {
        Put: { target: 'querying', actions: 'begin' },
        Get: { target: 'querying', actions: 'begin' },
      },
    },
    querying: {
      entry: emit(({ context: { others, task } }) =>
        send(others, { type: 'Query', request: task?.request ?? 0 }),
      ),
      on: {
        AckQuery: [
          {
            guard: 'completesQuery',
            target: 'recording',
            actions: ['record', 'adopt'],
          },
          {
            guard: 'isAwaited',
            actions: assign(({ context, event }) => ({
              task: withResponse(context.task, event),
            })),
          },
        ],
      },
    },
    recording: {
      on: {
        AckRecord: [
          {
            guard: 'completesRecord',
            target: 'idle',
            actions: [
              emit(({ context: { task } }) => {
                const { client, request, write, read } = task as PendingOperation;
                return write === null
                  ? send(client, { type: 'GetOk', request, value: read })
                  : send(client, { type: 'PutOk', request });
              }),
              assign({ task: null }),
            ],
          },
          {
            guard: 'isNewAck',
            actions: assign(({ context, event }) => {
              const task = context.task as PendingOperation;
              return { task: { ...task, acks: [...task.acks, event.from].sort() } };
            }),
          },
        ],
      },
    },
  },
});

export const abd = registerSystem({
  name: 'calibration/abd',
  description: 'The register of Attiya, Bar-Noy and Dolev, with clients and history.',
  servers: integer(2, { min: 1, max: 5 }),
  server: (input) => defineProcess({ machine: abdServer, input }),
  reaches: allHaveFinished,
});
