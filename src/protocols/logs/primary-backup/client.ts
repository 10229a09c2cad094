/**
 * A primary-backup client. It gets the primary's address from the view server, and queries the view server again after
 * a rejection or a timeout. It has one pending request at a time, which it retries unchanged.
 */
import { assertEvent, assign, emit, setup } from 'xstate';
import {
  type Address,
  type Effect,
  mark,
  type Received,
  send,
  write,
} from '../../../model/machine/effects.ts';
import type { IncarnationRecord } from '../incarnations.ts';
import {
  type StoreOperation,
  type StoreQuery,
  type StoreWrite,
  storeCommand,
} from '../key-value-store/key-value.ts';
import { isSameRequest, type Message, type View } from './messages.ts';
import type { Request } from './replica.ts';

export interface ClientInput {
  readonly self: Address;
  readonly viewServer: Address;
  readonly life: number;
  /** The last view that it received. */
  readonly view: View;
}

export interface ClientContext extends ClientInput {
  readonly sequence: number;
  readonly operation: StoreWrite | StoreQuery | null;
}

function requestOf({ self, life, sequence, operation }: ClientContext): Request {
  if (operation === null)
    throw new Error('invariant broken: a client sends a request, but has no pending operation');
  return { client: self, life, sequence, operation };
}

const onOperation = [
  {
    guard: 'knowsPrimary' as const,
    target: 'asking.primary' as const,
    actions: ['take' as const, 'markProposed' as const],
  },
  { target: 'asking.viewServer' as const, actions: ['take' as const, 'markProposed' as const] },
];

export const client = setup({
  types: {
    context: {} as ClientContext,
    input: {} as ClientInput,
    events: {} as Received<Message> | StoreOperation,
    emitted: {} as Effect<Message, IncarnationRecord>,
  },
  guards: {
    hasReturned: ({ context }) => context.life > 1,
    knowsPrimary: ({ context }) => context.view.primary !== null,
    isNoOlderView: ({ context, event }) => {
      assertEvent(event, 'VIEW');
      return event.view.primary !== null && event.view.number >= context.view.number;
    },
    isAboutMyRequest: ({ context, event }) => {
      assertEvent(event, ['REPLY', 'NOT_PRIMARY']);
      return isSameRequest(event.to, requestOf(context));
    },
  },
  actions: {
    recordLife: emit(({ context }) => write(context.life, 'forced')),
    take: assign(({ context, event }) => {
      assertEvent(event, ['PUT', 'APPEND', 'GET']);
      return { sequence: context.sequence + 1, operation: storeCommand(event) };
    }),
    markProposed: emit(({ context }) => mark('proposed', { command: requestOf(context) })),
    askForView: emit(({ context }) => send(context.viewServer, { type: 'GET_VIEW' })),
    learnView: assign(({ event }) => {
      assertEvent(event, 'VIEW');
      return { view: event.view };
    }),
    request: emit(({ context }) =>
      send(context.view.primary?.server ?? [], { type: 'REQUEST', request: requestOf(context) }),
    ),
    markReturned: emit(({ event }) => {
      assertEvent(event, 'REPLY');
      return mark('returned', { result: event.result });
    }),
    markRetried: emit(mark('retried')),
    forget: assign({ operation: null }),
  },
  delays: { patience: 150 },
}).createMachine({
  id: 'client',
  context: ({ input }) => ({ ...input, sequence: 0, operation: null }),
  initial: 'starting',
  states: {
    starting: {
      always: [{ guard: 'hasReturned', target: 'idle', actions: 'recordLife' }, { target: 'idle' }],
    },
    idle: {
      on: { PUT: onOperation, APPEND: onOperation, GET: onOperation },
    },
    asking: {
      initial: 'viewServer',
      on: {
        REPLY: {
          guard: 'isAboutMyRequest',
          target: 'idle',
          actions: ['markReturned', 'forget'],
        },
      },
      states: {
        viewServer: {
          entry: 'askForView',
          on: { VIEW: { guard: 'isNoOlderView', target: 'primary', actions: 'learnView' } },
          after: { patience: { target: 'viewServer', reenter: true } },
        },
        primary: {
          entry: 'request',
          on: {
            NOT_PRIMARY: {
              guard: 'isAboutMyRequest',
              target: 'viewServer',
              actions: 'markRetried',
            },
          },
          after: { patience: { target: 'viewServer', actions: 'markRetried' } },
        },
      },
    },
  },
});
