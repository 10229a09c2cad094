import { type Effect, mark, type Received, replaceRecords, send } from 'counterpoint';
import { assertEvent, assign, emit, setup } from 'xstate';

export type Operation = { type: 'WRITE'; value: number } | { type: 'READ' };
export type Entry = { serial: number; value: number | null };
export type Message = Entry & { type: 'PUT' | 'GET' | 'REPLY' };

export const server = setup({
  types: {
    context: {} as Entry & { next: string },
    input: {} as Entry & { next: string },
    events: {} as Received<Message>,
    emitted: {} as Effect<Message, Entry>,
  },
  guards: { isNew: ({ context, event }) => event.serial !== context.serial },
  actions: {
    store: assign(({ event: { serial, value } }) => ({ serial, value })),
    persist: emit(({ context: { serial, value } }) => replaceRecords([{ serial, value }])),
    forward: emit(({ context: { next }, event: { serial, value } }) =>
      send(next, { type: next === 'client' ? 'REPLY' : 'PUT', serial, value }),
    ),
    reply: emit(({ context: { value }, event: { serial } }) =>
      send('client', { type: 'REPLY', serial, value }),
    ),
  },
}).createMachine({
  id: 'server',
  context: ({ input }) => input,
  on: {
    PUT: [{ guard: 'isNew', actions: ['store', 'persist', 'forward'] }, { actions: 'forward' }],
    GET: { actions: 'reply' },
  },
});

export const client = setup({
  types: {
    context: {} as Entry & { tail: string },
    input: {} as { serial: number; tail: string },
    events: {} as Received<Message> | Operation,
    emitted: {} as Effect<Message, number>,
  },
  guards: {
    isCurrent: ({ context, event }) => event.type === 'REPLY' && event.serial === context.serial,
  },
  actions: {
    begin: assign(({ context, event }) => ({
      serial: context.serial + 1,
      value: event.type === 'WRITE' ? event.value : null,
    })),
    persist: emit(({ context }) => replaceRecords([context.serial])),
    request: emit(({ context: { tail, serial, value } }) =>
      value === null
        ? send(tail, { type: 'GET', serial, value })
        : send('s1', { type: 'PUT', serial, value }),
    ),
    finish: emit(({ event }) => {
      assertEvent(event, 'REPLY');
      return mark('returned', { result: event.value });
    }),
  },
  delays: { retry: 100 },
}).createMachine({
  id: 'client',
  context: ({ input }) => ({ ...input, value: null }),
  initial: 'idle',
  states: {
    idle: {
      on: {
        WRITE: { target: 'waiting', actions: ['begin', 'persist'] },
        READ: { target: 'waiting', actions: ['begin', 'persist'] },
      },
    },
    waiting: {
      entry: 'request',
      on: { REPLY: { guard: 'isCurrent', target: 'idle', actions: 'finish' } },
      after: { retry: { target: 'waiting', reenter: true } },
    },
  },
});
