/**
 * The first coordinator of quorum three-phase commit (Skeen 1982). It commits only when a commit quorum has the
 * pre-commit on disk, and never treats a timeout as proof of a crash.
 */
import { and, assign, emit, setup } from 'xstate';
import {
  type Address,
  type Effect,
  type Received,
  send,
  write,
} from '../../../model/machine/effects.ts';
import { coordinatorActions, coordinatorGuards } from '../steps.ts';
import { senderOf, type VoteCount, withMember } from '../votes.ts';
import type { CoordinatorRecord, Message } from './messages.ts';
import { firstEpoch, type Quorums, type Sites, weightOf } from './quorums.ts';

/** The state recovered from the log after a crash. */
export type RecoveredState = 'pre-commit' | 'commit' | 'abort' | 'nothing';

export interface CoordinatorInput extends Sites, Quorums {
  /** Absent at the first start. */
  readonly recovered?: RecoveredState;
}

export interface CoordinatorContext extends Sites, Quorums, VoteCount {
  /** The participants that have the pre-commit on disk. */
  readonly acknowledged: readonly Address[];
  readonly recovered: RecoveredState | 'fresh';
}

type Event = Received<Message> | { readonly type: 'BEGIN' };

export const coordinator = setup({
  types: {
    context: {} as CoordinatorContext,
    input: {} as CoordinatorInput,
    events: {} as Event,
    emitted: {} as Effect<Message, CoordinatorRecord>,
  },
  guards: {
    ...coordinatorGuards,
    isOfThisEpoch: ({ event }) => event.type === 'ACK' && event.epoch === firstEpoch,
    /**
     * Whether the pre-committed participants reach the commit quorum V_C, so that no abort quorum can form any more.
     */
    commitQuorumAcknowledged: ({ context }) =>
      weightOf(context, context.acknowledged) >= context.commitQuorum,
    foundCommit: ({ context }) => context.recovered === 'commit',
    /** The log ends in `pre-commit`: all voted yes and some may have committed, so the pre-commit phase resumes. */
    foundPreCommit: ({ context }) => context.recovered === 'pre-commit',
    foundAbort: ({ context }) => context.recovered === 'abort',
    /**
     * The log is empty, so no PRE_COMMIT was or will be sent. No participant can commit, and the coordinator aborts.
     */
    foundNothing: ({ context }) => context.recovered === 'nothing',
  },
  actions: {
    ...coordinatorActions<CoordinatorContext, Event>(),
    countYes: assign({
      yes: ({ context, event }) => withMember(context.yes, senderOf(event), context.participants),
    }),
    countNo: assign({
      no: ({ context, event }) => withMember(context.no, senderOf(event), context.participants),
    }),
    /** Persisted before PRE_COMMIT is sent, so a coordinator that recovers without this record has sent none. */
    forcePreCommit: emit(write({ record: 'pre-commit' as const }, 'forced')),
    sendPreCommit: emit(({ context }) =>
      send(
        context.participants.filter((participant) => !context.acknowledged.includes(participant)),
        { type: 'PRE_COMMIT', epoch: firstEpoch },
      ),
    ),
    /**
     * Queries the participants that have acknowledged PRE_COMMIT, since they may have learnt the decision from an
     * elected coordinator.
     */
    inquireOfAcknowledged: emit(({ context }) => send(context.acknowledged, { type: 'INQUIRE' })),
    countAcknowledgement: assign({
      acknowledged: ({ context, event }) =>
        withMember(context.acknowledged, senderOf(event), context.participants),
    }),
  },
  delays: { voteTimeout: 100, resend: 50 },
}).createMachine({
  id: 'coordinator',
  context: ({ input }) => ({
    ...input,
    yes: [],
    no: [],
    acknowledged: [],
    recovered: input.recovered ?? 'fresh',
  }),
  initial: 'starting',
  states: {
    starting: {
      always: [
        { guard: 'foundCommit', target: 'committed', actions: ['markCommit', 'sendCommit'] },
        { guard: 'foundAbort', target: 'aborted', actions: ['markAbort', 'sendAbort'] },
        { guard: 'foundPreCommit', target: 'preCommitting' },
        {
          guard: 'foundNothing',
          target: 'aborted',
          actions: ['forceAbort', 'markAbort', 'returnAbort', 'sendAbort'],
        },
        { target: 'idle' },
      ],
    },
    idle: { on: { BEGIN: { target: 'collecting', actions: 'requestVotes' } } },
    collecting: {
      always: [
        {
          guard: and(['allVotesIn', 'allVotedYes']),
          target: 'preCommitting',
          actions: 'forcePreCommit',
        },
        {
          guard: 'allVotesIn',
          target: 'aborted',
          actions: ['forceAbort', 'markAbort', 'returnAbort', 'sendAbort'],
        },
      ],
      on: {
        VOTE: [
          { guard: and(['isFirstVote', 'isYes']), actions: 'countYes' },
          { guard: 'isFirstVote', actions: 'countNo' },
        ],
        /** The participants suspected this coordinator and aborted through the termination protocol. */
        ABORT: { target: 'aborted', actions: ['forceAbort', 'markAbort', 'returnAbort'] },
      },
      /** No participant is pre-committed yet, so a premature timeout is safe. */
      after: {
        voteTimeout: {
          target: 'aborted',
          actions: ['forceAbort', 'markAbort', 'returnAbort', 'sendAbort'],
        },
      },
    },
    /** No timeout ends this state: silent participants may follow another coordinator, which will send the decision. */
    preCommitting: {
      initial: 'sending',
      always: {
        guard: 'commitQuorumAcknowledged',
        target: 'committed',
        actions: ['forceCommit', 'markCommit', 'returnCommit', 'sendCommit'],
      },
      on: {
        ACK: { guard: 'isOfThisEpoch', actions: 'countAcknowledgement' },
        COMMIT: { target: 'committed', actions: ['forceCommit', 'markCommit', 'returnCommit'] },
        ABORT: { target: 'aborted', actions: ['forceAbort', 'markAbort', 'returnAbort'] },
      },
      states: {
        sending: {
          entry: 'sendPreCommit',
          after: {
            resend: { target: 'sending', reenter: true, actions: 'inquireOfAcknowledged' },
          },
        },
      },
    },
    committed: {
      on: { INQUIRE: { actions: 'tellCommit' } },
    },
    aborted: {
      on: {
        /** The client's request arrives after a crash has already aborted the transaction. */
        BEGIN: { actions: 'returnAbort' },
        VOTE: { guard: 'isYes', actions: 'tellAbort' },
        INQUIRE: { actions: 'tellAbort' },
      },
    },
  },
});
