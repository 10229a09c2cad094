/** A client that runs transactions one at a time and coordinates them by two-phase commit with presumed abort. */
import { and, assign, emit, enqueueActions, not, setup } from 'xstate';
import {
  type Address,
  type Effect,
  mark,
  type Received,
  send,
  write,
} from '../../../../model/machine/effects.ts';
import type { Access, CoordinatorRecord, Message } from './messages.ts';

export interface CoordinatorInput {
  /** A commit that a crash left unfinished; absent at the first start. */
  readonly recovered?: { readonly transaction: string; readonly notify: readonly Address[] };
}

export interface CoordinatorContext {
  /** The transaction in progress; empty if there is none. */
  readonly transaction: string;
  readonly accesses: readonly Access[];
  /** The number of accesses that have completed. */
  readonly done: number;
  /** The sum of the values that the transaction has read, which is the result of an audit. */
  readonly sum: number;
  readonly yes: readonly Address[];
  /** The participants that must still acknowledge the commit. */
  readonly awaiting: readonly Address[];
}

type Begin = {
  readonly type: 'BEGIN';
  readonly transaction: string;
  readonly accesses: readonly Access[];
};
type Event = Received<Message> | Begin;

const noTransaction = {
  transaction: '',
  accesses: [],
  done: 0,
  sum: 0,
  yes: [],
  awaiting: [],
} as const satisfies CoordinatorContext;

/** The participants of the first `count` accesses, each once. */
const participantsOf = ({ accesses }: CoordinatorContext, count: number): readonly Address[] => [
  ...new Set(accesses.slice(0, count).map(({ participant }) => participant)),
];
const allParticipants = (context: CoordinatorContext) =>
  participantsOf(context, context.accesses.length);
/** The participants that the transaction has accessed so far. */
const accessedParticipants = (context: CoordinatorContext) =>
  participantsOf(context, context.done + 1);
const currentAccess = (context: CoordinatorContext): Access | undefined =>
  context.accesses[context.done];

export const coordinator = setup({
  types: {
    context: {} as CoordinatorContext,
    input: {} as CoordinatorInput,
    events: {} as Event,
    emitted: {} as Effect<Message, CoordinatorRecord>,
  },
  guards: {
    /** Messages of earlier transactions may still be in flight. */
    isCurrent: ({ context, event }) => event.transaction === context.transaction,
    isAnswer: ({ context, event }) =>
      event.type === 'DONE' &&
      event.from === currentAccess(context)?.participant &&
      event.row === currentAccess(context)?.row,
    isLastStep: ({ context }) => context.done + 1 === context.accesses.length,
    isYes: ({ event }) => event.type === 'VOTE' && event.yes,
    allVotedYes: ({ context }) => context.yes.length === allParticipants(context).length,
    allAcknowledged: ({ context }) => context.awaiting.length === 0,
    foundCommit: ({ context }) => context.transaction !== '',
  },
  actions: {
    begin: assign(({ event }) =>
      event.type === 'BEGIN'
        ? { ...noTransaction, transaction: event.transaction, accesses: event.accesses }
        : {},
    ),
    execute: emit(({ context }) => {
      const { participant = '', row = '', mode = 'read', add = 0 } = currentAccess(context) ?? {};
      return send(participant, {
        type: 'EXECUTE',
        transaction: context.transaction,
        row,
        mode,
        add,
      } as const);
    }),
    markAsked: emit(mark('asked')),
    markAnswered: emit(mark('answered')),
    noteDone: assign({
      done: ({ context }) => context.done + 1,
      sum: ({ context, event }) =>
        context.sum +
        (event.type === 'DONE' && currentAccess(context)?.mode === 'read' ? event.value : 0),
    }),
    /**
     * PREPARE carries the participant's expected step count, so that a participant that lost steps in a crash votes no.
     */
    requestVotes: enqueueActions(({ context, enqueue }) => {
      const { transaction, accesses } = context;
      for (const to of allParticipants(context)) {
        const steps = accesses.filter(({ participant }) => participant === to).length;
        enqueue.emit(send(to, { type: 'PREPARE' as const, transaction, steps }));
      }
    }),
    countYes: assign({
      yes: ({ context, event }) =>
        allParticipants(context).filter(
          (participant) => participant === senderOf(event) || context.yes.includes(participant),
        ),
    }),
    awaitEveryone: assign({ awaiting: ({ context }) => allParticipants(context) }),
    forceCommit: emit(({ context: { transaction, awaiting } }) =>
      write({ record: 'commit' as const, transaction, notify: awaiting }, 'forced'),
    ),
    markCommit: emit(({ context: { transaction, sum } }) =>
      mark('decided', { transaction, decision: 'commit', sum }),
    ),
    markAbort: emit(({ context: { transaction } }) =>
      mark('decided', { transaction, decision: 'abort' }),
    ),
    markCommitted: emit(mark('committed')),
    markAborted: emit(mark('aborted')),
    returnCommit: emit(mark('returned', { decision: 'commit' })),
    returnAbort: emit(mark('returned', { decision: 'abort' })),
    sendCommit: emit(({ context: { awaiting, transaction } }) =>
      send(awaiting, { type: 'COMMIT', transaction }),
    ),
    sendAbort: emit(({ context }) =>
      send(accessedParticipants(context), { type: 'ABORT', transaction: context.transaction }),
    ),
    countAcknowledgement: assign({
      awaiting: ({ context, event }) =>
        context.awaiting.filter((participant) => participant !== senderOf(event)),
    }),
    writeEnd: emit(({ context: { transaction } }) =>
      write({ record: 'end' as const, transaction }, 'unforced'),
    ),
    finish: assign(() => noTransaction),
    tellCommit: emit(({ event }) =>
      send(senderOf(event), { type: 'COMMIT', transaction: event.transaction }),
    ),
    /**
     * Responds to an inquiry about an unknown transaction with ABORT. This is safe because a committed transaction is
     * forgotten only after every participant has logged the commit.
     */
    tellPresumed: emit(({ event }) =>
      send(senderOf(event), { type: 'ABORT', transaction: event.transaction }),
    ),
  },
  delays: { answerTimeout: 300, voteTimeout: 100, resend: 100 },
}).createMachine({
  id: 'coordinator',
  context: ({ input }) => ({
    ...noTransaction,
    transaction: input.recovered?.transaction ?? '',
    awaiting: input.recovered?.notify ?? [],
  }),
  initial: 'starting',
  on: {
    INQUIRE: { guard: not('isCurrent'), actions: 'tellPresumed' },
    VOTE: { guard: and([not('isCurrent'), 'isYes']), actions: 'tellPresumed' },
  },
  states: {
    starting: {
      always: [
        { guard: 'foundCommit', target: 'committing', actions: 'markCommit' },
        { target: 'idle' },
      ],
    },
    idle: { on: { BEGIN: { target: 'executing', actions: 'begin' } } },
    /** The growing phase of two-phase locking: the steps run one at a time, each under its lock. */
    executing: {
      entry: ['markAsked', 'execute'],
      exit: 'markAnswered',
      on: {
        DONE: [
          {
            guard: and(['isCurrent', 'isAnswer', 'isLastStep']),
            target: 'collecting',
            actions: 'noteDone',
          },
          {
            guard: and(['isCurrent', 'isAnswer']),
            target: 'executing',
            reenter: true,
            actions: 'noteDone',
          },
        ],
        REFUSED: { guard: 'isCurrent', target: 'aborting' },
      },
      after: { answerTimeout: 'aborting' },
    },
    collecting: {
      entry: 'requestVotes',
      always: {
        guard: 'allVotedYes',
        target: 'committing',
        actions: ['awaitEveryone', 'forceCommit', 'markCommit', 'markCommitted', 'returnCommit'],
      },
      on: {
        VOTE: [
          { guard: and(['isCurrent', 'isYes']), actions: 'countYes' },
          { guard: 'isCurrent', target: 'aborting' },
          { guard: 'isYes', actions: 'tellPresumed' },
        ],
        REFUSED: { guard: 'isCurrent', target: 'aborting' },
      },
      after: { voteTimeout: 'aborting' },
    },
    /**
     * Under presumed abort, an abort is neither logged nor acknowledged. A participant that misses the ABORT sends an
     * inquiry.
     */
    aborting: {
      entry: ['markAbort', 'markAborted', 'returnAbort', 'sendAbort', 'finish'],
      always: 'idle',
    },
    committing: {
      initial: 'sending',
      always: { guard: 'allAcknowledged', target: 'idle', actions: ['writeEnd', 'finish'] },
      on: {
        ACK: { guard: 'isCurrent', actions: 'countAcknowledgement' },
        INQUIRE: [{ guard: 'isCurrent', actions: 'tellCommit' }, { actions: 'tellPresumed' }],
      },
      states: {
        sending: {
          entry: 'sendCommit',
          after: { resend: { target: 'sending', reenter: true } },
        },
      },
    },
  },
});

function senderOf(event: Event): Address {
  return event.type === 'BEGIN' ? '' : event.from;
}
