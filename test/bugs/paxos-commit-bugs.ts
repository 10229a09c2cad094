/**
 * Planted bugs in Paxos Commit, each a small change of one rule: the consensus bugs that the papers warn of, and atomic
 * commit bugs. They are checked over a message set, where messages are never removed and may arrive late, repeatedly or
 * never. That needs fewer states than a network that removes lost messages.
 */
import { assign } from 'xstate';
import { type AnySystem, variant } from '../../src/index.ts';
import { paxosCommit } from '../../src/protocols/index.ts';
import { type Config, type PlantedBug, withState } from './planted-bug.ts';

export const overMessageSet = variant(paxosCommit as AnySystem, 'over-a-set', {
  network: { order: 'set' },
  // Leave out `non-blocking`: most configurations have one acceptor, and then Paxos Commit blocks like two-phase
  // commit.
  properties: paxosCommit.properties.filter(({ name }) => name !== 'non-blocking') as never,
}) as AnySystem;

const noFaults = { crashes: 0 };
const oneCrash = { crashes: 1 };
const clusterOf = (
  participants: number,
  acceptorFailures: number,
  leaders: number,
  ballots: number,
) => ({
  participants,
  acceptorFailures,
  leaders,
  ballots,
  votes: 'yes',
});
const smallest = clusterOf(1, 0, 1, 1);
const twoLeaders = clusterOf(1, 0, 2, 2);
const threeAcceptors = clusterOf(1, 1, 1, 1);

interface Acceptor {
  readonly maxBal: number;
  readonly maxVBal: number;
  readonly values: Readonly<Record<string, string>>;
}
interface Leader {
  readonly participants: readonly string[];
  readonly values: Readonly<Record<string, string>>;
  readonly accepted: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly promises: Readonly<Record<string, Acceptor>>;
}
/** Whether enough acceptors have accepted the value, counting every vote that the leader has recorded. */
const accepted = ({ accepted }: Leader, instance: string, value: string, quorum: number) =>
  Object.values(accepted).filter((values) => values[instance] === value).length >= quorum;

type Rule = Readonly<Record<string, unknown>>;
/** Replaces the acceptor's transitions for one message. */
const withRules =
  (message: string, change: (rules: readonly Rule[]) => readonly Rule[]) =>
  (config: Config): Config =>
    withState(config, 'accepting', (state) => ({
      ...state,
      on: {
        ...state.on,
        [message]: change((state.on as Record<string, readonly Rule[]>)[message] ?? []),
      } as never,
    }));

export const bugs: readonly PlantedBug[] = [
  {
    name: 'proposes-prepared',
    mutation: 'A leader proposes prepared for an instance of which no value is reported.',
    source: 'own: the free choice, which must be aborted (Gray and Lamport 2006)',
    variation: {
      provide: {
        leader: {
          actions: {
            chooseValues: assign({
              values: ({ context }: { context: Leader }) =>
                Object.fromEntries(
                  context.participants.map((participant) => [participant, 'prepared']),
                ),
              promises: {},
            }),
          },
        },
      },
    },
    breaks: ['AC1 agreement', 'AC3 commit validity'],
    parameters: { ...smallest, votes: 'any' },
    scope: noFaults,
  },
  {
    name: 'ignores-promises',
    mutation: 'A leader proposes aborted whatever the acceptors report.',
    source: 'Paxos Made Simple, P2c',
    variation: {
      provide: {
        leader: {
          actions: {
            chooseValues: assign({
              values: ({ context }: { context: Leader }) =>
                Object.fromEntries(
                  context.participants.map((participant) => [participant, 'aborted']),
                ),
              promises: {},
            }),
          },
        },
      },
    },
    breaks: ['AC1 agreement', 'durability'],
    parameters: twoLeaders,
    scope: noFaults,
  },
  {
    name: 'acceptor-amnesia',
    mutation: 'An acceptor restarts without the values that it has accepted.',
    source: 'efficient/epaxos #28',
    variation: {
      recover: {
        acceptor: (records, original) => {
          const { recovered: _, ...fresh } = original(records) as Record<string, unknown>;
          return fresh;
        },
      },
    },
    breaks: ['AC1 agreement', 'durability'],
    parameters: twoLeaders,
    scope: oneCrash,
  },
  {
    name: 'accepted-before-force',
    mutation: 'An acceptor sends 2b before the vote is on its disk.',
    source: 'own: force before 2b; what is chosen may be forgotten',
    variation: {
      patch: {
        acceptor: withRules('PHASE_2A', (rules) =>
          rules.map((rule) =>
            JSON.stringify(rule.actions).includes('forceAccepted')
              ? { ...rule, actions: ['accept', 'sendAccepted', 'forceAccepted'] }
              : rule,
          ),
        ),
      },
    },
    breaks: ['durability'],
    parameters: smallest,
    scope: oneCrash,
  },
  {
    name: 'accepts-below-promise',
    mutation: 'An acceptor accepts a vote of ballot 0 although it has promised a higher ballot.',
    source: 'own: phase 2 without its guard',
    variation: { provide: { acceptor: { guards: { mayAccept: () => true } } } },
    breaks: ['AC1 agreement', 'durability', 'one value a ballot'],
    parameters: smallest,
    scope: noFaults,
    scenario: 'slow-participant',
  },
  {
    name: 'half-quorum',
    mutation: 'F acceptors are taken for a quorum, of promises and of votes, instead of F + 1.',
    source: 'Flexible Paxos, non-intersecting quorums',
    variation: {
      provide: {
        leader: {
          guards: {
            hasPromises: ({ context }: { context: Leader }) =>
              Object.keys(context.promises).length >= 1,
            allPrepared: ({ context }: { context: Leader }) =>
              context.participants.every((participant) =>
                accepted(context, participant, 'prepared', 1),
              ),
            someAborted: ({ context }: { context: Leader }) =>
              context.participants.some((participant) =>
                accepted(context, participant, 'aborted', 1),
              ),
          },
        },
      },
    },
    breaks: ['AC1 agreement', 'durability'],
    parameters: threeAcceptors,
    scope: noFaults,
  },
  {
    name: 'promises-of-half',
    mutation: 'A leader proposes after F promises instead of F + 1.',
    source: 'own: phase 1 and phase 2 quorums that need not intersect (Howard and others 2016)',
    variation: {
      provide: {
        leader: {
          guards: {
            hasPromises: ({ context }: { context: Leader }) =>
              Object.keys(context.promises).length >= 1,
          },
        },
      },
    },
    breaks: ['AC1 agreement', 'durability'],
    parameters: { ...threeAcceptors, learners: 'participants' },
    scope: noFaults,
    scenario: 'untrue-time-outs',
  },
  {
    name: 'instance-missing',
    mutation: 'A leader commits although one instance has chosen nothing yet.',
    source: 'own: some instances instead of all',
    variation: {
      provide: {
        leader: {
          guards: {
            allPrepared: ({ context }: { context: Leader }) =>
              context.participants.some((participant) =>
                accepted(context, participant, 'prepared', 1),
              ),
          },
        },
      },
    },
    breaks: ['AC1 agreement', 'AC3 commit validity', 'durability'],
    parameters: { ...clusterOf(2, 0, 1, 1), bundled: false },
    scope: noFaults,
  },
  {
    name: 'aborts-alone-in-doubt',
    mutation:
      'A participant that has proposed prepared aborts by itself when the decision is slow.',
    source: 'Bernstein, Hadzilacos and Goodman 7.4, in Paxos Commit',
    variation: { provide: { participant: { guards: { mayDecideAlone: () => true } } } },
    breaks: ['AC1 agreement', 'durability'],
    parameters: smallest,
    scope: noFaults,
  },
  {
    name: 'vote-before-force',
    mutation: 'A participant proposes prepared before forcing its record.',
    source: 'Gray and Lamport 2006, in Paxos Commit',
    variation: {
      patch: {
        participant: (config) =>
          withState(config, 'voting', (state) => ({
            ...state,
            on: {
              ...state.on,
              CAN_COMMIT: {
                target: 'prepared',
                actions: [
                  'proposePrepared',
                  'markVotedYes',
                  'forcePrepared',
                  'notePromise',
                  'markUncertain',
                ],
              },
            },
          })),
      },
    },
    breaks: ['AC1 agreement', 'durability'],
    parameters: smallest,
    scope: oneCrash,
  },
  {
    name: 'nobody-takes-over',
    mutation: 'A leader does not start a ballot when it is asked to.',
    source: 'own: it blocks as two-phase commit does',
    variation: { provide: { leader: { guards: { mayBegin: () => false } } } },
    breaks: ['AC5 termination', 'progress'],
    parameters: twoLeaders,
    scope: oneCrash,
  },
];

/** Bugs that need a rare order of events: the checker finds them quickly, and simulation only after many runs. */
export const rareBugs: readonly PlantedBug[] = [
  {
    name: 'promise-before-force',
    mutation: 'An acceptor promises before the promise is on its disk.',
    source: 'own: force before 1b; a promise that a crash may forget',
    variation: {
      patch: {
        acceptor: withRules('PHASE_1A', ([higherBallotRule, ...rules]) => [
          { ...higherBallotRule, actions: ['promise', 'sendPromise', 'forcePromise'] },
          ...rules,
        ]),
      },
    },
    breaks: ['AC1 agreement', 'durability', 'one value a ballot'],
    parameters: twoLeaders,
    scope: oneCrash,
  },
  {
    name: 'changes-its-proposal',
    mutation:
      'An aborted participant responds to a late request with aborted, whatever it proposed before.',
    source: 'own: a ballot has one value for each instance',
    variation: { provide: { participant: { guards: { hasPromised: () => false } } } },
    breaks: ['one value a ballot'],
    parameters: { ...clusterOf(2, 1, 1, 0), votes: 'any' },
    scope: noFaults,
  },
  {
    name: 'ballot-reused',
    mutation: 'A restarted leader reuses its previous ballot.',
    source: 'phxpaxos #145',
    variation: {
      recover: {
        leader: (records, original) => ({
          ...(original(records) as Record<string, unknown>),
          recovered: 0,
        }),
      },
    },
    breaks: ['AC1 agreement', 'durability', 'one value a ballot'],
    parameters: { ...threeAcceptors, placement: 'leader-is-acceptor' },
    scope: oneCrash,
    scenario: 'untrue-time-outs',
  },
];

/** Bugs that need three ballots; the deep suite checks them. */
export const threeBallotBugs: readonly PlantedBug[] = [
  {
    name: 'counts-other-ballots',
    mutation: 'A leader counts promises and votes of whatever ballot.',
    source: 'own: equal-ballot 2b (Gray and Lamport 2006), same ballot for 1b',
    variation: { provide: { leader: { guards: { isCurrent: () => true } } } },
    breaks: ['AC1 agreement', 'durability', 'one value a ballot'],
    parameters: { ...clusterOf(1, 1, 1, 2), placement: 'leader-is-acceptor' },
    scope: oneCrash,
    scenario: 'untrue-time-outs',
  },
];
