// An election in which each timeout starts a new term. A server votes at most once in a term.
import {
  defineProcess,
  defineSystem,
  type Effect,
  type Received,
  replicate,
  send,
  uniform,
} from 'counterpoint';
import { assign, emit, setup } from 'xstate';

type Message = { type: 'REQUEST_VOTE' | 'VOTE'; term: number };
type Input = { peers: string[]; votesOnce: boolean };

const server = setup({
  types: {
    context: {} as Input & { term: number },
    input: {} as Input,
    events: {} as Received<Message>,
    emitted: {} as Effect<Message>,
  },
  delays: { election: 150 },
}).createMachine({
  id: 'server',
  context: ({ input }) => ({ ...input, term: 0 }),
  initial: 'follower',
  on: {
    REQUEST_VOTE: {
      guard: ({ context, event }) =>
        context.votesOnce ? event.term > context.term : event.term >= context.term,
      target: '.follower',
      actions: [
        assign({ term: ({ event }) => event.term }),
        emit(({ event }) => send(event.from, { type: 'VOTE', term: event.term })),
      ],
    },
  },
  states: {
    follower: { after: { election: 'candidate' } },
    candidate: {
      entry: [
        assign({ term: ({ context }) => context.term + 1 }),
        emit(({ context: { peers, term } }) => send(peers, { type: 'REQUEST_VOTE', term })),
      ],
      // With its own, one vote is a majority of three.
      on: {
        VOTE: { guard: ({ context, event }) => event.term === context.term, target: 'leader' },
      },
      after: { election: { target: 'candidate', reenter: true } },
    },
    leader: {},
  },
});

export const system = defineSystem({
  name: 'terms',
  parameters: { votesOnce: true },
  nodes: ({ votesOnce }) =>
    replicate('s', 3, (self) =>
      defineProcess({
        machine: server,
        input: { peers: ['s1', 's2', 's3'].filter((peer) => peer !== self), votesOnce },
        delays: { election: uniform(150, 300) },
      }),
    ),
  network: { loss: true },
  // The term is not on disk, so no server may crash.
  fuzz: { limits: { crashes: 0 } },
  properties: ({ invariant }) => [
    invariant('one leader per term', ({ all }) => {
      const terms = all.flatMap((one) => (one.up && one.in('leader') ? one.context.term : []));
      return new Set(terms).size === terms.length;
    }),
  ],
});
