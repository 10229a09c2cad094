/**
 * A Paxos acceptor (Lamport, Paxos Made Simple, 2001). It persists each promise and each vote before it sends it, so
 * both survive a crash.
 */
import { assign, emit, setup } from 'xstate';
import {
  type Address,
  type Effect,
  mark,
  type Received,
  send,
  write,
} from '../../../model/machine/effects.ts';
import { ownerOf } from './ballots.ts';
import type { AcceptorRecord, Ballot, Message, Vote } from './messages.ts';

export interface AcceptorInput {
  /** The learners that are sent every vote. */
  readonly learners: readonly Address[];
  /** The learner on each proposer's node, by proposer index. It receives the votes of that proposer's ballots. */
  readonly ownLearners: readonly Address[];
  /** The state recovered from the log after a crash; absent at the first start. */
  readonly recovered?: { readonly maxBal: Ballot; readonly vote: Vote | null };
}

export interface AcceptorContext {
  readonly learners: readonly Address[];
  readonly ownLearners: readonly Address[];
  /** The highest ballot promised or voted in; 0 if none. */
  readonly maxBal: Ballot;
  /** The acceptor's last vote (maxVBal and maxVal in Lamport's specification); null before the first. */
  readonly vote: Vote | null;
}

type Event = Received<Message>;

/**
 * The learners that receive a ballot's votes: all of `learners`, plus the learner on the node of the ballot's proposer.
 */
function learnersOfBallot(
  { learners, ownLearners }: AcceptorContext,
  ballot: Ballot,
): readonly Address[] {
  const ownerLearner = ownLearners[ownerOf(ballot, ownLearners.length) - 1] as Address;
  return learners.includes(ownerLearner) ? learners : [ownerLearner, ...learners];
}

export const acceptor = setup({
  types: {
    context: {} as AcceptorContext,
    input: {} as AcceptorInput,
    events: {} as Event,
    emitted: {} as Effect<Message, AcceptorRecord>,
  },
  guards: {
    /** The promise rule: a ballot higher than any promised. */
    mayPromise: ({ context, event }) => event.type === '1a' && event.ballot > context.maxBal,
    /** Whether this ballot is already promised, so that a duplicated or retransmitted 1a gets the same response. */
    hasPromised: ({ context, event }) => event.type === '1a' && event.ballot === context.maxBal,
    /** The accept rule, P1a: no higher ballot has been promised. */
    mayVote: ({ context, event }) => event.type === '2a' && event.ballot >= context.maxBal,
    /** Whether the acceptor has already cast this vote, because the 2a is a duplicate or retransmission. */
    hasVotedSo: ({ context, event }) =>
      event.type === '2a' &&
      event.ballot === context.vote?.ballot &&
      event.value === context.vote.value &&
      event.ballot === context.maxBal,
    hasVoted: ({ context }) => context.vote !== null,
  },
  actions: {
    promise: assign({
      maxBal: ({ context, event }) => ('ballot' in event ? event.ballot : context.maxBal),
    }),
    /** Persisted before 1b is sent, so that the promise survives a crash. */
    forcePromise: emit(({ context }) =>
      write({ record: 'promise' as const, ballot: context.maxBal }, 'forced'),
    ),
    send1b: emit(({ context, event }) =>
      send(event.from, { type: '1b', ballot: context.maxBal, vote: context.vote }),
    ),
    vote: assign(({ context, event }) =>
      event.type === '2a'
        ? { maxBal: event.ballot, vote: { ballot: event.ballot, value: event.value } }
        : context,
    ),
    /** Persisted before 2b is sent, so that the vote survives a crash. */
    forceVote: emit(({ context }) =>
      write({ record: 'vote' as const, ...(context.vote as Vote) }, 'forced'),
    ),
    markVoted: emit(({ context }) => mark('voted', context.vote)),
    send2b: emit(({ context }) => {
      const vote = context.vote as Vote;
      return send(learnersOfBallot(context, vote.ballot), { type: '2b', ...vote });
    }),
    refuse: emit(({ context, event }) =>
      send(event.from, {
        type: 'NACK',
        ballot: 'ballot' in event ? event.ballot : 0,
        promised: context.maxBal,
      }),
    ),
    tellVote: emit(({ context, event }) =>
      send(event.from, { type: '2b', ...(context.vote as Vote) }),
    ),
  },
}).createMachine({
  id: 'acceptor',
  context: ({ input: { learners, ownLearners, recovered } }) => ({
    learners,
    ownLearners,
    maxBal: recovered?.maxBal ?? 0,
    vote: recovered?.vote ?? null,
  }),
  initial: 'starting',
  states: {
    /** Emits the `voted` mark again after a restart, in case the crash came between the forced write and the mark. */
    starting: {
      always: [
        { guard: 'hasVoted', target: 'answering', actions: 'markVoted' },
        { target: 'answering' },
      ],
    },
    answering: {
      on: {
        '1a': [
          { guard: 'mayPromise', actions: ['promise', 'forcePromise', 'send1b'] },
          { guard: 'hasPromised', actions: 'send1b' },
          { actions: 'refuse' },
        ],
        '2a': [
          { guard: 'hasVotedSo', actions: 'send2b' },
          { guard: 'mayVote', actions: ['vote', 'forceVote', 'markVoted', 'send2b'] },
          { actions: 'refuse' },
        ],
        /** A learner requests votes that it has missed. */
        INQUIRE: { guard: 'hasVoted', actions: 'tellVote' },
      },
    },
  },
});

/** Recovers an acceptor's highest ballot and last vote from its disk. */
export function recoveredAcceptor(
  records: readonly AcceptorRecord[],
): NonNullable<AcceptorInput['recovered']> {
  let maxBal = 0;
  let vote: Vote | null = null;
  for (const entry of records) {
    maxBal = Math.max(maxBal, entry.ballot);
    if (entry.record === 'vote') vote = { ballot: entry.ballot, value: entry.value };
  }
  return { maxBal, vote };
}
