/**
 * A Paxos proposer (Lamport, Paxos Made Simple, 2001). It runs both phases with increasing ballots until its learner
 * reports that a value is chosen.
 */
import { assign, emit, setup } from 'xstate';
import {
  type Address,
  type Effect,
  mark,
  type Received,
  send,
  write,
} from '../../../model/machine/effects.ts';
import { ballotOf, choiceOf, roundAfter } from './ballots.ts';
import type { Ballot, Message, ProposerRecord, Value, Vote } from './messages.ts';

export interface ProposerInput {
  /** Its index among the proposers, from 1, which determines its ballots. */
  readonly index: number;
  readonly proposers: number;
  /** The highest allowed ballot: a bound that makes checks finite. */
  readonly ballots: Ballot;
  /** The acceptors, in the order in which a thrifty proposer contacts them. */
  readonly acceptors: readonly Address[];
  readonly phase1Quorum: number;
  readonly phase2Quorum: number;
  /** Contact only a quorum of acceptors, until a timeout. */
  readonly thrifty: boolean;
  /** Its own value, used if no promise reports a vote. */
  readonly value: Value;
  /** After a crash: the highest round that it may have used before. */
  readonly recovered?: { readonly usedRound: number };
}

export interface ProposerContext extends Omit<ProposerInput, 'recovered'> {
  readonly isRestarted: boolean;
  /** Whether a client waits for a response. A crash drops the client's connection. */
  readonly isAsked: boolean;
  /** The last round used, 0 before the first. */
  readonly round: number;
  /** The ballot of this round. */
  readonly ballot: Ballot;
  /** The highest ballot named in a NACK. */
  readonly seen: Ballot;
  /** The acceptors that have promised in this ballot, with the vote that each reported. */
  readonly promises: Readonly<Record<Address, Vote | null>>;
  /** The value that this ballot's 2a proposes; null until phase 1 has completed. */
  readonly choice: Value | null;
  /**
   * The acceptors contacted in this phase. A thrifty proposer starts with a quorum and contacts more after a timeout.
   */
  readonly asked: readonly Address[];
}

type Event = Received<Message> | { readonly type: 'PROPOSE' };

const nextRound = ({ round, seen, index, proposers }: ProposerContext): number =>
  roundAfter(round, seen, index, proposers);

/** Whether the proposer's next ballot is within the bound. */
export const hasBallotLeft = (context: ProposerContext): boolean =>
  ballotOf(nextRound(context), context.index, context.proposers) <= context.ballots;

/** The acceptors to contact first in a phase: all, or only a quorum. */
function firstAcceptors(
  { acceptors, thrifty }: ProposerContext,
  quorum: number,
  preferred: readonly Address[] = [],
): readonly Address[] {
  if (!thrifty) return acceptors;
  const others = acceptors.filter((acceptor) => !preferred.includes(acceptor));
  return [...preferred, ...others].slice(0, quorum);
}

/** The machine of a Paxos proposer (Lamport 2001). */
export const proposer = setup({
  types: {
    context: {} as ProposerContext,
    input: {} as ProposerInput,
    events: {} as Event,
    emitted: {} as Effect<Message, ProposerRecord>,
  },
  guards: {
    isRestarted: ({ context }) => context.isRestarted,
    isAsked: ({ context }) => context.isAsked,
    mayTakeBallot: ({ context }) => hasBallotLeft(context),
    /** Whether a response belongs to the current ballot. Responses to earlier ballots are stale. */
    isOfThisBallot: ({ context, event }) => 'ballot' in event && event.ballot === context.ballot,
    hasPhase1Quorum: ({ context }) => Object.keys(context.promises).length >= context.phase1Quorum,
    isRefused: ({ context, event }) => event.type === 'NACK' && event.ballot === context.ballot,
    isHigher: ({ context, event }) => event.type === 'NACK' && event.promised > context.seen,
  },
  actions: {
    noteAsked: assign({ isAsked: true }),
    markProposed: emit(({ context }) => mark('proposed', { value: context.value })),
    /** Starts this proposer's next unused ballot that is higher than every ballot it has seen. */
    takeNextBallot: assign(({ context }) => {
      const round = nextRound(context);
      const ballot = ballotOf(round, context.index, context.proposers);
      return { round, ballot, asked: firstAcceptors(context, context.phase1Quorum) };
    }),
    /** Persisted before the first message of the ballot, so that the round is not reused after a restart. */
    forceRound: emit(({ context }) =>
      write({ record: 'round' as const, round: context.round }, 'forced'),
    ),
    send1a: emit(({ context: { asked, promises, ballot } }) =>
      send(
        asked.filter((acceptor) => promises[acceptor] === undefined),
        { type: '1a', ballot },
      ),
    ),
    collectPromise: assign({
      promises: ({ context, event }) =>
        event.type === '1b' ? { ...context.promises, [event.from]: event.vote } : context.promises,
    }),
    /** P2c: the value of the highest-numbered reported vote, or its own if there is none. */
    chooseValue: assign({
      choice: ({ context }) => choiceOf(Object.values(context.promises), context.value),
    }),
    /** Starts phase 2 with the acceptors that promised, and discards their promises, which are no longer needed. */
    beginPhase2: assign({
      asked: ({ context }) =>
        firstAcceptors(context, context.phase2Quorum, Object.keys(context.promises)),
      promises: {},
    }),
    /** One value per ballot: a retransmission carries the same value. */
    send2a: emit(({ context: { asked, ballot, choice } }) =>
      send(asked, { type: '2a', ballot, value: choice as Value }),
    ),
    markIssued: emit(({ context }) =>
      mark('issued', { ballot: context.ballot, value: context.choice as Value }),
    ),
    askAll: assign({ asked: ({ context }) => context.acceptors }),
    noteSeen: assign({
      seen: ({ context, event }) =>
        event.type === 'NACK' ? Math.max(context.seen, event.promised) : context.seen,
    }),
    /** Promises are valid for one ballot only. */
    forgetBallot: assign({ promises: {}, choice: null, asked: [] }),
    returnValue: emit(({ context }) => mark('returned', { value: context.choice as Value })),
    adopt: assign({
      choice: ({ context, event }) => (event.type === 'LEARNT' ? event.value : context.choice),
      promises: {},
      asked: [],
    }),
  },
  delays: { resend: 100, backOff: 50 },
}).createMachine({
  id: 'proposer',
  context: ({ input: { recovered, ...input } }) => ({
    ...input,
    isRestarted: recovered !== undefined,
    isAsked: false,
    round: recovered?.usedRound ?? 0,
    ballot: 0,
    seen: 0,
    promises: {},
    choice: null,
    asked: [],
  }),
  initial: 'starting',
  on: {
    LEARNT: [
      { guard: 'isAsked', target: '.learnt', actions: ['adopt', 'returnValue'] },
      { target: '.learnt', actions: 'adopt' },
    ],
  },
  states: {
    /** After a crash a proposer does not know whether it had started, so it starts again, which is safe. */
    starting: {
      always: [
        {
          guard: 'isRestarted',
          target: 'choosingBallot',
          actions: 'markProposed',
        },
        { target: 'idle' },
      ],
    },
    /** The first ballot needs no record, because after a crash a proposer treats it as used. */
    idle: {
      on: {
        PROPOSE: { target: 'preparing', actions: ['noteAsked', 'markProposed', 'takeNextBallot'] },
      },
    },
    choosingBallot: {
      always: [
        { guard: 'mayTakeBallot', target: 'preparing', actions: ['takeNextBallot', 'forceRound'] },
        { target: 'exhausted' },
      ],
    },
    /** Phase 1. */
    preparing: {
      initial: 'asking',
      always: {
        guard: 'hasPhase1Quorum',
        target: 'accepting',
        actions: ['chooseValue', 'beginPhase2', 'markIssued'],
      },
      on: {
        '1b': { guard: 'isOfThisBallot', actions: 'collectPromise' },
        NACK: { guard: 'isRefused', target: 'backingOff', actions: ['noteSeen', 'forgetBallot'] },
      },
      states: {
        asking: {
          entry: 'send1a',
          after: { resend: { target: 'asking', reenter: true, actions: 'askAll' } },
        },
      },
    },
    /** Phase 2. */
    accepting: {
      initial: 'asking',
      on: {
        NACK: { guard: 'isRefused', target: 'backingOff', actions: ['noteSeen', 'forgetBallot'] },
      },
      states: {
        asking: {
          entry: 'send2a',
          after: { resend: { target: 'asking', reenter: true, actions: 'askAll' } },
        },
      },
    },
    /** Another proposer is active, so this one backs off to avoid a livelock. */
    backingOff: {
      on: { NACK: { guard: 'isHigher', actions: 'noteSeen' } },
      after: { backOff: 'choosingBallot' },
    },
    /** The proposer has no ballots left. Its last ballot may still get a value chosen. */
    exhausted: {},
    learnt: {
      on: { LEARNT: {}, PROPOSE: { actions: 'returnValue' } },
    },
  },
});

/** Recovers a proposer's last round. The first round is never logged, so an empty log counts as round 1. */
export function recoveredProposer(
  records: readonly ProposerRecord[],
): NonNullable<ProposerInput['recovered']> {
  return { usedRound: records.at(-1)?.round ?? 1 };
}
