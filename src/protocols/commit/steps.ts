/**
 * Guards and actions shared by three-phase commit and its variants: voting, requesting votes, deciding and announcing.
 * Each machine lists them among its own, so that variants can replace them by name. The actions are generic in the
 * machine's context and event types.
 */
import { emit, type MachineContext } from 'xstate';
import { type Address, type Effect, mark, send, write } from '../../model/machine/effects.ts';
import type { Decision } from './properties.ts';
import { senderOf, type VoteCount } from './votes.ts';

/** The fields of an event that these rules read. */
interface AnyEvent {
  readonly type: string;
  readonly from?: Address;
  readonly yes?: boolean;
}

type DecisionMessage = { readonly type: 'COMMIT' } | { readonly type: 'ABORT' };
type DecisionRecord = { readonly record: 'commit' } | { readonly record: 'abort' };

/** The actions with which a site forces its decision to the log, emits it as a mark, and responds to inquiries. */
function decisionActions<TContext extends MachineContext, TEvent extends AnyEvent>() {
  const emitEffect = emit<
    TContext,
    TEvent,
    undefined,
    TEvent,
    Effect<DecisionMessage, DecisionRecord>
  >;
  return {
    forceCommit: emitEffect(write({ record: 'commit' }, 'forced')),
    forceAbort: emitEffect(write({ record: 'abort' }, 'forced')),
    markCommit: emitEffect(mark('decided', { decision: 'commit' })),
    markAbort: emitEffect(mark('decided', { decision: 'abort' })),
    tellCommit: emitEffect(({ event }) => send(senderOf(event), { type: 'COMMIT' })),
    tellAbort: emitEffect(({ event }) => send(senderOf(event), { type: 'ABORT' })),
  };
}

type Vote = { readonly type: 'VOTE'; readonly yes: boolean };
type PreparedRecord = { readonly record: 'prepared' };

export function participantActions<
  TContext extends MachineContext & { readonly coordinator: Address },
  TEvent extends AnyEvent,
>() {
  const emitEffect = emit<TContext, TEvent, undefined, TEvent, Effect<Vote, PreparedRecord>>;
  return {
    ...decisionActions<TContext, TEvent>(),
    /** Persisted before the vote is sent, so that the promise survives a crash. */
    forcePrepared: emitEffect(write({ record: 'prepared' }, 'forced')),
    markVotedYes: emitEffect(mark('voted', { yes: true })),
    markVotedNo: emitEffect(mark('voted', { yes: false })),
    markUncertain: emitEffect(mark('uncertain')),
    markCertain: emitEffect(mark('certain')),
    voteYes: emitEffect(({ context }) => send(context.coordinator, { type: 'VOTE', yes: true })),
    voteNo: emitEffect(({ context }) => send(context.coordinator, { type: 'VOTE', yes: false })),
  };
}

export function coordinatorActions<
  TContext extends MachineContext & VoteCount,
  TEvent extends AnyEvent,
>() {
  const emitEffect = emit<
    TContext,
    TEvent,
    undefined,
    TEvent,
    Effect<DecisionMessage | { readonly type: 'PREPARE' }, never>
  >;
  return {
    ...decisionActions<TContext, TEvent>(),
    requestVotes: emitEffect(({ context }) => send(context.participants, { type: 'PREPARE' })),
    returnCommit: emitEffect(mark('returned', { decision: 'commit' })),
    returnAbort: emitEffect(mark('returned', { decision: 'abort' })),
    sendCommit: emitEffect(({ context }) => send(context.participants, { type: 'COMMIT' })),
    /** Sends ABORT to all participants except those that voted no, which have already aborted. */
    sendAbort: emitEffect(({ context }) =>
      send(
        context.participants.filter((participant) => !context.no.includes(participant)),
        { type: 'ABORT' },
      ),
    ),
  };
}

/** The result of recovery: the decision on disk, `doubt` or `nothing`; `fresh` at the first start. */
interface RecoveryArgs {
  readonly context: { readonly found: Decision | 'nothing' | 'doubt' | 'fresh' };
}

export const participantGuards = {
  foundCommit: ({ context }: RecoveryArgs) => context.found === 'commit',
  /** A participant without a `prepared` record has never sent a yes vote, so it can safely abort. */
  foundAbortOrNothing: ({ context }: RecoveryArgs) =>
    context.found === 'abort' || context.found === 'nothing',
  foundDoubt: ({ context }: RecoveryArgs) => context.found === 'doubt',
};

interface CoordinatorArgs {
  readonly context: VoteCount;
  readonly event: AnyEvent;
}

export const coordinatorGuards = {
  isYes: ({ event }: CoordinatorArgs) => event.type === 'VOTE' && event.yes === true,
  isFirstVote: ({ context, event }: CoordinatorArgs) =>
    event.type === 'VOTE' &&
    !context.yes.includes(senderOf(event)) &&
    !context.no.includes(senderOf(event)),
  allVotesIn: ({ context }: CoordinatorArgs) =>
    context.yes.length + context.no.length === context.participants.length,
  /** AC3: PRE_COMMIT only if all voted yes. */
  allVotedYes: ({ context }: CoordinatorArgs) => context.yes.length === context.participants.length,
};
