/**
 * A Raft client. It sends each request to the server that it believes to be the leader, follows redirects, and retries
 * at the next server after a timeout. With a session (dissertation 6.3) a retried command is executed exactly once;
 * without one, at least once.
 */
import { and, assign, emit, setup } from 'xstate';
import type { PlainData } from '../../../model/data/plain-data.ts';
import { type Address, type Effect, type Received, send } from '../../../model/machine/effects.ts';
import { type IncarnationRecord, serialBefore } from '../incarnations.ts';
import {
  nextServer,
  type SessionContext,
  type SessionInput,
  sessionActions,
  sessionGuards,
} from '../key-value-store/client-session.ts';
import { type StoreOperation, storeCommand } from '../key-value-store/key-value.ts';
import type { AdminRequest, ClientMessage } from './messages.ts';

/** A command to append, or a read-only query. */
type ClientOperation =
  | { readonly type: 'SUBMIT'; readonly command: PlainData }
  | { readonly type: 'QUERY'; readonly query: PlainData }
  /** A membership change or a leadership transfer. */
  | { readonly type: 'ADMINISTER'; readonly order: AdminRequest };

export interface ClientContext extends SessionContext {
  /** The server that it sends requests to. */
  readonly server: Address;
  readonly asked: ClientOperation | null;
}

/**
 * SUBMIT and QUERY are operations for any state machine. A key-value operation maps to one of them; it has its own
 * event so that a workload can generate keys and values.
 */
type Event = Received<ClientMessage> | ClientOperation | StoreOperation;

function operationOf(event: Event): ClientOperation | null {
  switch (event.type) {
    case 'SUBMIT':
    case 'QUERY':
    case 'ADMINISTER':
      return event;
    case 'PUT':
    case 'APPEND':
      return { type: 'SUBMIT', command: { ...storeCommand(event) } };
    case 'GET':
      return { type: 'QUERY', query: { ...storeCommand(event) } };
    default:
      return null;
  }
}

const onCommand = [
  { guard: 'needsSession', target: 'registering', actions: ['open', 'register'] },
  { target: 'waiting', actions: ['open', 'request'] },
] as const;
const onQuery = { target: 'waiting', actions: ['open', 'request'] } as const;

export const client = setup({
  types: {
    context: {} as ClientContext,
    input: {} as SessionInput,
    events: {} as Event,
    emitted: {} as Effect<ClientMessage, IncarnationRecord>,
  },
  guards: {
    ...sessionGuards,
    isOfOpenRequest: ({ context, event }) => 'serial' in event && event.serial === context.serial,
    knowsLeader: ({ event }) => event.type === 'Redirect' && event.leader !== null,
  },
  actions: {
    ...sessionActions,
    open: assign({
      serial: ({ context }) => context.serial + 1,
      asked: ({ event }) => operationOf(event),
    }),
    register: emit(({ context: { server, serial } }) =>
      send(server, { type: 'Request', serial, command: { type: 'register' } }),
    ),
    request: emit(({ context: { server, serial, session, asked } }) => {
      if (asked?.type === 'QUERY')
        return send(server, { type: 'Read', serial, query: asked.query });
      if (asked?.type === 'ADMINISTER')
        return send(server, { type: 'Order', serial, order: asked.order });
      const command = asked?.command ?? null;
      const numbered = { type: 'command', session, serial, command };
      return send(server, {
        type: 'Request',
        serial,
        command: session === null ? command : numbered,
      });
    }),
    turnToLeader: assign({
      server: ({ context, event }) =>
        event.type === 'Redirect' && event.leader !== null ? event.leader : context.server,
    }),
    turnToNext: assign({
      server: ({ context: { server, servers } }) => nextServer(servers, server),
    }),
  },
  delays: { patience: 300 },
}).createMachine({
  id: 'client',
  context: ({ input }) => ({
    ...input,
    server: input.servers[0] as Address,
    serial: serialBefore(input.life ?? 1),
    session: null,
    asked: null,
  }),
  entry: 'recordLife',
  initial: 'idle',
  states: {
    idle: {
      on: {
        SUBMIT: onCommand,
        PUT: onCommand,
        APPEND: onCommand,
        QUERY: onQuery,
        GET: onQuery,
        ADMINISTER: onQuery,
      },
    },
    registering: {
      on: {
        Response: {
          guard: 'isOfOpenRequest',
          target: 'waiting',
          actions: ['keepSession', 'request'],
        },
        Redirect: {
          guard: and(['isOfOpenRequest', 'knowsLeader']),
          target: 'registering',
          reenter: true,
          actions: ['turnToLeader', 'register'],
        },
      },
      after: {
        patience: {
          target: 'registering',
          reenter: true,
          actions: ['markRetried', 'turnToNext', 'register'],
        },
      },
    },
    waiting: {
      on: {
        Response: [
          {
            guard: and(['isOfOpenRequest', 'isOfUnknownSession']),
            target: 'idle',
            actions: ['markUnknown', 'forgetSession', 'close'],
          },
          { guard: 'isOfOpenRequest', target: 'idle', actions: ['markReturned', 'close'] },
        ],
        Redirect: {
          guard: and(['isOfOpenRequest', 'knowsLeader']),
          target: 'waiting',
          reenter: true,
          actions: ['turnToLeader', 'request'],
        },
      },
      /** The leader is down, or no leader is known yet. */
      after: {
        patience: {
          target: 'waiting',
          reenter: true,
          actions: ['markRetried', 'turnToNext', 'request'],
        },
      },
    },
  },
});
