/**
 * Planted bugs in Paxos, each a small change of one rule: known bugs, and bugs that its proof and its implementations
 * warn of. Unless a bug specifies otherwise, they are checked over a message set (paxos/set) with two ballots, and with
 * two proposers and three acceptors that share nodes.
 */
import { assign, emit } from 'xstate';
import { type Received, send } from '../../src/index.ts';
import type { AcceptorContext } from '../../src/protocols/consensus/paxos/acceptor.ts';
import type { LearnerContext } from '../../src/protocols/consensus/paxos/learner.ts';
import type { Message } from '../../src/protocols/consensus/paxos/messages.ts';
import type { ProposerContext } from '../../src/protocols/consensus/paxos/proposer.ts';
import { type PlantedBug, withState } from './planted-bug.ts';

const noFaults = { crashes: 0 };
const oneCrash = { crashes: 1 };
const twoProposers = { proposers: 2, acceptors: 3 };
/**
 * Any one of the two acceptors is a phase 1 quorum, and both together are a phase 2 quorum: the smallest configuration
 * in which one promise suffices.
 */
const readOne = { proposers: 2, acceptors: 2, phase1Quorum: 1, phase2Quorum: 2 };
const oneProposer = { proposers: 1, acceptors: 3 };
const lossy = { proposers: 1, acceptors: 1, learners: 1, ballots: 1 };
const onlyLoss = { crashes: 0, loss: true, duplication: false };

interface Step<TContext, TEvent = unknown> {
  readonly context: TContext;
  readonly event: TEvent;
}
type ProposerStep = Step<ProposerContext>;
type LearnerStep = Step<LearnerContext, Extract<Received<Message>, { readonly type: '2b' }>>;
type AcceptorStep = Step<AcceptorContext, Received<Message>>;

/** Replacement actions. They are untyped, since the machine that receives them defines the types. */
const assignAction = <S>(change: (step: S) => object): never => assign(change as never) as never;
const emitAction = <S>(effect: (step: S) => object): never => emit(effect as never) as never;

/** An action that does nothing, to disable a rule. */
const noop = assign({}) as never;

export const bugs: readonly PlantedBug[] = [
  {
    name: 'ignores-1b-values',
    mutation: 'The proposer ignores the values reported in 1b messages and proposes its own.',
    source: 'Paxos Made Simple, P2c',
    variation: {
      provide: {
        proposer: {
          actions: {
            chooseValue: assignAction(({ context }: ProposerStep) => ({ choice: context.value })),
          },
        },
      },
    },
    breaks: ['every 2a is safe', 'one value chosen', 'agreement'],
    parameters: twoProposers,
    scope: noFaults,
  },
  {
    name: 'acceptor-amnesia',
    mutation: 'An acceptor forgets its promise and its vote when it crashes.',
    source: 'efficient/epaxos #28',
    variation: { recover: { acceptor: (_, original) => original([]) } },
    breaks: ['every 2a is safe', 'one value chosen', 'agreement', 'promises are kept'],
    parameters: readOne,
    scope: oneCrash,
  },
  {
    name: 'half-quorums',
    mutation: 'With an even number n of acceptors, both phases use quorums of n / 2.',
    source: 'Flexible Paxos, non-intersecting quorums',
    variation: { parameters: { phase1Quorum: 1, phase2Quorum: 1, mayMiss: true } },
    breaks: ['every 2a is safe', 'one value chosen', 'agreement'],
    parameters: { proposers: 2, acceptors: 2 },
    scope: noFaults,
  },
  {
    name: 'ballot-reuse',
    mutation: 'After a restart, a proposer reuses its first ballot for another client.',
    source: 'phxpaxos #145',
    variation: {
      recover: {
        proposer: (records, original) => ({
          ...(original(records) as object),
          recovered: { usedRound: 0 },
          value: 'w',
        }),
      },
    },
    breaks: ['one value per ballot', 'one value chosen', 'agreement'],
    parameters: oneProposer,
    scope: oneCrash,
  },
  {
    name: 'promise-not-forced',
    mutation: 'An acceptor keeps its promise in memory only.',
    source: 'own: the force before 1b left out',
    variation: { provide: { acceptor: { actions: { forcePromise: noop } } } },
    breaks: ['every 2a is safe', 'one value chosen', 'promises are kept'],
    parameters: readOne,
    scope: oneCrash,
  },
  {
    name: 'vote-not-forced',
    mutation: 'An acceptor keeps its vote in memory only.',
    source: 'own: the force before 2b left out',
    variation: { provide: { acceptor: { actions: { forceVote: noop } } } },
    breaks: ['every 2a is safe', 'one value chosen', '1b reports truthfully'],
    parameters: readOne,
    scope: oneCrash,
  },
  {
    name: '2b-before-force',
    mutation: 'An acceptor sends its vote before it is durable.',
    source: 'own: two effects in the wrong order',
    variation: {
      patch: {
        acceptor: (config) =>
          withState(config, 'answering', (state) => ({
            ...state,
            on: {
              ...state.on,
              '2a': [
                { guard: 'hasVotedSo', actions: 'send2b' },
                { guard: 'mayVote', actions: ['vote', 'send2b', 'forceVote', 'markVoted'] },
                { actions: 'refuse' },
              ],
            },
          })),
      },
    },
    breaks: ['decided is chosen'],
    parameters: readOne,
    scope: oneCrash,
  },
  {
    name: 'votes-below-promise',
    mutation: 'An acceptor votes for whatever 2a it gets, whatever it has promised.',
    source: 'own: P1a left out',
    variation: { provide: { acceptor: { guards: { mayVote: () => true } } } },
    breaks: ['promises are kept', 'every 2a is safe', 'one value chosen'],
    parameters: twoProposers,
    scope: noFaults,
  },
  {
    name: 'promise-hides-the-vote',
    mutation: 'An acceptor answers 1a without its last vote.',
    source: 'own: a 1b that does not report truthfully',
    variation: {
      provide: {
        acceptor: {
          actions: {
            send1b: emitAction(({ context, event }: AcceptorStep) =>
              send(event.from, { type: '1b', ballot: context.maxBal, vote: null }),
            ),
          },
        },
      },
    },
    breaks: ['1b reports truthfully', 'every 2a is safe'],
    parameters: twoProposers,
    scope: noFaults,
  },
  {
    name: 'counts-stale-promises',
    mutation: 'A proposer counts promises of its earlier ballots.',
    source: 'own: "for this b" left out; it needs a rejected ballot',
    variation: { provide: { proposer: { guards: { isOfThisBallot: () => true } } } },
    breaks: ['every 2a is safe', 'one value chosen'],
    parameters: { ...readOne, phase1Quorum: 2, phase2Quorum: 1, ballots: 3 },
    scope: noFaults,
  },
  {
    name: 'phase-1-without-a-quorum',
    mutation: 'A proposer proceeds after the first promise.',
    source: 'own: the quorum of phase 1 left out',
    variation: {
      provide: {
        proposer: {
          guards: {
            hasPhase1Quorum: ({ context }: ProposerStep) =>
              Object.keys(context.promises).length >= 1,
          },
        },
      },
    },
    breaks: ['every 2a is safe', 'one value chosen'],
    parameters: twoProposers,
    scope: noFaults,
  },
  {
    name: 'same-ballots',
    mutation: 'Proposers number their ballots independently, so two can have the same one.',
    source: "own: ballots that do not include the proposer's id",
    variation: {
      provide: {
        proposer: {
          actions: {
            takeNextBallot: assignAction(({ context }: ProposerStep) => ({
              round: context.round + 1,
              ballot: context.round + 1,
              asked: context.acceptors,
            })),
          },
        },
      },
    },
    breaks: ['one value per ballot', 'one value chosen', 'every 2a is safe'],
    parameters: twoProposers,
    scope: noFaults,
  },
  {
    name: 'counts-across-ballots',
    mutation: 'A learner counts votes of different ballots together.',
    source: 'own: a false quorum',
    variation: {
      provide: {
        learner: {
          guards: {
            hasPhase2Quorum: ({ context }: LearnerStep) =>
              context.counts.reduce((sum, { acceptors }) => sum + acceptors.length, 0) >=
              context.phase2Quorum,
          },
          actions: {
            learnFromVotes: assignAction(({ context }: LearnerStep) => ({
              value: context.counts.at(-1)?.value ?? null,
              counts: [],
            })),
          },
        },
      },
    },
    breaks: ['decided is chosen', 'agreement'],
    parameters: { proposers: 2, acceptors: 2, learners: 1 },
    scope: noFaults,
  },
  {
    name: 'counts-copies',
    mutation: 'A learner counts a vote again when its message arrives again.',
    source: 'own: distinct acceptors left out',
    variation: {
      provide: {
        learner: {
          actions: {
            countVote: assignAction(({ context, event: { ballot, value, from } }: LearnerStep) => {
              const existing = context.counts.find((count) => count.ballot === ballot);
              const otherCounts = context.counts.filter((count) => count.ballot !== ballot);
              const acceptors = [...(existing?.acceptors ?? []), from];
              return { counts: [...otherCounts, { ballot, value, acceptors }] };
            }),
          },
        },
      },
    },
    breaks: ['decided is chosen'],
    parameters: twoProposers,
    scope: noFaults,
  },
];

/** Bugs that show only if messages can be lost permanently, so they are checked on `paxos` itself. */
export const bugsUnderLoss: readonly PlantedBug[] = [
  {
    name: 'learner-does-not-ask',
    mutation: 'A learner waits for votes and never asks for those that it has missed.',
    source: 'own: an inquiry path left out',
    variation: {
      patch: {
        learner: (config) => withState(config, 'waiting.asking', ({ after: _, ...state }) => state),
      },
    },
    breaks: ['termination'],
    parameters: lossy,
    scope: onlyLoss,
  },
  {
    name: 'proposer-does-not-resend',
    mutation: 'A proposer sends its 2a once and waits.',
    source: 'own: a resend left out',
    variation: {
      patch: {
        proposer: (config) =>
          withState(config, 'accepting.asking', ({ after: _, ...state }) => state),
      },
    },
    breaks: ['termination', 'non-blocking'],
    parameters: lossy,
    scope: onlyLoss,
  },
];
