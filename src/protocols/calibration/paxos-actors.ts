/**
 * Single-decree Paxos as message-passing servers (stateright/stateright, paxos.rs). A server that receives a write
 * proposes it in its own ballot, and responds to reads once it knows the decided value.
 */
import { assign, emit, setup } from 'xstate';
import { integer } from '../../model/data/parameters.ts';
import { type Effect, type Received, send } from '../../model/machine/effects.ts';
import { defineProcess } from '../../model/machine/process.ts';
import type { Reply, Request } from './register-clients.ts';
import { registerSystem } from './register-system.ts';

/** A ballot, ordered by round and then by server. */
type Ballot = readonly [round: number, server: number];

interface Proposal {
  readonly request: number;
  readonly client: string;
  readonly value: string;
}

interface Accepted {
  readonly ballot: Ballot;
  readonly proposal: Proposal;
}

type PeerMessage =
  | { readonly type: 'Prepare'; readonly ballot: Ballot }
  | { readonly type: 'Prepared'; readonly ballot: Ballot; readonly last: Accepted | null }
  | { readonly type: 'Accept'; readonly ballot: Ballot; readonly proposal: Proposal }
  | { readonly type: 'Accepted'; readonly ballot: Ballot }
  | { readonly type: 'Decided'; readonly ballot: Ballot; readonly proposal: Proposal };

type Events = Received<Request> | Received<PeerMessage>;

interface Server {
  readonly id: number;
  readonly name: string;
  readonly others: readonly string[];
  readonly ballot: Ballot;
  readonly proposal: Proposal | null;
  readonly prepares: Readonly<Record<string, Accepted | null>>;
  /** The servers that have accepted the proposal, sorted so that equal sets are equal lists. */
  readonly accepts: readonly string[];
  readonly accepted: Accepted | null;
}

function compareBallots([round, server]: Ballot, [otherRound, otherServer]: Ballot): number {
  return round - otherRound || server - otherServer;
}

function majority({ others }: Server): number {
  return Math.floor((others.length + 1) / 2) + 1;
}

function withPrepare({ prepares }: Server, event: Events): Server['prepares'] {
  return event.type === 'Prepared' ? { ...prepares, [event.from]: event.last } : prepares;
}

function withAccept({ accepts }: Server, from: string): readonly string[] {
  return accepts.includes(from) ? accepts : [...accepts, from].sort();
}

/**
 * Phase 2 of Paxos Made Simple: the proposal of the highest ballot among the promises, or, if none of them
 * reports one, the server's own.
 */
function proposalToAccept(server: Server, event: Events): Proposal {
  let highest: Accepted | null = null;
  for (const last of Object.values(withPrepare(server, event)))
    if (last !== null && (highest === null || compareBallots(last.ballot, highest.ballot) > 0))
      highest = last;
  const proposal = highest === null ? server.proposal : highest.proposal;
  if (proposal === null) throw new Error('invariant broken: no value was proposed');
  return proposal;
}

export const paxosServer = setup({
  types: {
    context: {} as Server,
    input: {} as Pick<Server, 'id' | 'name' | 'others'>,
    events: {} as Events,
    emitted: {} as Effect<PeerMessage | Reply>,
  },
  guards: {
    hasNoProposal: ({ context }) => context.proposal === null,
    isHigherBallot: ({ context, event }) =>
      event.type === 'Prepare' && compareBallots(event.ballot, context.ballot) > 0,
    isNoLowerBallot: ({ context, event }) =>
      event.type === 'Accept' && compareBallots(event.ballot, context.ballot) >= 0,
    isPromise: ({ context, event }) =>
      event.type === 'Prepared' && compareBallots(event.ballot, context.ballot) === 0,
    completesPromises: ({ context, event }) =>
      event.type === 'Prepared' &&
      compareBallots(event.ballot, context.ballot) === 0 &&
      Object.keys(withPrepare(context, event)).length === majority(context),
    isVote: ({ context, event }) =>
      event.type === 'Accepted' && compareBallots(event.ballot, context.ballot) === 0,
    completesVotes: ({ context, event }) =>
      event.type === 'Accepted' &&
      compareBallots(event.ballot, context.ballot) === 0 &&
      withAccept(context, event.from).length === majority(context),
  },
  actions: {
    propose: assign(({ context: { ballot, id, name, accepted }, event }) => {
      if (event.type !== 'Put') return {};
      const { request, from: client, value } = event;
      return {
        proposal: { request, client, value },
        ballot: [ballot[0] + 1, id] as const,
        prepares: { [name]: accepted },
        accepts: [],
      };
    }),
    notePromise: assign(({ context, event }) => ({ prepares: withPrepare(context, event) })),
    choose: assign(({ context, event }) => {
      const proposal = proposalToAccept(context, event);
      return {
        prepares: withPrepare(context, event),
        proposal,
        accepted: { ballot: context.ballot, proposal },
        accepts: withAccept(context, context.name),
      };
    }),
    noteVote: assign(({ context, event }) => ({ accepts: withAccept(context, event.from) })),
    adopt: assign(({ event }) =>
      event.type === 'Accept' || event.type === 'Decided'
        ? {
            ballot: event.ballot,
            accepted: { ballot: event.ballot, proposal: event.proposal },
          }
        : {},
    ),
  },
}).createMachine({
  id: 'paxos-server',
  context: ({ input }) => ({
    ...input,
    ballot: [0, 0],
    proposal: null,
    prepares: {},
    accepts: [],
    accepted: null,
  }),
  initial: 'undecided',
  states: {
    // This state has no transition for a read, so reads stay in flight until a value is decided.
    undecided: {
      on: {
        Put: {
          guard: 'hasNoProposal',
          actions: [
            'propose',
            emit(({ context: { others, ballot } }) => send(others, { type: 'Prepare', ballot })),
          ],
        },
        Prepare: {
          guard: 'isHigherBallot',
          actions: [
            assign({ ballot: ({ event }) => event.ballot }),
            emit(({ context: { ballot, accepted }, event }) =>
              send(event.from, { type: 'Prepared', ballot, last: accepted }),
            ),
          ],
        },
        Prepared: [
          {
            guard: 'completesPromises',
            actions: [
              emit(({ context, event }) =>
                send(context.others, {
                  type: 'Accept',
                  ballot: context.ballot,
                  proposal: proposalToAccept(context, event),
                }),
              ),
              'choose',
            ],
          },
          { guard: 'isPromise', actions: 'notePromise' },
        ],
        Accept: {
          guard: 'isNoLowerBallot',
          actions: [
            'adopt',
            emit(({ event: { from, ballot } }) => send(from, { type: 'Accepted', ballot })),
          ],
        },
        Accepted: [
          {
            guard: 'completesVotes',
            target: 'decided',
            actions: [
              'noteVote',
              emit(({ context: { others, ballot, proposal } }) =>
                send(others, { type: 'Decided', ballot, proposal: proposal as Proposal }),
              ),
              emit(({ context: { proposal } }) => {
                const { client, request } = proposal as Proposal;
                return send(client, { type: 'PutOk', request });
              }),
            ],
          },
          { guard: 'isVote', actions: 'noteVote' },
        ],
        Decided: { target: 'decided', actions: 'adopt' },
      },
    },
    decided: {
      on: {
        Get: {
          actions: emit(({ context: { accepted }, event: { from, request } }) =>
            send(from, { type: 'GetOk', request, value: accepted?.proposal.value ?? null }),
          ),
        },
      },
    },
  },
});

export const paxosActors = registerSystem({
  name: 'calibration/paxos-actors',
  description: 'Single-decree Paxos as servers that pass messages, with clients and history.',
  servers: integer(3, { min: 1, max: 5 }),
  server: (input) => defineProcess({ machine: paxosServer, input }),
  reaches: {
    name: 'a value is read',
    holds: (clients) => clients.some((client) => client.in('finished')),
  },
});
