/**
 * A participant that stores rows, using strict two-phase locking and two-phase commit with presumed abort. A
 * transaction in doubt keeps its locks, even if others wait for them. Every rule is a named guard or action.
 */
import { and, assign, emit, enqueueActions, not, setup } from 'xstate';
import {
  type Effect,
  mark,
  type Received,
  send,
  write,
} from '../../../../model/machine/effects.ts';
import {
  applyWrites,
  executeAccess,
  type LockTable,
  nextToGrant,
  type OpenTransaction,
  type Request,
  releaseLocks,
} from './locking.ts';
import type { Message, ParticipantRecord } from './messages.ts';

export interface ParticipantInput {
  /** Recovered from the log after a crash: the committed values, and the transactions in doubt with their locks. */
  readonly recovered?: Pick<LockTable, 'rows' | 'open'>;
}

export interface ParticipantContext extends LockTable {
  /** The transaction and row of the oldest waiting request, to which the lock timeout applies. */
  readonly timed: string;
  /** Requests that have just been granted, with the values read. The responses are sent in the same step. */
  readonly granted: readonly { readonly request: Request; readonly value: number }[];
  readonly restarted: boolean;
}

type Event = Received<Message>;

const nameOf = (request: Request | undefined): string =>
  request === undefined ? '' : `${request.transaction} ${request.row}`;
const openOf = (context: ParticipantContext, event: Event): OpenTransaction | undefined =>
  context.open[event.transaction];
const transactionsWhere = (
  context: ParticipantContext,
  isWanted: (open: OpenTransaction) => boolean,
): string[] =>
  Object.entries(context.open).flatMap(([name, open]) => (isWanted(open) ? [name] : []));
/** Whether a transaction has not voted and has been open for a whole period of the `doubt` timer. */
const isAbandoned = ({ prepared, aged }: OpenTransaction): boolean => !prepared && aged;
const releaseAll = (table: LockTable, transactions: readonly string[]): LockTable =>
  transactions.reduce(releaseLocks, table);

export const participant = setup({
  types: {
    context: {} as ParticipantContext,
    input: {} as ParticipantInput,
    events: {} as Event,
    emitted: {} as Effect<Message, ParticipantRecord>,
  },
  guards: {
    isOpen: ({ context, event }) => openOf(context, event) !== undefined,
    isPrepared: ({ context, event }) => openOf(context, event)?.prepared === true,
    /**
     * Whether the participant still holds the lock of every access that the coordinator expects. A crash loses
     * unprepared accesses, and the participant must then vote no.
     */
    hasEveryStep: ({ context, event }) =>
      event.type === 'PREPARE' &&
      Object.keys(openOf(context, event)?.locks ?? {}).length === event.steps,
    isWaitedFor: ({ context, event }) =>
      context.queue.some(({ transaction }) => transaction === event.transaction),
    nobodyWaits: ({ context }) => context.queue.length === 0,
    oldestHasChanged: ({ context }) => nameOf(context.queue[0]) !== context.timed,
    nothingIsOpen: ({ context }) => Object.keys(context.open).length === 0,
    hasRestarted: ({ context }) => context.restarted,
  },
  actions: {
    queueUp: assign({
      queue: ({ context, event }) =>
        event.type === 'EXECUTE' ? [...context.queue, requestOf(event)] : context.queue,
    }),
    /** Grants the requests for rows that are free, the oldest first. */
    grantWaiting: assign(({ context }) => {
      let table: LockTable = context;
      const granted = [...context.granted];
      for (let next = nextToGrant(table); next !== undefined; next = nextToGrant(table)) {
        const request = next;
        const executed = executeAccess(table, request);
        granted.push({ request, value: executed.value });
        table = { ...executed.table, queue: table.queue.filter((queued) => queued !== request) };
      }
      return { open: table.open, queue: table.queue, granted };
    }),
    tellGranted: enqueueActions(({ context, enqueue }) => {
      for (const { request, value } of context.granted) {
        const { transaction, row, mode, coordinator } = request;
        enqueue.emit(mark('accessed', { transaction, row, mode }));
        enqueue.emit(send(coordinator, { type: 'DONE' as const, transaction, row, value }));
      }
      enqueue.assign({ granted: [] });
    }),
    timeOldest: assign({ timed: ({ context }) => nameOf(context.queue[0]) }),
    timeNobody: assign({ timed: '' }),
    /**
     * Aborts the transaction of the oldest waiting request after a lock timeout. The cause is a deadlock, or a
     * transaction in doubt that holds the lock.
     */
    refuseOldest: enqueueActions(({ context, enqueue }) => {
      const [oldest] = context.queue;
      if (oldest === undefined) return;
      const { transaction, coordinator } = oldest;
      enqueue.assign(({ context: table }) => releaseLocks(table, transaction));
      enqueue.emit(mark('ended', { transaction, decision: 'abort' }));
      enqueue.emit(send(coordinator, { type: 'REFUSED' as const, transaction }));
    }),
    forcePrepared: emit(({ context, event }) => {
      const { coordinator = event.from, locks = {}, writes = {} } = openOf(context, event) ?? {};
      const { transaction } = event;
      const work = { coordinator, locks, writes };
      return write({ record: 'prepared' as const, transaction, ...work }, 'forced');
    }),
    notePrepared: assign({
      open: ({ context, event }) => {
        const open = openOf(context, event);
        return open === undefined
          ? context.open
          : { ...context.open, [event.transaction]: { ...open, prepared: true } };
      },
    }),
    markUncertain: emit(mark('uncertain')),
    markCertain: emit(mark('certain')),
    voteYes: emit(({ event }) =>
      send(event.from, { type: 'VOTE', transaction: event.transaction, yes: true }),
    ),
    voteNo: emit(({ event }) =>
      send(event.from, { type: 'VOTE', transaction: event.transaction, yes: false }),
    ),
    forceCommit: emit(({ event }) =>
      write({ record: 'commit' as const, transaction: event.transaction }, 'forced'),
    ),
    /**
     * The abort record is not forced. If a crash loses it, the participant recovers as prepared, inquires, and gets
     * ABORT again.
     */
    writeAbort: emit(({ event }) =>
      write({ record: 'abort' as const, transaction: event.transaction }, 'unforced'),
    ),
    putInPlace: assign(({ context, event }) => applyWrites(context, event.transaction)),
    /** Strictness: locks are released only with the decision. */
    release: assign(({ context, event }) => releaseLocks(context, event.transaction)),
    markCommitted: emit(({ event }) =>
      mark('ended', { transaction: event.transaction, decision: 'commit' }),
    ),
    markAborted: emit(({ event }) =>
      mark('ended', { transaction: event.transaction, decision: 'abort' }),
    ),
    markRestarted: emit(({ context }) =>
      mark('restarted', { open: transactionsWhere(context, () => true) }),
    ),
    acknowledge: emit(({ event }) =>
      send(event.from, { type: 'ACK', transaction: event.transaction }),
    ),
    /** Requests the decision for each prepared transaction. Only unprepared ones may be aborted after a timeout. */
    inquire: enqueueActions(({ context, enqueue }) => {
      for (const transaction of transactionsWhere(context, ({ prepared }) => prepared)) {
        const { coordinator = '' } = context.open[transaction] ?? {};
        enqueue.emit(send(coordinator, { type: 'INQUIRE' as const, transaction }));
      }
    }),
    abortForsaken: enqueueActions(({ context, enqueue }) => {
      const abandoned = transactionsWhere(context, isAbandoned);
      enqueue.assign(({ context: table }) => releaseAll(table, abandoned));
      for (const transaction of abandoned) {
        const { coordinator = '' } = context.open[transaction] ?? {};
        enqueue.emit(mark('ended', { transaction, decision: 'abort' }));
        enqueue.emit(send(coordinator, { type: 'REFUSED' as const, transaction }));
      }
    }),
    growOlder: assign({
      open: ({ context }) =>
        Object.fromEntries(
          Object.entries(context.open).map(([name, open]) => [name, { ...open, aged: true }]),
        ),
    }),
  },
  delays: { lockTimeout: 150, doubt: 250 },
}).createMachine({
  id: 'participant',
  context: ({ input }) => ({
    rows: input.recovered?.rows ?? {},
    open: input.recovered?.open ?? {},
    queue: [],
    timed: '',
    granted: [],
    restarted: input.recovered !== undefined,
  }),
  type: 'parallel',
  on: {
    EXECUTE: { actions: ['queueUp', 'grantWaiting', 'tellGranted'] },
    PREPARE: [
      { guard: and(['isPrepared', 'hasEveryStep']), actions: 'voteYes' },
      {
        guard: 'hasEveryStep',
        actions: ['forcePrepared', 'notePrepared', 'markUncertain', 'voteYes'],
      },
      { actions: ['release', 'markAborted', 'voteNo', 'grantWaiting', 'tellGranted'] },
    ],
    COMMIT: [
      {
        guard: 'isPrepared',
        actions: [
          'forceCommit',
          'putInPlace',
          'release',
          'markCommitted',
          'markCertain',
          'acknowledge',
          'grantWaiting',
          'tellGranted',
        ],
      },
      /** A duplicate COMMIT is acknowledged again. */
      { guard: not('isOpen'), actions: 'acknowledge' },
    ],
    ABORT: [
      {
        guard: 'isPrepared',
        actions: [
          'writeAbort',
          'release',
          'markAborted',
          'markCertain',
          'grantWaiting',
          'tellGranted',
        ],
      },
      { guard: 'isOpen', actions: ['release', 'markAborted', 'grantWaiting', 'tellGranted'] },
      { guard: 'isWaitedFor', actions: ['release', 'markAborted', 'grantWaiting', 'tellGranted'] },
    ],
  },
  states: {
    /** This region tracks the lock queue, and times the wait of its oldest request. */
    locks: {
      initial: 'starting',
      states: {
        starting: {
          always: [
            { guard: 'hasRestarted', target: 'free', actions: 'markRestarted' },
            { target: 'free' },
          ],
        },
        free: { always: { guard: not('nobodyWaits'), target: 'waiting' } },
        waiting: {
          entry: 'timeOldest',
          exit: 'timeNobody',
          always: [
            { guard: 'nobodyWaits', target: 'free' },
            { guard: 'oldestHasChanged', target: 'waiting', reenter: true },
          ],
          after: {
            lockTimeout: { actions: ['refuseOldest', 'grantWaiting', 'tellGranted'] },
          },
        },
      },
    },
    /** Runs the `doubt` timer while any transaction is open. */
    transactions: {
      initial: 'none',
      states: {
        none: { always: { guard: not('nothingIsOpen'), target: 'some' } },
        some: {
          always: { guard: 'nothingIsOpen', target: 'none' },
          after: {
            doubt: {
              target: 'some',
              reenter: true,
              actions: ['abortForsaken', 'inquire', 'growOlder', 'grantWaiting', 'tellGranted'],
            },
          },
        },
      },
    },
  },
});

function requestOf(event: Extract<Event, { readonly type: 'EXECUTE' }>): Request {
  const { transaction, row, mode, add, from } = event;
  return { coordinator: from, transaction, row, mode, add };
}
