/**
 * Planted bugs in three-phase commit, each a small change of one rule: those that the papers warn of, and those found
 * in implementations. All are checked under synchronous timing, where the real protocol holds.
 */
import { assign } from 'xstate';
import { type PlantedBug, withState } from './planted-bug.ts';
import {
  abortsInsteadOfElecting,
  majoritySuffices,
  treatsTimeoutAsYes,
  votesBeforeForce,
} from './shared-commit-bugs.ts';

const noFaults = { crashes: 0, duplication: false };
const oneCrash = { crashes: 1, duplication: false };
const twoCrashes = { crashes: 2, duplication: false };
const oneParticipant = { participants: 1, votes: 'yes' };
const twoParticipants = { participants: 2, votes: 'yes' };

interface Standing {
  readonly epoch: number;
  readonly up: readonly string[];
}

export const bugs: readonly PlantedBug[] = [
  {
    name: 'two-phases',
    mutation: 'The coordinator commits as soon as all have voted yes, without PRE_COMMIT.',
    source: 'own: the buffer state left out; uncertain is adjacent to commit (Skeen 1981)',
    variation: {
      patch: {
        coordinator: (config) =>
          withState(config, 'preCommitting', (state) => ({
            ...state,
            always: { ...(state.always as object), guard: 'allVotedYes' },
            states: { sending: {} },
          })),
      },
    },
    breaks: ['AC1 agreement'],
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'uncertain-aborts-alone',
    mutation: 'A participant in doubt aborts by itself when the coordinator is gone.',
    source: 'own: the timeout transitions of the one-failure automaton (Skeen 1981)',
    ...abortsInsteadOfElecting,
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'nobody-elects',
    mutation: 'An in-doubt participant keeps querying a crashed coordinator.',
    source: 'own: rule 4 left out; it blocks as two-phase commit does',
    variation: { provide: { participant: { guards: { mayElect: () => false } } } },
    breaks: ['non-blocking'],
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'elected-does-not-listen',
    mutation: 'The elected coordinator applies the rules to its own state alone.',
    source: 'own: rule 5 without the responses',
    variation: { provide: { participant: { guards: { allAnswered: () => true } } } },
    breaks: ['AC1 agreement'],
    parameters: twoParticipants,
    scope: twoCrashes,
    scenario: 'one-pre-committed',
  },
  {
    name: 'committable-aborts',
    mutation:
      'The elected coordinator aborts unless somebody has committed: TR3 without its guard.',
    source: 'own: TR3 where TR4 applies',
    variation: { provide: { participant: { guards: { allUncertain: () => true } } } },
    breaks: ['AC1 agreement'],
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'commits-before-all-are-committable',
    mutation: 'The elected coordinator commits at once where some are committable.',
    source: 'own: TR4 without its PRE_COMMIT (Bernstein, Hadzilacos and Goodman 7.5)',
    variation: {
      patch: {
        participant: (config) =>
          withState(config, 'inDoubt.collecting', (state) => ({
            ...state,
            always: (state.always as readonly { readonly target: string }[]).map((rule) =>
              rule.target === 'preCommitting'
                ? {
                    ...rule,
                    target: '#participant.committed',
                    actions: ['markCertain', 'forceCommit', 'markCommit', 'sendCommit'],
                  }
                : rule,
            ) as never,
          })),
      },
    },
    breaks: ['AC1 agreement'],
    parameters: { participants: 2, votes: 'yes' },
    scope: twoCrashes,
    scenario: 'one-pre-committed',
  },
  {
    name: 'returned-decides-alone',
    mutation: 'A participant that restarts in doubt applies the termination rules to its own log.',
    source: 'own: rule 6; the live sites have continued without it',
    variation: { provide: { participant: { guards: { isSenior: () => true } } } },
    breaks: ['AC1 agreement'],
    parameters: twoParticipants,
    scope: oneCrash,
  },
  {
    name: 'forgets-who-was-up',
    mutation: 'A restarted participant assumes that it was the last to fail.',
    source: 'own: Skeen 1983 without the set on disk',
    variation: {
      recover: {
        participant: (records, original) => {
          const input = original(records) as {
            readonly self: string;
            readonly recovered: { readonly found: string } & Standing;
          };
          return input.recovered.found === 'doubt'
            ? { ...input, recovered: { ...input.recovered, up: [input.self] } }
            : input;
        },
      },
    },
    breaks: ['AC1 agreement'],
    parameters: twoParticipants,
    scope: oneCrash,
  },
  {
    name: 'pre-commit-is-not-written',
    mutation: 'A participant becomes committable in memory only.',
    source: 'own: after a total failure it aborts what has been committed',
    variation: { provide: { participant: { actions: { writePreCommit: assign({}) } } } },
    breaks: ['AC1 agreement'],
    parameters: oneParticipant,
    scope: twoCrashes,
    scenario: 'coordinator-crash-committed',
  },
  {
    name: 'restart-presumes-abort',
    mutation: 'A coordinator that finds no decision on its disk aborts, as in two-phase commit.',
    source: 'own: the live sites may have committed by TR4',
    variation: { provide: { coordinator: { guards: { isSenior: () => true } } } },
    breaks: ['AC1 agreement'],
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'returns-without-asking',
    mutation: 'A participant that restarts in doubt never queries the decision.',
    source: 'atomix #360, convex fork #158, in three phases',
    variation: {
      patch: {
        participant: (config) =>
          withState(config, 'recovering.asking', ({ after: _, entry: __, ...state }) => state),
      },
    },
    breaks: ['AC5 termination', 'non-blocking'],
    parameters: twoParticipants,
    scope: oneCrash,
  },
  {
    name: 'vote-before-force',
    mutation: 'A participant votes yes before forcing its prepared record.',
    source: 'Gray and Lamport 2006, in three phases',
    ...votesBeforeForce('participant', 'inDoubt'),
    parameters: twoParticipants,
    scope: oneCrash,
  },
  {
    name: 'silence-is-consent',
    mutation:
      'The coordinator sends PRE_COMMIT when the vote timer runs out and nobody has voted no.',
    source: 'own: a timeout mistaken for a yes vote',
    ...treatsTimeoutAsYes('preCommitting', 'awaitEveryone'),
    parameters: twoParticipants,
    scope: oneCrash,
  },
  {
    name: 'majority-pre-commits',
    mutation: 'The coordinator sends PRE_COMMIT when most participants voted yes.',
    source: 'own: a quorum where unanimity is needed',
    ...majoritySuffices,
    parameters: { participants: 3, votes: 'any' },
    scope: noFaults,
  },
];
