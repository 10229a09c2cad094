/**
 * The Raft client. It adds Raft's messages and states to the client in key-value-store/client.ts. Commands need a
 * session; read-only queries do not.
 */
import { and, emit, setup } from 'xstate';
import type { PlainData } from '../../../model/data/plain-data.ts';
import { type Address, type Effect, type Received, send } from '../../../model/machine/effects.ts';
import type { IncarnationRecord } from '../incarnations.ts';
import {
  type SessionContext,
  type SessionInput,
  sessionClient,
} from '../key-value-store/client.ts';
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

function requestOf({ serial, session, asked }: ClientContext): ClientMessage {
  if (asked?.type === 'QUERY') return { type: 'Read', serial, query: asked.query };
  if (asked?.type === 'ADMINISTER') return { type: 'Order', serial, order: asked.order };
  const command = asked?.command ?? null;
  const sessionCommand = { type: 'command', session, serial, command };
  return { type: 'Request', serial, command: session === null ? command : sessionCommand };
}

const shared = sessionClient(
  {
    serverField: 'server',
    response: 'Response',
    isResponse: 'isOfOpenRequest',
    redirect: 'Redirect',
    isRedirect: and(['isOfOpenRequest', 'knowsLeader']),
    followRedirect: 'turnToLeader',
    timeout: 'patience',
    tryNextServer: 'turnToNext',
  },
  { operationOf, requestOf },
);

const onCommand = [
  { guard: 'needsSession', target: 'registering', actions: 'open' },
  { target: 'waiting', actions: 'open' },
] as const;
const onQuery = { target: 'waiting', actions: 'open' } as const;

export const client = setup({
  types: {
    context: {} as ClientContext,
    input: {} as SessionInput,
    events: {} as Event,
    emitted: {} as Effect<ClientMessage, IncarnationRecord>,
  },
  guards: {
    ...shared.guards,
    isOfOpenRequest: ({ context, event }) => 'serial' in event && event.serial === context.serial,
    knowsLeader: ({ event }) => event.type === 'Redirect' && event.leader !== null,
  },
  actions: {
    ...shared.actions,
    register: emit(({ context: { server, serial } }) =>
      send(server, { type: 'Request', serial, command: { type: 'register' } }),
    ),
  },
  delays: { patience: 300 },
}).createMachine({
  id: 'client',
  context: shared.context,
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
    registering: shared.retrying('registering', {
      entry: 'register',
      onResponse: {
        guard: 'isOfOpenRequest',
        target: 'waiting',
        actions: ['keepSession', 'followResponse'],
      },
    }),
    waiting: shared.retrying('waiting', { entry: 'request', onResponse: shared.onResult }),
  },
});
