/**
 * A site of linear two-phase commit (Gray 1978, "nested" two-phase commit; Bernstein, Hadzilacos and Goodman
 * 1987, section 7.4). The vote passes down the chain, the last site decides, and the decision passes back.
 * Every rule is a named guard or action.
 */
import { emit, setup } from 'xstate';
import {
  type Address,
  type Effect,
  mark,
  type Received,
  send,
  write,
} from '../../../../model/machine/effects.ts';
import type { Message, SiteRecord } from './messages.ts';

export interface SiteInput {
  /** The previous site in the chain; empty for the coordinator, which comes first. */
  readonly previous: readonly Address[];
  /** The next site in the chain; empty for the last site, which decides. */
  readonly next: readonly Address[];
  /** The sites that this site queries for the decision when it is in doubt. */
  readonly asks: readonly Address[];
  /** The state recovered from the log after a crash; absent at the first start. */
  readonly recovered?: 'prepared' | 'commit' | 'abort' | 'none';
}

export interface SiteContext extends Omit<SiteInput, 'recovered'> {
  readonly recovered: 'prepared' | 'commit' | 'abort' | 'none' | 'fresh';
}

/** CAN_COMMIT and CANNOT_COMMIT are a nondeterministic choice: the result of the site's local work. */
type Event =
  | Received<Message>
  | { readonly type: 'BEGIN' }
  | { readonly type: 'CAN_COMMIT' }
  | { readonly type: 'CANNOT_COMMIT' };

export const site = setup({
  types: {
    context: {} as SiteContext,
    input: {} as SiteInput,
    events: {} as Event,
    emitted: {} as Effect<Message, SiteRecord>,
  },
  guards: {
    isFirst: ({ context }) => context.previous.length === 0,
    /** Whether this is the last site. All earlier sites have voted yes, so its own yes is the commit point. */
    decides: ({ context }) => context.next.length === 0,
    foundPrepared: ({ context }) => context.recovered === 'prepared',
    foundCommit: ({ context }) => context.recovered === 'commit',
    /** A site without a `prepared` record has never sent a yes vote, so it can safely abort. */
    foundAbortOrNothing: ({ context }) =>
      context.recovered === 'abort' || context.recovered === 'none',
    /** A site that has voted yes must not decide unilaterally, even after a timeout. */
    mayDecideAlone: () => false,
  },
  actions: {
    /** Persisted before the vote is sent, so that the promise survives a crash. */
    forcePrepared: emit(write({ record: 'prepared' as const }, 'forced')),
    forceCommit: emit(write({ record: 'commit' as const }, 'forced')),
    forceAbort: emit(write({ record: 'abort' as const }, 'forced')),
    markUncertain: emit(mark('uncertain')),
    markCertain: emit(mark('certain')),
    markVotedYes: emit(mark('voted', { yes: true })),
    markVotedNo: emit(mark('voted', { yes: false })),
    markCommit: emit(mark('decided', { decision: 'commit' })),
    markAbort: emit(mark('decided', { decision: 'abort' })),
    returnCommit: emit(mark('returned', { decision: 'commit' })),
    returnAbort: emit(mark('returned', { decision: 'abort' })),
    passVote: emit(({ context }) => send(context.next, { type: 'VOTE' })),
    /** Forwards the decision to the neighbours that it did not come from. */
    passCommit: emit(({ context, event }) =>
      send(forwardTargets(context, event), { type: 'COMMIT' }),
    ),
    /** Forwards ABORT in both directions: earlier sites are in doubt, and later sites are waiting for a vote. */
    passAbort: emit(({ context, event }) =>
      send(forwardTargets(context, event), { type: 'ABORT' }),
    ),
    inquire: emit(({ context }) => send(context.asks, { type: 'INQUIRE' })),
    tellCommit: emit(({ event }) => send(senderOf(event), { type: 'COMMIT' })),
    tellAbort: emit(({ event }) => send(senderOf(event), { type: 'ABORT' })),
  },
  delays: { patience: 200, doubt: 150 },
}).createMachine({
  id: 'site',
  context: ({ input }) => ({
    previous: input.previous,
    next: input.next,
    asks: input.asks,
    recovered: input.recovered ?? 'fresh',
  }),
  initial: 'starting',
  states: {
    /** Recovery depends only on the log. Sites in doubt inquire, so nothing is resent. */
    starting: {
      always: [
        { guard: 'foundPrepared', target: 'prepared', actions: ['markVotedYes', 'markUncertain'] },
        {
          guard: 'foundCommit',
          target: 'committed',
          // The commit record is the only record of the last site's yes vote.
          actions: ['markVotedYes', 'markCertain', 'markCommit'],
        },
        { guard: 'foundAbortOrNothing', target: 'aborted', actions: ['markCertain', 'markAbort'] },
        { guard: 'isFirst', target: 'idle' },
        { target: 'working' },
      ],
    },
    /** The coordinator's state before the transaction. It has no local work, so it starts the chain with a yes vote. */
    idle: {
      on: {
        BEGIN: {
          target: 'prepared',
          actions: ['forcePrepared', 'markVotedYes', 'markUncertain', 'passVote'],
        },
        /** A site further down the chain has aborted after a timeout. */
        ABORT: { target: 'aborted', actions: 'markAbort' },
      },
    },
    working: {
      on: {
        VOTE: 'voting',
        ABORT: { target: 'aborted', actions: ['markAbort', 'passAbort'] },
        /** A site that has not voted aborts, responds with ABORT, and informs its neighbours. */
        INQUIRE: { target: 'aborted', actions: ['markAbort', 'tellAbort', 'passAbort'] },
      },
      /** Before it votes, it may abort unilaterally. */
      after: { patience: { target: 'aborted', actions: ['markAbort', 'passAbort'] } },
    },
    voting: {
      on: {
        CAN_COMMIT: [
          {
            guard: 'decides',
            target: 'committed',
            actions: ['forceCommit', 'markVotedYes', 'markCommit', 'passCommit'],
          },
          {
            target: 'prepared',
            actions: ['forcePrepared', 'markVotedYes', 'markUncertain', 'passVote'],
          },
        ],
        CANNOT_COMMIT: { target: 'aborted', actions: ['markVotedNo', 'markAbort', 'passAbort'] },
        ABORT: { target: 'aborted', actions: ['markAbort', 'passAbort'] },
        INQUIRE: { target: 'aborted', actions: ['markAbort', 'tellAbort', 'passAbort'] },
      },
    },
    /** In doubt: later sites may have committed, so it holds its locks until it learns the decision. */
    prepared: {
      on: {
        COMMIT: [
          {
            guard: 'isFirst',
            target: 'committed',
            actions: ['markCertain', 'forceCommit', 'markCommit', 'returnCommit', 'passCommit'],
          },
          {
            target: 'committed',
            actions: ['markCertain', 'forceCommit', 'markCommit', 'passCommit'],
          },
        ],
        ABORT: [
          {
            guard: 'isFirst',
            target: 'aborted',
            actions: ['markCertain', 'forceAbort', 'markAbort', 'returnAbort', 'passAbort'],
          },
          {
            target: 'aborted',
            actions: ['markCertain', 'forceAbort', 'markAbort', 'passAbort'],
          },
        ],
      },
      after: {
        doubt: [
          { guard: 'mayDecideAlone', target: 'aborted', actions: ['markCertain', 'markAbort'] },
          { target: 'prepared', reenter: true, actions: 'inquire' },
        ],
      },
    },
    /** There are no acknowledgements, so a site keeps its decision and responds to every inquiry. */
    committed: {
      on: {
        VOTE: { actions: 'tellCommit' },
        INQUIRE: { actions: 'tellCommit' },
      },
    },
    aborted: {
      on: {
        /** The client's request arrives after the transaction has ended. */
        BEGIN: { actions: 'returnAbort' },
        /** A vote that arrives later never re-opens the transaction. */
        VOTE: { actions: 'tellAbort' },
        INQUIRE: { actions: 'tellAbort' },
      },
    },
  },
});

/** The neighbours other than the sender. */
function forwardTargets({ previous, next }: SiteContext, event: Event): readonly Address[] {
  const from = senderOf(event);
  return [...previous, ...next].filter((neighbour) => neighbour !== from);
}

function senderOf(event: Event): Address {
  return 'from' in event ? event.from : '';
}
