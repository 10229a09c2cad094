/**
 * The context, guards and actions of a three-phase commit participant (Skeen 1981; Bernstein, Hadzilacos and Goodman
 * 1987, section 7.5). The statechart is in participant.ts.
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
import type { LocalState, Membership, Message, ParticipantRecord } from './messages.ts';
import {
  lastSiteToFail,
  leaderOf,
  mergeMembership,
  type RecoveredSites,
  type Sites,
  withoutSite,
} from './termination.ts';

/** The state recovered from the log after a crash. */
export type Recovered =
  | { readonly found: Decision | 'nothing' }
  | ({ readonly found: 'doubt'; readonly committable: boolean } & Membership);

export interface ParticipantInput extends Sites {
  readonly self: Address;
  /** The number of elections that this site joins: a bound that makes asynchronous checks finite. */
  readonly epochs: number;
  /** Absent at the first start. */
  readonly recovered?: Recovered;
}

export interface ParticipantContext extends Sites, Membership {
  readonly self: Address;
  readonly epochs: number;
  readonly committable: boolean;
  /** As elected coordinator: what the operational sites have reported. */
  readonly reports: Readonly<Record<Address, LocalState>>;
  /** As elected coordinator: the sites that have not responded yet. */
  readonly awaiting: readonly Address[];
  /**
   * Empty unless this site has recovered in doubt. Then it holds the epoch and UP set of every site that is known to
   * have recovered in doubt, including this one.
   */
  readonly returned: RecoveredSites;
  readonly found: Recovered['found'] | 'fresh';
}

/** CAN_COMMIT and CANNOT_COMMIT are a nondeterministic choice: the result of the participant's local work. */
type Event =
  Received<Message> | { readonly type: 'CAN_COMMIT' } | { readonly type: 'CANNOT_COMMIT' };

const otherParticipants = ({ self, participants }: ParticipantContext): readonly Address[] =>
  participants.filter((participant) => participant !== self);
const membershipOf = ({ epoch, up }: Membership): Membership => ({ epoch, up });
const localState = ({ committable }: ParticipantContext): LocalState =>
  committable ? 'committable' : 'uncertain';
const isReported = ({ context }: { readonly context: ParticipantContext }, state: LocalState) =>
  Object.values(context.reports).includes(state);

export const participantRules = setup({
  types: {
    context: {} as ParticipantContext,
    input: {} as ParticipantInput,
    events: {} as Event,
    emitted: {} as Effect<Message, ParticipantRecord>,
  },
  guards: {
    ...participantGuards,
    /** Rule 5: after an election, messages of lower epochs are ignored. */
    isCurrent: ({ context, event }) => 'epoch' in event && event.epoch >= context.epoch,
    isLater: ({ context, event }) => 'epoch' in event && event.epoch > context.epoch,
    isAnswer: ({ context, event }) => 'epoch' in event && event.epoch === context.epoch,
    isBelievedUp: ({ context, event }) => 'from' in event && context.up.includes(event.from),
    isFromLeader: ({ context, event }) =>
      'from' in event && event.from === leaderOf(context, context.epoch),
    leads: ({ context }) => leaderOf(context, context.epoch) === context.self,
    mayElect: ({ context }) => context.epoch < context.epochs,
    isCommittable: ({ context }) => context.committable,
    allAnswered: ({ context }) => context.awaiting.length === 0,
    /** TR1: some site has aborted, or has not voted and aborts now. */
    someAborted: (args) => isReported(args, 'aborted'),
    /** TR2: some site has committed. */
    someCommitted: (args) => isReported(args, 'committed'),
    /** TR3: all are uncertain, so no site, up or down, has committed. */
    allUncertain: ({ context }) =>
      Object.values(context.reports).every((state) => state === 'uncertain'),
    /** TR4: some are committable and none has committed. */
    someCommittable: (args) => isReported(args, 'committable'),
    /**
     * Whether this site may decide after a total failure: the last site to fail is back, and this site has the highest
     * epoch.
     */
    isSenior: ({ context }) => lastSiteToFail(context, context.returned) === context.self,
  },
  actions: {
    ...participantActions<ParticipantContext, Event>(),
    becomeCommittable: assign({ committable: true }),
    writePreCommit: emit(write({ record: 'pre-commit' as const }, 'unforced')),
    acknowledge: emit(({ event }) => send(senderOf(event), { type: 'ACK', epoch: epochOf(event) })),
    inquire: emit(({ context }) => send(leaderOf(context, context.epoch), { type: 'INQUIRE' })),
    /** Suspects the coordinator, and elects the next participant that it believes to be operational. */
    giveUpLeader: assign(({ context }) =>
      withoutSite(context, context, leaderOf(context, context.epoch)),
    ),
    giveUpSilent: assign(({ context }) => ({
      up: context.up.filter((site) => !context.awaiting.includes(site)),
      awaiting: [],
    })),
    giveUpSender: assign(({ context, event }) => ({
      up: context.up.filter((site) => site !== senderOf(event)),
      awaiting: context.awaiting.filter((site) => site !== senderOf(event)),
    })),
    /**
     * Persists the epoch and UP set before continuing without the failed sites, so that recovery can find the last to
     * fail.
     */
    forceStanding: emit(({ context }) =>
      write({ record: 'standing' as const, ...membershipOf(context) }, 'forced'),
    ),
    join: assign(({ context, event }) =>
      event.type === 'STATE_REQUEST' ? mergeMembership(context, event) : {},
    ),
    writeStanding: emit(({ context }) =>
      write({ record: 'standing' as const, ...membershipOf(context) }, 'unforced'),
    ),
    reportState: emit(({ context, event }) => sendReport(event, localState(context))),
    reportCommitted: emit(({ event }) => sendReport(event, 'committed')),
    reportAborted: emit(({ event }) => sendReport(event, 'aborted')),
    beginCollecting: assign(({ context }) => ({
      reports: { [context.self]: localState(context) },
      awaiting: context.up.filter((site) => site !== context.self),
    })),
    requestStates: emit(({ context }) =>
      send(context.awaiting, { type: 'STATE_REQUEST', ...membershipOf(context) }),
    ),
    collect: assign(({ context, event }) =>
      event.type === 'STATE'
        ? {
            reports: { ...context.reports, [event.from]: event.state },
            awaiting: context.awaiting.filter((site) => site !== event.from),
          }
        : {},
    ),
    awaitUncertain: assign(({ context }) => ({
      awaiting: context.up.filter(
        (site) => context.reports[site] === 'uncertain' && site !== context.self,
      ),
    })),
    sendPreCommit: emit(({ context }) =>
      send(context.awaiting, { type: 'PRE_COMMIT', epoch: context.epoch }),
    ),
    awaitNoLonger: assign({
      awaiting: ({ context, event }) => context.awaiting.filter((site) => site !== senderOf(event)),
    }),
    forgetReports: assign({ reports: {}, awaiting: [] }),
    sendCommit: emit(({ context }) => send(otherParticipants(context), { type: 'COMMIT' })),
    sendAbort: emit(({ context }) => send(otherParticipants(context), { type: 'ABORT' })),
    beginRecovery: assign({
      returned: ({ context }) => ({ [context.self]: membershipOf(context) }),
    }),
    announceRecovery: emit(({ context }) =>
      send([context.coordinator, ...otherParticipants(context)], {
        type: 'RECOVERING',
        ...membershipOf(context),
      }),
    ),
    answerRecovering: emit(({ context, event }) =>
      send(senderOf(event), { type: 'RECOVERING', ...membershipOf(context) }),
    ),
    noteReturned: assign({
      returned: ({ context, event }) =>
        event.type === 'RECOVERING'
          ? { ...context.returned, [event.from]: membershipOf(event) }
          : context.returned,
    }),
  },
  delays: {
    patience: 200,
    suspicion: 300,
    inquiry: 60,
    answerTimeout: 200,
    resend: 30,
    announce: 100,
  },
});

const sendReport = (event: Event, state: LocalState) =>
  send(senderOf(event), { type: 'STATE' as const, epoch: epochOf(event), state });

function epochOf(event: Event): number {
  return 'epoch' in event ? event.epoch : 0;
}

/** The input after a restart: the last record and, for a site in doubt, its epoch and UP set. */
export function recoveredParticipant(
  records: readonly ParticipantRecord[],
  input: ParticipantInput,
): ParticipantInput {
  const last = records.at(-1);
  if (last?.record === 'commit' || last?.record === 'abort')
    return { ...input, recovered: { found: last.record } };
  if (!records.some(({ record }) => record === 'prepared'))
    return { ...input, recovered: { found: 'nothing' } };
  let membership: Membership = { epoch: 0, up: [input.coordinator, ...input.participants] };
  for (const entry of records) if (entry.record === 'standing') membership = membershipOf(entry);
  const committable = records.some(({ record }) => record === 'pre-commit');
  return { ...input, recovered: { found: 'doubt', committable, ...membership } };
}
