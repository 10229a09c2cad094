/**
 * A Paxos Commit participant, the resource manager of Gray and Lamport (2006). It proposes in ballot 0 of its own
 * consensus instance, and then follows the outcome of all instances.
 */
import { assign, emit, not, setup } from 'xstate';
import {
  type Address,
  type Effect,
  mark,
  type Received,
  send,
  write,
} from '../../../model/machine/effects.ts';
import { isChosen, quorumOf, type Sites } from './ballots.ts';
import type { Message, ParticipantRecord, Value, Values } from './messages.ts';

export interface ParticipantInput extends Sites {
  readonly self: Address;
  /** Whether the initiator's vote also starts the transaction, so that it sends no separate BEGIN_COMMIT. */
  readonly beginsByVote: boolean;
  /** The state recovered from the log after a crash; absent at the first start. */
  readonly recovered?: 'prepared' | 'commit' | 'abort' | 'nothing';
}

export interface ParticipantContext extends Omit<ParticipantInput, 'recovered'> {
  /** Whether the participant has proposed `prepared`. If so, it must never propose `aborted` in ballot 0. */
  readonly hasPromised: boolean;
  /** The index of the leader that receives the next inquiry. */
  readonly turn: number;
  /**
   * The values that each acceptor has accepted in ballot 0. Used only if acceptors send their 2b directly to
   * participants.
   */
  readonly accepted: Readonly<Record<Address, Values>>;
  readonly recovered: 'prepared' | 'commit' | 'abort' | 'nothing' | 'fresh';
}

/** CAN_COMMIT and CANNOT_COMMIT are a nondeterministic choice: the result of the participant's local work. */
type Event =
  | Received<Message>
  | { readonly type: 'BEGIN' }
  | { readonly type: 'CAN_COMMIT' }
  | { readonly type: 'CANNOT_COMMIT' };

/** Sends the vote as the 2a of ballot 0, directly to F + 1 acceptors, which is enough without failures. */
const sendVote = ({ self, acceptors }: ParticipantContext, value: Value) =>
  send(acceptors.slice(0, quorumOf(acceptors.length)), {
    type: 'PHASE_2A' as const,
    ballot: 0,
    values: { [self]: value },
  });
const isValueChosen = (
  { accepted, acceptors }: ParticipantContext,
  instance: Address,
  value: Value,
): boolean => isChosen(accepted, quorumOf(acceptors.length), instance, value);

export const participant = setup({
  types: {
    context: {} as ParticipantContext,
    input: {} as ParticipantInput,
    events: {} as Event,
    emitted: {} as Effect<Message, ParticipantRecord>,
  },
  guards: {
    isInitiator: ({ context }) => context.self === context.participants[0],
    beginsByVote: ({ context }) => context.beginsByVote,
    foundPrepared: ({ context }) => context.recovered === 'prepared',
    foundCommit: ({ context }) => context.recovered === 'commit',
    /**
     * Without a `prepared` record this participant never proposed `prepared`, so its instance cannot choose that value.
     */
    foundAbortOrNothing: ({ context }) =>
      context.recovered === 'abort' || context.recovered === 'nothing',
    hasPromised: ({ context }) => context.hasPromised,
    /** A participant that has proposed `prepared` must not decide unilaterally, even after a timeout. */
    mayDecideAlone: () => false,
    isBallotZero: ({ event }) => event.type === 'PHASE_2B' && event.ballot === 0,
    allPrepared: ({ context }) =>
      context.participants.every((instance) => isValueChosen(context, instance, 'prepared')),
    someAborted: ({ context }) =>
      context.participants.some((instance) => isValueChosen(context, instance, 'aborted')),
  },
  actions: {
    beginCommit: emit(({ context }) => send(context.leaders.slice(0, 1), { type: 'BEGIN_COMMIT' })),
    /** Persisted before the vote is sent, so that the promise survives a crash. */
    forcePrepared: emit(write({ record: 'prepared' as const }, 'forced')),
    notePromise: assign({ hasPromised: true }),
    markVotedYes: emit(mark('voted', { yes: true })),
    markVotedNo: emit(mark('voted', { yes: false })),
    markUncertain: emit(mark('uncertain')),
    markCertain: emit(mark('certain')),
    proposePrepared: emit(({ context }) => sendVote(context, 'prepared')),
    proposeAborted: emit(({ context }) => sendVote(context, 'aborted')),
    /** A timeout only triggers an inquiry, to each leader in turn. */
    inquire: emit(({ context }) =>
      send(context.leaders[context.turn] as Address, { type: 'INQUIRE' }),
    ),
    nextTurn: assign({ turn: ({ context }) => (context.turn + 1) % context.leaders.length }),
    noteAccepted: assign({
      accepted: ({ context, event }) =>
        event.type === 'PHASE_2B'
          ? {
              ...context.accepted,
              [event.from]: { ...context.accepted[event.from], ...event.values },
            }
          : context.accepted,
    }),
    forget: assign({ accepted: {}, turn: 0 }),
    /** Not forced: after a crash the participant inquires again, and the acceptors have the decision. */
    writeCommit: emit(write({ record: 'commit' as const }, 'unforced')),
    writeAbort: emit(write({ record: 'abort' as const }, 'unforced')),
    markCommit: emit(mark('decided', { decision: 'commit' })),
    markAbort: emit(mark('decided', { decision: 'abort' })),
    returnCommit: emit(mark('returned', { decision: 'commit' })),
    returnAbort: emit(mark('returned', { decision: 'abort' })),
  },
  delays: { patience: 200, doubt: 150 },
}).createMachine({
  id: 'participant',
  context: ({ input }) => ({
    self: input.self,
    participants: input.participants,
    acceptors: input.acceptors,
    leaders: input.leaders,
    beginsByVote: input.beginsByVote,
    hasPromised: input.recovered !== undefined && input.recovered !== 'nothing',
    turn: 0,
    accepted: {},
    recovered: input.recovered ?? 'fresh',
  }),
  initial: 'starting',
  states: {
    starting: {
      always: [
        { guard: 'foundPrepared', target: 'prepared', actions: ['markVotedYes', 'markUncertain'] },
        { guard: 'foundCommit', target: 'committed', actions: ['markCertain', 'markCommit'] },
        { guard: 'foundAbortOrNothing', target: 'aborted', actions: ['markCertain', 'markAbort'] },
        { guard: 'isInitiator', target: 'idle' },
        { target: 'working' },
      ],
    },
    /** The initiator starts on its client's request. */
    idle: {
      on: {
        BEGIN: [
          { guard: 'beginsByVote', target: 'voting' },
          { target: 'voting', actions: 'beginCommit' },
        ],
        ABORT: { target: 'aborted', actions: 'markAbort' },
      },
    },
    working: {
      on: {
        PREPARE: 'voting',
        ABORT: { target: 'aborted', actions: 'markAbort' },
      },
      /** Before it votes, it may abort unilaterally. */
      after: { patience: { target: 'aborted', actions: 'markAbort' } },
    },
    voting: {
      on: {
        CAN_COMMIT: {
          target: 'prepared',
          actions: [
            'forcePrepared',
            'notePromise',
            'markVotedYes',
            'markUncertain',
            'proposePrepared',
          ],
        },
        CANNOT_COMMIT: {
          target: 'aborting',
          actions: ['markVotedNo', 'markAbort', 'proposeAborted'],
        },
        ABORT: { target: 'aborting', actions: 'markAbort' },
      },
    },
    /** In doubt: it has promised to commit, so it holds its locks until it learns the decision. */
    prepared: {
      always: [
        {
          guard: 'allPrepared',
          target: 'committing',
          actions: ['forget', 'markCertain', 'writeCommit', 'markCommit'],
        },
        {
          guard: 'someAborted',
          target: 'aborting',
          actions: ['forget', 'markCertain', 'writeAbort', 'markAbort'],
        },
      ],
      on: {
        COMMIT: {
          target: 'committing',
          actions: ['forget', 'markCertain', 'writeCommit', 'markCommit'],
        },
        ABORT: {
          target: 'aborting',
          actions: ['forget', 'markCertain', 'writeAbort', 'markAbort'],
        },
        PHASE_2B: { guard: 'isBallotZero', actions: 'noteAccepted' },
        /** A repeated PREPARE means that the vote was lost or the request was duplicated, so it votes again. */
        PREPARE: { actions: 'proposePrepared' },
      },
      after: {
        doubt: [
          { guard: 'mayDecideAlone', target: 'aborting', actions: ['markCertain', 'markAbort'] },
          { target: 'prepared', reenter: true, actions: ['inquire', 'nextTurn'] },
        ],
      },
    },
    committing: {
      always: [
        { guard: 'isInitiator', target: 'committed', actions: 'returnCommit' },
        { target: 'committed' },
      ],
    },
    aborting: {
      always: [
        { guard: 'isInitiator', target: 'aborted', actions: 'returnAbort' },
        { target: 'aborted' },
      ],
    },
    /** A decision is final. */
    committed: {},
    aborted: {
      on: {
        /** The client's request arrives after a crash has already aborted the transaction. */
        BEGIN: { actions: 'returnAbort' },
        /** A late vote request gets a no vote, unless the participant has already proposed `prepared`. */
        PREPARE: { guard: not('hasPromised'), actions: 'proposeAborted' },
      },
    },
  },
});
