/**
 * Planted bugs in quorum three-phase commit, each a small change of one rule. All are checked under asynchronous
 * timing, with loss and duplication, where the correct protocol is safe. `promise-taken-back` removes two guards,
 * `mayPreCommit` and `isCurrent`, because removing the first is harmless while the second still rejects lower epochs.
 */
import { assign, emit } from 'xstate';
import { send } from '../../src/index.ts';
import {
  leaderOf,
  type Sites,
} from '../../src/protocols/commit/quorum-three-phase-commit/quorums.ts';
import { type Config, type PlantedBug, withState } from './planted-bug.ts';
import {
  abortsInsteadOfElecting,
  treatsTimeoutAsYes,
  votesBeforeForce,
} from './shared-commit-bugs.ts';

const noCrash = { crashes: 0 };
const oneCrash = { crashes: 1 };
/** One participant, which alone is both a commit quorum and an abort quorum. */
const oneParticipant = { participants: 1, votes: 'yes', elections: 1 };
/** Two participants: one suffices to commit, and both are needed to abort. */
const twoParticipants = { participants: 2, votes: 'yes', commitQuorum: 1, elections: 1 };

/** The config with quorums that parameter validation would reject. */
export function withQuorums(
  config: Config,
  quorums: { commitQuorum?: number; abortQuorum?: number },
) {
  const context = config.context as (args: { input: unknown }) => object;
  return { ...config, context: (args: never) => ({ ...context(args), ...quorums }) } as Config;
}

export const bugs: readonly PlantedBug[] = [
  {
    name: 'weights',
    mutation: 'The quorums do not exceed the total weight: V_C + V_A <= V.',
    source: 'Skeen 1982, with two sites split one and one',
    variation: {
      patch: { participant: (config) => withQuorums(config, { abortQuorum: 1 }) },
    },
    breaks: ['AC1 agreement'],
    parameters: twoParticipants,
    scope: noCrash,
    scenario: 'partition-minimal',
  },
  {
    name: 'commits-without-a-quorum',
    mutation: 'The coordinator commits without waiting for any acknowledgement of PRE_COMMIT.',
    source: 'own: the third phase before the second has arrived',
    variation: { provide: { coordinator: { guards: { commitQuorumAcknowledged: () => true } } } },
    breaks: ['AC1 agreement'],
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'waiting-is-enough',
    mutation: 'The elected coordinator commits with a quorum of waiting participants.',
    source: 'own: the commit rule without a pre-committed site, which proves that all voted yes',
    variation: {
      provide: {
        participant: {
          guards: {
            commitRuleHolds: ({
              context,
            }: {
              context: { reports: object; commitQuorum: number };
            }) => Object.keys(context.reports).length >= context.commitQuorum,
          },
        },
      },
    },
    breaks: ['AC3 commit validity', 'AC1 agreement'],
    parameters: twoParticipants,
    scope: noCrash,
  },
  {
    name: 'waiting-aborts-alone',
    mutation: 'An in-doubt participant that gets no response aborts unilaterally.',
    source: 'own: a guess instead of an election',
    ...abortsInsteadOfElecting,
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'pre-commit-is-not-written',
    mutation: 'A participant becomes pre-committed in memory only.',
    source: 'own: after a crash it waits again, and aborts what has been committed',
    variation: { provide: { participant: { actions: { forcePreCommit: assign({}) } } } },
    breaks: ['AC1 agreement'],
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'acknowledge-before-force',
    mutation: 'A participant acknowledges PRE_COMMIT before it has forced its record.',
    source: 'own: force before send',
    variation: {
      patch: {
        participant: (config) =>
          withState(config, 'inDoubt', (state) => ({
            ...state,
            on: {
              ...state.on,
              PRE_COMMIT: {
                guard: 'mayPreCommit',
                target: '.following',
                actions: ['join', 'becomePreCommitted', 'acknowledge', 'forcePreCommit'],
              },
            },
          })),
      },
    },
    breaks: ['AC1 agreement'],
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'coordinator-does-not-log',
    mutation: 'The coordinator sends PRE_COMMIT without a record, and aborts when it restarts.',
    source: 'own: restart presumes abort, as in two-phase commit',
    variation: { provide: { coordinator: { actions: { forcePreCommit: assign({}) } } } },
    breaks: ['AC1 agreement'],
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'returned-forgets-its-standing',
    mutation:
      'A participant that restarts in doubt is in the waiting phase, whatever its log says.',
    source: 'own: recovery that reads the vote alone',
    variation: {
      recover: {
        participant: (records, original) => {
          const input = original(records) as { readonly recovered: { readonly found: string } };
          return input.recovered.found === 'doubt'
            ? { ...input, recovered: { ...input.recovered, standing: 'waiting' } }
            : input;
        },
      },
    },
    breaks: ['AC1 agreement'],
    parameters: oneParticipant,
    scope: oneCrash,
  },
  {
    name: 'promise-taken-back',
    mutation: 'A pre-aborted participant obeys a PRE_COMMIT of a coordinator that was replaced.',
    source: 'own: both of the guards that keep a promise',
    variation: {
      provide: {
        participant: { guards: { isCurrent: () => true, mayPreCommit: () => true } },
      },
    },
    breaks: ['AC1 agreement'],
    parameters: twoParticipants,
    scope: noCrash,
  },
  {
    name: 'blocked-for-ever',
    mutation: 'An elected coordinator that is blocked does not ask again.',
    source: 'own: "else block" without "and try again later"',
    variation: {
      patch: {
        participant: (config) =>
          withState(config, 'inDoubt.judging.asking', ({ after: _, ...state }) => state),
      },
    },
    breaks: ['decision spreads', 'AC5 termination'],
    parameters: twoParticipants,
    scope: noCrash,
    scenario: 'partition-minimal',
  },
  {
    name: 'asks-its-leader-alone',
    mutation:
      'A participant that may start no more elections queries only the leader of its epoch.',
    source: 'own: a reachable site has decided, and the leader is down',
    variation: {
      provide: {
        participant: {
          actions: {
            inquireOfEverybody: emit((({ context }: { context: Sites & { epoch: number } }) =>
              send(leaderOf(context, context.epoch), { type: 'INQUIRE' })) as never),
          },
        },
      },
    },
    breaks: ['decision spreads'],
    parameters: { ...twoParticipants, elections: 0 },
    scope: oneCrash,
  },
  {
    name: 'silence-is-consent',
    mutation:
      'The coordinator sends PRE_COMMIT when the vote timer runs out and nobody has voted no.',
    source: 'own: a timeout mistaken for a yes vote',
    ...treatsTimeoutAsYes('preCommitting', 'forcePreCommit'),
    parameters: twoParticipants,
    scope: noCrash,
  },
  {
    name: 'vote-before-force',
    mutation: 'A participant votes yes before forcing its prepared record.',
    source: 'Gray and Lamport 2006, in three phases with quorums',
    ...votesBeforeForce('participant', 'inDoubt'),
    parameters: { ...twoParticipants, elections: 0 },
    scope: oneCrash,
  },
];
