/**
 * The first coordinator of three-phase commit (Skeen 1981; Bernstein, Hadzilacos and Goodman 1987, section
 * 7.5). Every rule is a named guard or action.
 */
import { and, assign, emit, setup } from 'xstate';
import { type Address, type Effect, type Received, send } from '../../../model/machine/effects.ts';
import type { Decision } from '../properties.ts';
import { coordinatorActions, coordinatorGuards } from '../steps.ts';
import { senderOf, type VoteCount, withMember } from '../votes.ts';
import type { CoordinatorRecord, Message } from './messages.ts';
import { lastSiteToFail, type RecoveredSites, type Sites } from './termination.ts';

export interface CoordinatorInput extends Sites {
  /** The state recovered from the log after a crash; absent at the first start. */
  readonly recovered?: Decision | 'undecided';
}

export interface CoordinatorContext extends Sites, VoteCount {
  /** The participants that have not acknowledged PRE_COMMIT yet. */
  readonly awaiting: readonly Address[];
  /**
   * Empty unless this site has recovered in doubt. Then it holds the epoch and UP set of every site that is known to
   * have recovered in doubt, including this one.
   */
  readonly returned: RecoveredSites;
  readonly recovered: Decision | 'undecided' | 'fresh';
}

type Event = Received<Message> | { readonly type: 'BEGIN' };

const allSites = ({ coordinator, participants }: Sites): readonly Address[] => [
  coordinator,
  ...participants,
];

export const coordinator = setup({
  types: {
    context: {} as CoordinatorContext,
    input: {} as CoordinatorInput,
    events: {} as Event,
    emitted: {} as Effect<Message, CoordinatorRecord>,
  },
  guards: {
    ...coordinatorGuards,
    /** Rule 3: all operational participants are committable. */
    allAcknowledged: ({ context }) => context.awaiting.length === 0,
    isOfThisEpoch: ({ event }) => event.type === 'ACK' && event.epoch === 0,
    /**
     * Whether this site may decide after a total failure: the last site to fail is back, and this site has the highest
     * epoch.
     */
    isSenior: ({ context }) => lastSiteToFail(context, context.returned) === context.coordinator,
    foundCommit: ({ context }) => context.recovered === 'commit',
    foundAbort: ({ context }) => context.recovered === 'abort',
    foundNothing: ({ context }) => context.recovered === 'undecided',
  },
  actions: {
    ...coordinatorActions<CoordinatorContext, Event>(),
    countYes: assign({
      yes: ({ context, event }) => withMember(context.yes, senderOf(event), context.participants),
    }),
    countNo: assign({
      no: ({ context, event }) => withMember(context.no, senderOf(event), context.participants),
    }),
    awaitEveryone: assign({ awaiting: ({ context }) => context.participants }),
    sendPreCommit: emit(({ context }) => send(context.awaiting, { type: 'PRE_COMMIT', epoch: 0 })),
    /** Stops waiting for a site that has acknowledged, or has reported that it crashed. */
    awaitNoLonger: assign({
      awaiting: ({ context, event }) => context.awaiting.filter((site) => site !== senderOf(event)),
    }),
    /** Recovers with epoch 0 and a full UP set, since the first coordinator logs no failures or elections. */
    beginRecovery: assign({
      returned: ({ context }) => ({
        [context.coordinator]: { epoch: 0, up: allSites(context) },
      }),
    }),
    announceRecovery: emit(({ context }) =>
      send(context.participants, { type: 'RECOVERING', epoch: 0, up: allSites(context) }),
    ),
    answerRecovering: emit(({ context, event }) =>
      send(senderOf(event), { type: 'RECOVERING', epoch: 0, up: allSites(context) }),
    ),
    noteReturned: assign({
      returned: ({ context, event }) =>
        event.type === 'RECOVERING'
          ? { ...context.returned, [event.from]: { epoch: event.epoch, up: event.up } }
          : context.returned,
    }),
  },
  delays: { voteTimeout: 100, ackTimeout: 200, resend: 30, announce: 100 },
}).createMachine({
  id: 'coordinator',
  context: ({ input }) => ({
    coordinator: input.coordinator,
    participants: input.participants,
    yes: [],
    no: [],
    awaiting: [],
    returned: {},
    recovered: input.recovered ?? 'fresh',
  }),
  initial: 'starting',
  states: {
    starting: {
      always: [
        { guard: 'foundCommit', target: 'committed', actions: ['markCommit', 'sendCommit'] },
        { guard: 'foundAbort', target: 'aborted', actions: ['markAbort', 'sendAbort'] },
        { guard: 'foundNothing', target: 'recovering', actions: 'beginRecovery' },
        { target: 'idle' },
      ],
    },
    idle: { on: { BEGIN: { target: 'collecting', actions: 'requestVotes' } } },
    collecting: {
      always: [
        {
          guard: and(['allVotesIn', 'allVotedYes']),
          target: 'preCommitting',
          actions: 'awaitEveryone',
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
      },
      /** Rule 1: no participant is committable yet, so a premature timeout is safe. */
      after: {
        voteTimeout: {
          target: 'aborted',
          actions: ['forceAbort', 'markAbort', 'returnAbort', 'sendAbort'],
        },
      },
    },
    preCommitting: {
      initial: 'sending',
      always: {
        guard: 'allAcknowledged',
        target: 'committed',
        actions: ['forceCommit', 'markCommit', 'returnCommit', 'sendCommit'],
      },
      on: {
        ACK: { guard: 'isOfThisEpoch', actions: 'awaitNoLonger' },
        RECOVERING: { actions: 'awaitNoLonger' },
      },
      /** Rule 3: silent participants are presumed crashed, which is safe only with a perfect failure detector. */
      after: {
        ackTimeout: {
          target: 'committed',
          actions: ['forceCommit', 'markCommit', 'returnCommit', 'sendCommit'],
        },
      },
      states: {
        sending: {
          entry: 'sendPreCommit',
          after: { resend: { target: 'sending', reenter: true } },
        },
      },
    },
    /**
     * Rule 6: the coordinator queries the other sites. Either those that stayed up have decided without it, or all have
     * failed and the last one to fail determines the decision.
     */
    recovering: {
      initial: 'asking',
      always: {
        guard: 'isSenior',
        target: 'aborted',
        actions: ['forceAbort', 'markAbort', 'returnAbort', 'sendAbort'],
      },
      on: {
        COMMIT: { target: 'committed', actions: ['forceCommit', 'markCommit', 'returnCommit'] },
        ABORT: { target: 'aborted', actions: ['forceAbort', 'markAbort', 'returnAbort'] },
        RECOVERING: { actions: 'noteReturned' },
        INQUIRE: { actions: 'answerRecovering' },
      },
      states: {
        asking: {
          entry: 'announceRecovery',
          after: { announce: { target: 'asking', reenter: true } },
        },
      },
    },
    committed: {
      on: {
        INQUIRE: { actions: 'tellCommit' },
        RECOVERING: { actions: 'tellCommit' },
      },
    },
    aborted: {
      on: {
        /** The client's request arrives after a crash has already aborted the transaction. */
        BEGIN: { actions: 'returnAbort' },
        VOTE: { guard: 'isYes', actions: 'tellAbort' },
        INQUIRE: { actions: 'tellAbort' },
        RECOVERING: { actions: 'tellAbort' },
      },
    },
  },
});

/** The input after a restart: the decision on disk, if there is one. */
export function recoveredCoordinator(
  records: readonly CoordinatorRecord[],
  { coordinator: self, participants }: CoordinatorInput,
): CoordinatorInput {
  return { coordinator: self, participants, recovered: records.at(-1)?.record ?? 'undecided' };
}
