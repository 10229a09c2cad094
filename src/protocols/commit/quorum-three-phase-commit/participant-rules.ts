/**
 * The context, guards and actions of a quorum three-phase commit participant (Skeen 1982). E3PC replaces four of the
 * guards. The statechart is in participant.ts.
 */
import { assign, emit, setup } from 'xstate';
import {
  type Address,
  type Effect,
  type Received,
  send,
  write,
} from '../../../model/machine/effects.ts';
import type { Decision } from '../properties.ts';
import { participantActions, participantGuards } from '../steps.ts';
import { senderOf } from '../votes.ts';
import type { DurablePhase, Message, ParticipantRecord, Report } from './messages.ts';
import {
  firstEpoch,
  leaderOf,
  nextEpochOf,
  type Quorums,
  type Sites,
  weightOf,
} from './quorums.ts';
import { quorumRules, type Reports } from './rules.ts';

/** The durable state of a participant in doubt. */
export interface InDoubtState {
  readonly standing: DurablePhase;
  /** The epoch of its last move to pre-commit or pre-abort; 0: never. */
  readonly attempt: number;
  /** The highest epoch that the participant has joined. */
  readonly epoch: number;
}

/** The state recovered from the log after a crash. */
export type Recovered =
  { readonly found: Decision | 'nothing' } | ({ readonly found: 'doubt' } & InDoubtState);

export interface ParticipantInput extends Sites, Quorums {
  readonly self: Address;
  /** The maximum number of epochs after the first. This bound makes asynchronous checks finite. */
  readonly elections: number;
  /** Absent at the first start. */
  readonly recovered?: Recovered;
}

export interface ParticipantContext extends Sites, Quorums, InDoubtState {
  readonly self: Address;
  readonly elections: number;
  /** As elected coordinator: the reported states, including its own. */
  readonly reports: Reports;
  /** As elected coordinator: the participants that have acknowledged the pre-commit or pre-abort. */
  readonly acknowledged: readonly Address[];
  readonly found: Recovered['found'] | 'fresh';
}

/** CAN_COMMIT and CANNOT_COMMIT are a nondeterministic choice: the result of the participant's local work. */
type Event =
  Received<Message> | { readonly type: 'CAN_COMMIT' } | { readonly type: 'CANNOT_COMMIT' };

const peers = ({ self, participants }: ParticipantContext): readonly Address[] =>
  participants.filter((participant) => participant !== self);
const otherSites = (context: ParticipantContext): readonly Address[] => [
  context.coordinator,
  ...peers(context),
];
const unacknowledged = (context: ParticipantContext): readonly Address[] =>
  peers(context).filter((participant) => !context.acknowledged.includes(participant));
const isReported = (context: ParticipantContext, phase: Report['standing']): boolean =>
  Object.values(context.reports).some((report) => report.standing === phase);

export const participantRules = setup({
  types: {
    context: {} as ParticipantContext,
    input: {} as ParticipantInput,
    events: {} as Event,
    emitted: {} as Effect<Message, ParticipantRecord>,
  },
  guards: {
    ...participantGuards,
    /** After an election, messages of lower epochs are rejected. */
    isCurrent: ({ context, event }) => 'epoch' in event && event.epoch >= context.epoch,
    isLater: ({ context, event }) => 'epoch' in event && event.epoch > context.epoch,
    isOfThisEpoch: ({ context, event }) => 'epoch' in event && event.epoch === context.epoch,
    leads: ({ context }) => leaderOf(context, context.epoch) === context.self,
    mayElect: ({ context }) =>
      nextEpochOf(context, context.self, context.epoch) <= firstEpoch + context.elections,
    allAnswered: ({ context }) =>
      Object.keys(context.reports).length === context.participants.length,
    someCommitted: ({ context }) => isReported(context, 'committed'),
    /** Some participant reports `aborted`: it either never voted yes or knows that the decision is abort. */
    someAborted: ({ context }) => isReported(context, 'aborted'),
    /**
     * At least one participant is pre-committed, and the pre-committed and waiting ones reach the commit quorum V_C.
     */
    commitRuleHolds: ({ context }) => quorumRules.commits(context.reports, context),
    /** The pre-aborted and waiting participants together reach the abort quorum V_A. */
    abortRuleHolds: ({ context }) => quorumRules.aborts(context.reports, context),
    /** A pre-aborted participant never becomes pre-committed, nor the reverse. */
    mayPreCommit: ({ context }) => context.standing !== 'pre-aborted',
    mayPreAbort: ({ context }) => context.standing !== 'pre-committed',
    /** Whether the participant has already persisted the pre-commit or pre-abort of the message's epoch. */
    hasMoved: ({ context, event }) => 'epoch' in event && event.epoch === context.attempt,
    acknowledgesPreCommit: ({ event }) =>
      event.type === 'ACK' && event.standing === 'pre-committed',
    acknowledgesPreAbort: ({ event }) => event.type === 'ACK' && event.standing === 'pre-aborted',
    commitQuorumAcknowledged: ({ context }) =>
      weightOf(context, context.acknowledged) >= context.commitQuorum,
    abortQuorumAcknowledged: ({ context }) =>
      weightOf(context, context.acknowledged) >= context.abortQuorum,
  },
  actions: {
    ...participantActions<ParticipantContext, Event>(),
    /**
     * Used once the bound on elections is reached: queries all sites for the decision, since the leader may be down.
     */
    inquireOfEverybody: emit(({ context }) => send(otherSites(context), { type: 'INQUIRE' })),
    /** The first coordinator takes no part in elections, but may know the decision. */
    inquireOfCoordinator: emit(({ context }) => send(context.coordinator, { type: 'INQUIRE' })),
    electSelf: assign({
      epoch: ({ context }) => nextEpochOf(context, context.self, context.epoch),
    }),
    join: assign({ epoch: ({ context, event }) => epochOf(event, context) }),
    /**
     * Persisted before any request or response, so that after a crash it never reuses an epoch or returns to a lower
     * one.
     */
    forceElected: emit(({ context }) =>
      write({ record: 'elected' as const, epoch: context.epoch }, 'forced'),
    ),
    reportState: emit(({ context, event }) => sendReport(event, context.standing, context.attempt)),
    reportCommitted: emit(({ context, event }) => sendReport(event, 'committed', context.attempt)),
    reportAborted: emit(({ context, event }) => sendReport(event, 'aborted', context.attempt)),
    reportSelf: assign({
      reports: ({ context: { self, standing, attempt } }) => ({ [self]: { standing, attempt } }),
    }),
    requestStates: emit(({ context }) =>
      send(peers(context), { type: 'STATE_REQUEST', epoch: context.epoch }),
    ),
    collect: assign({
      reports: ({ context, event }) =>
        event.type === 'STATE'
          ? withReport(context, event.from, { standing: event.standing, attempt: event.attempt })
          : context.reports,
    }),
    becomePreCommitted: assign({
      standing: 'pre-committed',
      attempt: ({ context, event }) => epochOf(event, context),
    }),
    becomePreAborted: assign({
      standing: 'pre-aborted',
      attempt: ({ context, event }) => epochOf(event, context),
    }),
    forcePreCommit: emit(({ context }) =>
      write({ record: 'pre-commit' as const, epoch: context.epoch }, 'forced'),
    ),
    forcePreAbort: emit(({ context }) =>
      write({ record: 'pre-abort' as const, epoch: context.epoch }, 'forced'),
    ),
    acknowledge: emit(({ context, event }) =>
      send(senderOf(event), { type: 'ACK', epoch: context.epoch, standing: context.standing }),
    ),
    sendPreCommit: emit(({ context }) =>
      send(unacknowledged(context), { type: 'PRE_COMMIT', epoch: context.epoch }),
    ),
    sendPreAbort: emit(({ context }) =>
      send(unacknowledged(context), { type: 'PRE_ABORT', epoch: context.epoch }),
    ),
    /**
     * Queries the participants that have acknowledged, since they may have learnt the decision from a later
     * coordinator.
     */
    inquireOfAcknowledged: emit(({ context }) =>
      send(
        peers(context).filter((participant) => context.acknowledged.includes(participant)),
        { type: 'INQUIRE' },
      ),
    ),
    countSelf: assign({ acknowledged: ({ context }) => [context.self] }),
    countAcknowledgement: assign({
      acknowledged: ({ context, event }) =>
        context.participants.filter(
          (participant) =>
            participant === senderOf(event) || context.acknowledged.includes(participant),
        ),
    }),
    forgetElection: assign({ reports: {}, acknowledged: [] }),
    sendCommit: emit(({ context }) => send(otherSites(context), { type: 'COMMIT' })),
    sendAbort: emit(({ context }) => send(otherSites(context), { type: 'ABORT' })),
  },
  delays: {
    patience: 200,
    suspicion: 300,
    answerTimeout: 200,
    retry: 100,
    resend: 50,
  },
});

const sendReport = (event: Event, phase: Report['standing'], attempt: number) =>
  send(senderOf(event), {
    type: 'STATE' as const,
    epoch: eventEpoch(event),
    standing: phase,
    attempt,
  });

/** Adds a report, keeping participant order so that equal sets of reports compare equal. */
function withReport({ participants, reports }: ParticipantContext, from: Address, report: Report) {
  const updated: Reports = { ...reports, [from]: report };
  return Object.fromEntries(
    participants.flatMap((participant) =>
      updated[participant] === undefined ? [] : [[participant, updated[participant]]],
    ),
  );
}

function eventEpoch(event: Event): number {
  return 'epoch' in event ? event.epoch : 0;
}

/** The epoch that the event carries, or else the participant's current epoch. */
function epochOf(event: Event, { epoch }: ParticipantContext): number {
  return 'epoch' in event ? event.epoch : epoch;
}
