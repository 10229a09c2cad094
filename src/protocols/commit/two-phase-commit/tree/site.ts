/**
 * A site of tree (hierarchical) two-phase commit, presumed nothing (Mohan, Lindsay and Obermarck 1986). It acts as a
 * participant towards its parent and as a coordinator towards its children; the root coordinates the whole transaction.
 * Every rule is a named guard or action.
 */
import { and, assign, emit, not, setup } from 'xstate';
import {
  type Address,
  type Effect,
  mark,
  type Received,
  send,
  write,
} from '../../../../model/machine/effects.ts';
import { withMember } from '../../votes.ts';
import type { Message, SiteRecord } from './messages.ts';

export interface SiteInput {
  /** The parent site; empty for the root. */
  readonly parent: readonly Address[];
  /** The child sites; empty for a leaf. */
  readonly children: readonly Address[];
  /** The sites that this site queries for the decision when it is in doubt. */
  readonly asks: readonly Address[];
  /** The state recovered from the log after a crash; absent at the first start. */
  readonly recovered?: {
    readonly found: 'prepared' | 'commit' | 'abort' | 'none';
    readonly notify: readonly Address[];
  };
}

export interface SiteContext extends Omit<SiteInput, 'recovered'> {
  /** Whether the site's local work can commit. The root has no local work. */
  readonly able: boolean;
  /** The children whose subtrees have voted. */
  readonly yes: readonly Address[];
  readonly no: readonly Address[];
  /** The children that have not acknowledged the decision yet. */
  readonly awaiting: readonly Address[];
  readonly found: 'prepared' | 'commit' | 'abort' | 'none' | 'fresh';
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
    isRoot: ({ context }) => context.parent.length === 0,
    isLeaf: ({ context }) => context.children.length === 0,
    isYes: ({ event }) => event.type === 'VOTE' && event.yes,
    isFromChild: ({ context, event }) => context.children.includes(senderOf(event)),
    /** At most one vote counts per child. */
    isFirstVote: ({ context, event }) =>
      !context.yes.includes(senderOf(event)) && !context.no.includes(senderOf(event)),
    isAble: ({ context }) => context.able,
    allVotesIn: ({ context }) => context.yes.length + context.no.length === context.children.length,
    /** A yes vote covers the whole subtree, so it requires a yes from every child. */
    allVotedYes: ({ context }) => context.yes.length === context.children.length,
    allAcknowledged: ({ context }) => context.awaiting.length === 0,
    foundPrepared: ({ context }) => context.found === 'prepared',
    foundCommit: ({ context }) => context.found === 'commit',
    /** A site with an empty log can safely abort: it has never sent a yes vote or, if it is the root, a decision. */
    foundAbortOrNothing: ({ context }) => context.found === 'abort' || context.found === 'none',
    /** A site that has voted yes must not decide unilaterally, even after a timeout. */
    mayDecideAlone: () => false,
  },
  actions: {
    requestVotes: emit(({ context }) => send(context.children, { type: 'PREPARE' })),
    noteAble: assign({ able: true }),
    countYes: assign({
      yes: ({ context, event }) => withMember(context.yes, senderOf(event), context.children),
    }),
    countNo: assign({
      no: ({ context, event }) => withMember(context.no, senderOf(event), context.children),
    }),
    /** Persisted before the vote is sent, so that the promise survives a crash. */
    forcePrepared: emit(write({ record: 'prepared' as const }, 'forced')),
    voteYes: emit(({ context }) => send(context.parent, { type: 'VOTE', yes: true })),
    voteNo: emit(({ context }) => send(context.parent, { type: 'VOTE', yes: false })),
    awaitChildren: assign({ awaiting: ({ context }) => context.children }),
    /** ABORT goes to the children that voted yes or whose vote is missing; a child that voted no has aborted. */
    awaitAllButNoVoters: assign({
      awaiting: ({ context }) => context.children.filter((child) => !context.no.includes(child)),
    }),
    forceCommit: emit(({ context }) =>
      write({ record: 'commit' as const, notify: context.awaiting }, 'forced'),
    ),
    forceAbort: emit(({ context }) =>
      write({ record: 'abort' as const, notify: context.awaiting }, 'forced'),
    ),
    markUncertain: emit(mark('uncertain')),
    markCertain: emit(mark('certain')),
    markVotedYes: emit(mark('voted', { yes: true })),
    markVotedNo: emit(mark('voted', { yes: false })),
    markCommit: emit(mark('decided', { decision: 'commit' })),
    markAbort: emit(mark('decided', { decision: 'abort' })),
    returnCommit: emit(mark('returned', { decision: 'commit' })),
    returnAbort: emit(mark('returned', { decision: 'abort' })),
    /** A site acknowledges once its own record is durable, so the parent need not wait for the subtree (as in R*). */
    acknowledgeCommit: emit(({ context }) => send(context.parent, { type: 'ACK' })),
    acknowledgeAbort: emit(({ context }) => send(context.parent, { type: 'ACK' })),
    sendCommit: emit(({ context }) => send(context.awaiting, { type: 'COMMIT' })),
    sendAbort: emit(({ context }) => send(context.awaiting, { type: 'ABORT' })),
    countAcknowledgement: assign({
      awaiting: ({ context, event }) =>
        context.awaiting.filter((child) => child !== senderOf(event)),
    }),
    writeEnd: emit(write({ record: 'end' as const }, 'unforced')),
    inquire: emit(({ context }) => send(context.asks, { type: 'INQUIRE' })),
    tellCommit: emit(({ event }) => send(senderOf(event), { type: 'COMMIT' })),
    tellAbort: emit(({ event }) => send(senderOf(event), { type: 'ABORT' })),
  },
  delays: { patience: 200, voteTimeout: 100, doubt: 150, resend: 100 },
}).createMachine({
  id: 'site',
  context: ({ input }) => ({
    parent: input.parent,
    children: input.children,
    asks: input.asks,
    able: input.parent.length === 0,
    yes: [],
    no: [],
    awaiting: input.recovered?.notify ?? [],
    found: input.recovered?.found ?? 'fresh',
  }),
  initial: 'starting',
  states: {
    /** Recovery depends only on the log. A decision is resent until all children have acknowledged it. */
    starting: {
      always: [
        { guard: 'foundPrepared', target: 'prepared', actions: ['markVotedYes', 'markUncertain'] },
        { guard: 'foundCommit', target: 'committed', actions: ['markCertain', 'markCommit'] },
        { guard: 'foundAbortOrNothing', target: 'aborted', actions: ['markCertain', 'markAbort'] },
        { guard: 'isRoot', target: 'idle' },
        { target: 'working' },
      ],
    },
    /** The root's state before the transaction begins. */
    idle: { on: { BEGIN: { target: 'collecting', actions: 'requestVotes' } } },
    working: {
      on: {
        PREPARE: { target: 'collecting', actions: 'requestVotes' },
        ABORT: {
          target: 'aborted',
          actions: ['markAbort', 'awaitAllButNoVoters', 'acknowledgeAbort'],
        },
        /** Cooperative termination: a site that has not voted aborts, and responds with ABORT. */
        INQUIRE: { target: 'aborted', actions: ['markAbort', 'awaitAllButNoVoters', 'tellAbort'] },
      },
      /** Before it votes, it may abort unilaterally. */
      after: {
        patience: { target: 'aborted', actions: ['markAbort', 'awaitAllButNoVoters'] },
      },
    },
    /** Collects the votes of the children and the result of its own local work. */
    collecting: {
      always: [
        {
          guard: and(['isRoot', 'allVotesIn', 'allVotedYes']),
          target: 'committed',
          actions: ['awaitChildren', 'forceCommit', 'markCommit', 'returnCommit'],
        },
        {
          guard: and(['isRoot', 'allVotesIn']),
          target: 'aborted',
          actions: ['awaitAllButNoVoters', 'forceAbort', 'markAbort', 'returnAbort'],
        },
        {
          guard: and(['isAble', 'allVotesIn', 'allVotedYes']),
          target: 'prepared',
          actions: ['forcePrepared', 'markVotedYes', 'markUncertain', 'voteYes'],
        },
        {
          guard: and(['isAble', 'allVotesIn']),
          target: 'aborted',
          actions: ['awaitAllButNoVoters', 'markAbort', 'voteNo'],
        },
      ],
      on: {
        CAN_COMMIT: { guard: not('isAble'), actions: 'noteAble' },
        CANNOT_COMMIT: {
          guard: not('isAble'),
          target: 'aborted',
          actions: ['awaitAllButNoVoters', 'markVotedNo', 'markAbort', 'voteNo'],
        },
        VOTE: [
          { guard: and(['isFirstVote', 'isYes']), actions: 'countYes' },
          { guard: 'isFirstVote', actions: 'countNo' },
        ],
        ABORT: {
          target: 'aborted',
          actions: ['markAbort', 'awaitAllButNoVoters', 'acknowledgeAbort'],
        },
        INQUIRE: [
          /** An inquiry from a child is ignored: the child must wait for the remaining votes, as this site does. */
          { guard: 'isFromChild' },
          /** The root does not abort on an inquiry, only on its timeout. */
          { guard: 'isRoot' },
          {
            target: 'aborted',
            actions: ['awaitAllButNoVoters', 'markAbort', 'tellAbort', 'voteNo'],
          },
        ],
      },
      after: {
        voteTimeout: [
          {
            guard: 'isRoot',
            target: 'aborted',
            actions: ['awaitAllButNoVoters', 'forceAbort', 'markAbort', 'returnAbort'],
          },
          { target: 'aborted', actions: ['awaitAllButNoVoters', 'markAbort', 'voteNo'] },
        ],
      },
    },
    /** The site has voted yes on behalf of its whole subtree, and is in doubt until it learns the decision. */
    prepared: {
      on: {
        COMMIT: {
          target: 'committed',
          actions: [
            'markCertain',
            'awaitChildren',
            'forceCommit',
            'markCommit',
            'acknowledgeCommit',
          ],
        },
        ABORT: {
          target: 'aborted',
          actions: ['markCertain', 'awaitChildren', 'forceAbort', 'markAbort', 'acknowledgeAbort'],
        },
        /** A repeated PREPARE means that the vote was lost or the request was duplicated, so it votes again. */
        PREPARE: { actions: 'voteYes' },
      },
      after: {
        doubt: [
          {
            guard: 'mayDecideAlone',
            target: 'aborted',
            actions: ['markCertain', 'awaitChildren', 'markAbort'],
          },
          { target: 'prepared', reenter: true, actions: 'inquire' },
        ],
      },
    },
    committed: {
      initial: 'telling',
      on: {
        COMMIT: { actions: 'acknowledgeCommit' },
        ACK: { actions: 'countAcknowledgement' },
        VOTE: { guard: 'isYes', actions: 'tellCommit' },
        INQUIRE: { actions: 'tellCommit' },
      },
      states: {
        telling: {
          entry: 'sendCommit',
          always: [
            { guard: 'isLeaf', target: 'done' },
            { guard: 'allAcknowledged', target: 'done', actions: 'writeEnd' },
          ],
          after: { resend: { target: 'telling', reenter: true } },
        },
        done: {},
      },
    },
    aborted: {
      initial: 'telling',
      on: {
        /** The client's request arrives after a crash has already aborted the transaction. */
        BEGIN: { actions: 'returnAbort' },
        ABORT: { actions: 'acknowledgeAbort' },
        ACK: { actions: 'countAcknowledgement' },
        /** A late request gets a no vote; it never reopens the transaction. */
        PREPARE: { actions: 'voteNo' },
        VOTE: { guard: 'isYes', actions: 'tellAbort' },
        INQUIRE: { actions: 'tellAbort' },
      },
      states: {
        telling: {
          entry: 'sendAbort',
          always: [
            { guard: 'isLeaf', target: 'done' },
            { guard: 'allAcknowledged', target: 'done', actions: 'writeEnd' },
          ],
          after: { resend: { target: 'telling', reenter: true } },
        },
        done: {},
      },
    },
  },
});

function senderOf(event: Event): Address {
  return 'from' in event ? event.from : '';
}
