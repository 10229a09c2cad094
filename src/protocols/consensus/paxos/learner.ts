/**
 * A Paxos learner, which counts votes. Its state is volatile: a chosen value stays chosen, so after a crash it learns
 * the same value again by querying the others.
 */
import { assign, emit, setup } from 'xstate';
import {
  type Address,
  type Effect,
  mark,
  type Received,
  send,
} from '../../../model/machine/effects.ts';
import type { Ballot, Message, Value } from './messages.ts';

export interface LearnerInput {
  /** The number of votes in one ballot that choose a value. */
  readonly phase2Quorum: number;
  /** The acceptors and learners that it queries; empty on a proposer's node. */
  readonly asks: readonly Address[];
  /** The proposer on the same node, which this learner informs, if there is one. */
  readonly proposer: Address | null;
}

/** The votes of one ballot. */
export interface BallotVotes {
  readonly ballot: Ballot;
  readonly value: Value;
  /** The acceptors that have voted, sorted. Each counts once, however often its vote arrives. */
  readonly acceptors: readonly Address[];
}

export interface LearnerContext extends LearnerInput {
  /** The vote counts of each ballot, lowest ballot first. */
  readonly counts: readonly BallotVotes[];
  /** The chosen value, once it is learnt. */
  readonly value: Value | null;
}

type Event = Received<Message>;

/** Adds one vote to the counts. */
function addVote(
  counts: readonly BallotVotes[],
  { ballot, value, from }: Extract<Event, { readonly type: '2b' }>,
): readonly BallotVotes[] {
  const before = counts.find((tally) => tally.ballot === ballot);
  const voters = before?.acceptors ?? [];
  const acceptors = voters.includes(from) ? voters : [...voters, from].sort();
  const others = counts.filter((tally) => tally.ballot !== ballot);
  return [...others, { ballot, value, acceptors }].sort((a, b) => a.ballot - b.ballot);
}

const chosenBallot = ({ counts, phase2Quorum }: LearnerContext): BallotVotes | undefined =>
  counts.find(({ acceptors }) => acceptors.length >= phase2Quorum);

export const learner = setup({
  types: {
    context: {} as LearnerContext,
    input: {} as LearnerInput,
    events: {} as Event,
    emitted: {} as Effect<Message>,
  },
  guards: {
    /** A phase 2 quorum of distinct acceptors has voted in one ballot. */
    hasPhase2Quorum: ({ context }) => chosenBallot(context) !== undefined,
    mayAsk: ({ context }) => context.asks.length > 0,
  },
  actions: {
    countVote: assign({
      counts: ({ context, event }) =>
        event.type === '2b' ? addVote(context.counts, event) : context.counts,
    }),
    learnFromVotes: assign({
      value: ({ context }) => chosenBallot(context)?.value ?? null,
      counts: [],
    }),
    learnFromOther: assign({
      value: ({ event }) => (event.type === 'LEARNT' ? event.value : null),
      counts: [],
    }),
    markDecided: emit(({ context }) => mark('decided', { value: context.value })),
    tellProposer: emit(({ context }) =>
      send(context.proposer ?? [], { type: 'LEARNT', value: context.value as Value }),
    ),
    inquire: emit(({ context }) => send(context.asks, { type: 'INQUIRE' })),
    tell: emit(({ context, event }) =>
      send(event.from, { type: 'LEARNT', value: context.value as Value }),
    ),
  },
  delays: { inquiry: 100 },
}).createMachine({
  id: 'learner',
  context: ({ input }) => ({ ...input, counts: [], value: null }),
  initial: 'waiting',
  states: {
    waiting: {
      initial: 'listening',
      always: {
        guard: 'hasPhase2Quorum',
        target: 'learnt',
        actions: ['learnFromVotes', 'markDecided', 'tellProposer'],
      },
      on: {
        '2b': { actions: 'countVote' },
        LEARNT: { target: 'learnt', actions: ['learnFromOther', 'markDecided', 'tellProposer'] },
      },
      states: {
        listening: { always: { guard: 'mayAsk', target: 'asking' } },
        asking: {
          after: { inquiry: { target: 'asking', reenter: true, actions: 'inquire' } },
        },
      },
    },
    learnt: { on: { INQUIRE: { actions: 'tell' } } },
  },
});
