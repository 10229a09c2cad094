/** Planted bugs in tree two-phase commit, each a small change of one rule. */
import { and, not } from 'xstate';
import { type PlantedBug, withState } from './planted-bug.ts';
import {
  decidesAlone,
  doesNotForceCommit,
  forgetsTheVote,
  noFaults,
  oneCrash,
  reopens,
  repliesAbortInDoubt,
} from './shared-commit-bugs.ts';

/** A chain of three levels: the coordinator, its child and its grandchild. */
const threeLevels = { participants: 2, fanOut: 1 };

export const bugs: readonly PlantedBug[] = [
  {
    name: 'votes-before-its-children',
    mutation: 'An inner site votes yes as soon as it can commit itself.',
    source: 'own: a vote that does not speak for the subtree',
    variation: {
      patch: {
        site: (config) =>
          withState(config, 'collecting', (state) => ({
            ...state,
            always: [
              ...[state.always ?? []].flat().slice(0, 2),
              {
                guard: and([not('isRoot'), 'isAble']),
                target: 'prepared',
                actions: ['forcePrepared', 'markVotedYes', 'markUncertain', 'voteYes'],
              },
            ] as never,
          })),
      },
    },
    breaks: ['AC3 commit validity', 'AC1 agreement'],
    parameters: { ...threeLevels, votes: 'any' },
    scope: noFaults,
  },
  {
    name: 'silence-is-consent',
    mutation: 'An inner site votes yes when the votes of its children are late.',
    source: 'own: a timeout mistaken for a yes vote',
    variation: {
      patch: {
        site: (config) =>
          withState(config, 'collecting', (state) => ({
            ...state,
            after: {
              voteTimeout: [
                {
                  guard: 'isRoot',
                  target: 'aborted',
                  actions: ['awaitAllButNoVoters', 'forceAbort', 'markAbort', 'returnAbort'],
                },
                {
                  target: 'prepared',
                  actions: ['forcePrepared', 'markVotedYes', 'markUncertain', 'voteYes'],
                },
              ],
            },
          })),
      },
    },
    breaks: ['AC3 commit validity', 'AC1 agreement'],
    parameters: { ...threeLevels, votes: 'any' },
    scope: noFaults,
  },
  {
    name: 'parent-answers-abort',
    mutation: 'An inner site that is in doubt itself answers a child in doubt with abort.',
    source: 'own: a guessed response',
    ...repliesAbortInDoubt('site'),
    parameters: { ...threeLevels, votes: 'yes' },
    scope: noFaults,
  },
  {
    name: 'unilateral-abort',
    mutation: 'A site that voted yes aborts by itself when the decision is slow.',
    source: 'Bernstein, Hadzilacos and Goodman 7.4, in a tree',
    ...decidesAlone('site'),
    parameters: { ...threeLevels, votes: 'yes' },
    scope: noFaults,
  },
  {
    name: 'vote-before-force',
    mutation: 'A site votes yes for its subtree before its prepared record is forced.',
    source: 'Gray and Lamport 2006, in a tree',
    variation: {
      patch: {
        site: (config) =>
          withState(config, 'collecting', (state) => {
            const [commitRule, abortRule, voteRule, ...otherRules] = [state.always ?? []].flat();
            const actions = ['voteYes', 'markVotedYes', 'forcePrepared', 'markUncertain'];
            const buggy = { ...(voteRule as object), actions };
            return { ...state, always: [commitRule, abortRule, buggy, ...otherRules] as never };
          }),
      },
    },
    breaks: ['AC1 agreement', 'durability'],
    parameters: { participants: 1, votes: 'yes' },
    scope: oneCrash,
  },
  {
    name: 'unforced-commit',
    mutation: 'The coordinator writes its commit record without forcing it.',
    source: 'own: a commit point that is not durable',
    ...doesNotForceCommit('site', { record: 'commit', notify: [] }),
    parameters: { participants: 1, votes: 'yes' },
    scope: oneCrash,
  },
  {
    name: 'recovery-forgets-the-vote',
    mutation: 'A site that recovers with a prepared record aborts.',
    source: 'own: recovery that treats in doubt as not voted',
    ...forgetsTheVote('site'),
    parameters: { participants: 1, votes: 'yes' },
    scope: oneCrash,
  },
  {
    name: 'reopened-transaction',
    mutation: 'A PREPARE that arrives after the site has aborted opens the transaction again.',
    source: 'own: a timeout that is revoked',
    ...reopens('site', 'PREPARE', { target: 'collecting', actions: 'requestVotes' }),
    parameters: { participants: 1, votes: 'yes' },
    scope: noFaults,
  },
  {
    name: 'nobody-asks',
    mutation: 'An in-doubt site never queries the decision, and its parent sends it only once.',
    source: 'atomix #360, convex fork #158, in a tree',
    variation: {
      patch: {
        site: (config) => {
          const withoutTimeout = withState(config, 'prepared', ({ after: _, ...state }) => state);
          return ['committed.telling', 'aborted.telling'].reduce(
            (changed, path) => withState(changed, path, ({ after: _, ...state }) => state),
            withoutTimeout,
          );
        },
      },
    },
    breaks: ['AC5 termination'],
    parameters: { participants: 1, votes: 'yes' },
    scope: { crashes: 1, loss: true, duplication: false },
  },
];
