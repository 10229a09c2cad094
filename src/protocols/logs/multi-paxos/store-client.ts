/**
 * The client of the key-value store on Multi-Paxos. It adds Multi-Paxos messages and states to the client in
 * key-value-store/client.ts. Every operation goes through the log, and so does the session registration.
 */
import { and, emit, setup } from 'xstate';
import { canonical } from '../../../model/data/plain-data.ts';
import { type Address, type Effect, mark, type Received } from '../../../model/machine/effects.ts';
import type { IncarnationRecord } from '../incarnations.ts';
import {
  type SessionContext,
  type SessionInput,
  sessionClient,
} from '../key-value-store/client.ts';
import { type StoreOperation, storeCommand } from '../key-value-store/key-value.ts';
import type { SessionCommand, SessionlessCommand } from '../key-value-store/sessions.ts';
import type { Message } from './messages.ts';

export interface StoreClientInput extends SessionInput {
  readonly self: Address;
}

export interface StoreClientContext extends StoreClientInput, SessionContext {
  /** The server that it sends requests to. */
  readonly target: Address;
  readonly asked: StoreOperation | null;
}

type Event = Received<Message> | StoreOperation;

/** Its next command: the registration if it has no session yet, or else the pending operation. */
function nextCommand({
  self,
  sessions,
  session,
  serial,
  asked,
}: StoreClientContext): SessionCommand | SessionlessCommand {
  if (sessions && session === null) return { type: 'register', client: self, serial };
  if (asked === null) throw new Error('invariant broken: a waiting client has no operation');
  const command = { ...storeCommand(asked) };
  if (session === null) return { type: 'unkept', client: self, serial, command };
  return { type: 'command', session, serial, command };
}

const shared = sessionClient(
  {
    serverField: 'target',
    response: 'REPLY',
    isResponse: 'isAnswer',
    redirect: 'REDIRECT',
    isRedirect: 'isNews',
    followRedirect: 'follow',
    timeout: 'retry',
    tryNextServer: 'tryNext',
  },
  {
    operationOf: (event: Event) =>
      event.type === 'PUT' || event.type === 'APPEND' || event.type === 'GET' ? event : null,
    requestOf: (context: StoreClientContext): Message => ({
      type: 'REQUEST',
      command: nextCommand(context),
    }),
  },
);

const onOperation = { target: 'asking', actions: ['open', 'markProposed'] } as const;
const onRegistered = {
  guard: and(['isAnswer', 'needsSession']),
  target: 'asking',
  reenter: true,
  actions: ['keepSession', 'followResponse', 'markProposed'],
} as const;

export const storeClient = setup({
  types: {
    context: {} as StoreClientContext,
    input: {} as StoreClientInput,
    events: {} as Event,
    emitted: {} as Effect<Message, IncarnationRecord>,
  },
  guards: {
    /** Commands carry serial numbers, so a response to another command is stale. */
    isAnswer: ({ context, event }) =>
      event.type === 'REPLY' && canonical(event.command) === canonical(nextCommand(context)),
    ...shared.guards,
    isNews: ({ context, event }) =>
      event.type === 'REDIRECT' && event.from === context.target && event.leader !== event.from,
  },
  actions: {
    ...shared.actions,
    markProposed: emit(({ context }) => mark('proposed', { command: nextCommand(context) })),
  },
  delays: { retry: 200 },
}).createMachine({
  id: 'store-client',
  context: shared.context,
  entry: 'recordLife',
  initial: 'idle',
  states: {
    idle: { on: { PUT: onOperation, APPEND: onOperation, GET: onOperation } },
    asking: shared.retrying('asking', {
      entry: 'request',
      onResponse: [onRegistered, ...shared.onResult],
    }),
  },
});
