/**
 * An acceptor of Paxos Commit (Gray and Lamport 2006), which serves the instances of all participants at once:
 * one promise, one forced record and one 2b message for all. Every rule is a named guard or action.
 */
import { and, assign, emit, setup } from 'xstate';
import {
  type Address,
  type Effect,
  type Received,
  send,
  write,
} from '../../../model/machine/effects.ts';
import {
  type AcceptorRecord,
  type LastVote,
  type Message,
  noBallot,
  type Values,
} from './messages.ts';

export interface AcceptorInput {
  readonly participants: readonly Address[];
  /** The learners of ballot 0: the first leader, or all participants. */
  readonly learners: readonly Address[];
  /** Whether all instances share one 2b message and one forced record. */
  readonly bundled: boolean;
  /** The leader on this node, if the initiator's vote doubles as BEGIN_COMMIT; otherwise empty. */
  readonly beginsAt: readonly Address[];
  /** The state recovered from the log after a crash; absent at the first start. */
  readonly recovered?: { readonly maxBal: number } & LastVote;
}

export interface AcceptorContext extends Omit<AcceptorInput, 'recovered'>, LastVote {
  /** The highest ballot that it has promised or accepted. */
  readonly maxBal: number;
}

type Event = Received<Message>;

/** The acceptor's accepted values in `ballot` after it accepts `values`. */
const valuesAfterVote = (context: AcceptorContext, ballot: number, values: Values): Values =>
  ballot === context.maxVBal ? { ...context.values, ...values } : values;

export const acceptor = setup({
  types: {
    context: {} as AcceptorContext,
    input: {} as AcceptorInput,
    events: {} as Event,
    emitted: {} as Effect<Message, AcceptorRecord>,
  },
  guards: {
    isAbovePromise: ({ context, event }) => ballotOf(event) > context.maxBal,
    isPromised: ({ context, event }) => ballotOf(event) === context.maxBal,
    /** Phase 2: an acceptor accepts no ballot below the one that it has promised. */
    mayAccept: ({ context, event }) => ballotOf(event) >= context.maxBal,
    /**
     * Whether the ballot belongs to a leader. Only leaders get a NACK: a participant whose ballot 0 is rejected just
     * waits for the decision.
     */
    isOfLeader: ({ event }) => ballotOf(event) > 0,
    /** Whether the accepted values can be sent as one bundled 2b: a vote for every instance, or any `aborted` vote. */
    completesBundle: ({ context, event }) => {
      const values = valuesAfterVote(context, ballotOf(event), valuesOf(event));
      return (
        !context.bundled ||
        context.participants.every((instance) => values[instance] !== undefined) ||
        Object.values(values).includes('aborted')
      );
    },
    isRepeated: ({ context, event }) =>
      ballotOf(event) === context.maxVBal &&
      Object.keys(valuesOf(event)).every((instance) => context.values[instance] !== undefined),
  },
  actions: {
    promise: assign({ maxBal: ({ event }) => ballotOf(event) }),
    /** Persisted before 1b, so that the promise and the reported vote survive a crash. */
    forcePromise: emit(({ context: { maxBal, maxVBal, values } }) =>
      write({ record: 'promised' as const, maxBal, maxVBal, values }, 'forced'),
    ),
    sendPromise: emit(({ context: { maxBal, maxVBal, values }, event }) =>
      send(event.from, { type: 'PHASE_1B', ballot: maxBal, maxVBal, values }),
    ),
    accept: assign(({ context, event }) => ({
      maxBal: ballotOf(event),
      maxVBal: ballotOf(event),
      values: valuesAfterVote(context, ballotOf(event), valuesOf(event)),
    })),
    /** Persisted before 2b: a value is chosen when a quorum has it on disk. */
    forceAccepted: emit(({ context: { maxBal, maxVBal, values } }) =>
      write({ record: 'accepted' as const, maxBal, maxVBal, values }, 'forced'),
    ),
    sendAccepted: emit(({ context, event }) =>
      send(ballotOf(event) === 0 ? context.learners : event.from, {
        type: 'PHASE_2B',
        ballot: context.maxVBal,
        values: context.bundled ? context.values : valuesOf(event),
      }),
    ),
    /** The vote of the initiator (the first participant) starts the commit protocol. */
    announceBegin: emit(({ context, event }) =>
      send(event.from === context.participants[0] ? context.beginsAt : [], {
        type: 'BEGIN_COMMIT',
      }),
    ),
    refuse: emit(({ context, event }) =>
      send(event.from, { type: 'NACK', maxBal: context.maxBal }),
    ),
  },
}).createMachine({
  id: 'acceptor',
  context: ({ input: { recovered, ...input } }) => ({
    ...input,
    maxBal: recovered?.maxBal ?? 0,
    maxVBal: recovered?.maxVBal ?? noBallot,
    values: recovered?.values ?? {},
  }),
  initial: 'accepting',
  states: {
    accepting: {
      on: {
        PHASE_1A: [
          { guard: 'isAbovePromise', actions: ['promise', 'forcePromise', 'sendPromise'] },
          { guard: 'isPromised', actions: 'sendPromise' },
          { actions: 'refuse' },
        ],
        PHASE_2A: [
          { guard: and(['mayAccept', 'isRepeated', 'completesBundle']), actions: 'sendAccepted' },
          {
            guard: and(['mayAccept', 'completesBundle']),
            actions: ['accept', 'announceBegin', 'forceAccepted', 'sendAccepted'],
          },
          { guard: 'mayAccept', actions: ['accept', 'announceBegin'] },
          { guard: 'isOfLeader', actions: 'refuse' },
        ],
      },
    },
  },
});

function ballotOf(event: Event): number {
  return 'ballot' in event ? event.ballot : 0;
}

function valuesOf(event: Event): Values {
  return event.type === 'PHASE_2A' ? event.values : {};
}
