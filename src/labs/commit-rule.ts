/** The grader of lab 3: the real Raft, with the student's rule in place of its commit rule. */
import { assign } from 'xstate';
import { type AnySystem, reachable, variant } from '../index.ts';
import { raftOverSet } from '../protocols/index.ts';
import { lastIndex, termAt } from '../protocols/logs/raft/core/log.ts';
import type { ServerContext } from '../protocols/logs/raft/core/state.ts';
import { forAll, type Lab, modelCheck, type Requirement, range } from './lab.ts';

export interface Entry {
  readonly term: number;
  readonly currentTerm: number;
  readonly copies: number;
  readonly servers: number;
}

type Rules = { mayCommit(entry: Entry): boolean };

interface ServerView {
  readonly address: string;
  readonly up: boolean;
  readonly context: ServerContext;
  in(state: string): boolean;
}
interface ClusterView {
  readonly processes: Readonly<Record<'s1' | 's2' | 's3', ServerView>>;
}

/** The highest index that the rule allows the leader to commit. */
function commitIndex({ mayCommit }: Rules, context: ServerContext): number {
  const { log, saved, match, servers, term: currentTerm, self, commit } = context;
  for (let index = lastIndex(log); index > commit; index--) {
    const copies = servers.filter(
      (server) => (server === self ? saved : (match[server] ?? 0)) >= index,
    ).length;
    const term = termAt(log, index) ?? 0;
    if (mayCommit({ term, currentTerm, copies, servers: servers.length })) return index;
  }
  return commit;
}

const commitsAnEntry = reachable<ClusterView>(
  'an entry is committed',
  ({ processes: { s1 } }) => s1.up && s1.context.commit > 0,
);

function raftWith(rules: Rules): AnySystem {
  type Args = Pick<ServerView, 'context'>;
  const guards = {
    isOnMajority: ({ context }: Args) => commitIndex(rules, context) > context.commit,
    isOfOwnTerm: () => true,
  };
  const actions = {
    advanceCommit: assign(({ context }: Args) => ({ commit: commitIndex(rules, context) })),
  };
  return variant(raftOverSet, 'lab', {
    properties: [...raftOverSet.properties, commitsAnEntry] as never,
    provide: { server: { guards: guards as never, actions: actions as never } },
  }) as AnySystem;
}

/**
 * A fault-free check with one leader. A rule that never commits is trivially safe, so the check also requires a commit.
 */
const faultFree = {
  parameters: { servers: 4, commands: 0, terms: 1, standing: 's1' },
  scope: { crashes: 0 },
};

/**
 * The scenario of Figure 8 in the Raft paper, with three servers. s1 starts with one entry of term 1, and s3 with one
 * of term 2. s1 leads in term 3 without reaching s3, and s3 is the candidate of term 4. The search ends after that
 * election.
 */
function figure8(system: AnySystem): AnySystem {
  const boundary = ({ processes: { s2, s3 } }: ClusterView): boolean => {
    if (!s3.up || s3.context.leader === 's1' || s3.context.votedFor === 's1') return false;
    return !(s3.in('leader') && s2.up && s2.context.leader === 's3');
  };
  return variant(system, 'figure-8', { boundary } as never) as AnySystem;
}

function explainLostEntry(end: unknown): string {
  const { s1, s2, s3 } = (end as ClusterView).processes;
  const { log, commit } = s1.context;
  const logs = [s1, s2, s3].map(({ address, context }) => {
    const terms = range(1, lastIndex(context.log)).map((index) => termAt(context.log, index));
    return `${address} [${terms.join(', ')}]`;
  });
  return `s1 committed entry ${commit} of term ${termAt(log, commit)}; s3 is the leader of term ${s3.context.term} without it. The terms in each log: ${logs.join(', ')}.`;
}

/** Every input of `mayCommit` for up to nine servers and six terms. */
const allEntries: readonly Entry[] = range(1, 9).flatMap((servers) =>
  range(1, servers).flatMap((copies) =>
    range(1, 6).flatMap((currentTerm) =>
      range(1, currentTerm).map((term) => ({ term, currentTerm, copies, servers })),
    ),
  ),
);

const isOnMajority = ({ copies, servers }: Entry): boolean => 2 * copies > servers;

/**
 * Whether Figure 8 applies: some server lacks the entry and could have been leader in a term between the entry's term
 * and the current term. Other old entries on a majority are safe to commit, although Raft does not commit them.
 */
const canBeOverwritten = (entry: Entry): boolean =>
  entry.copies < entry.servers && entry.currentTerm - entry.term >= 2;

const describeEntry = ({ term, currentTerm, copies, servers }: Entry): string =>
  `an entry of term ${term} that is on ${copies} of ${servers} servers in term ${currentTerm}`;

const requirements: readonly Requirement<Rules>[] = [
  {
    title: 'A committed entry is durable on a majority of the servers.',
    hint: 'How many copies does your rule require with two, four or five servers?',
    points: 3,
    tests: (rules) => [
      modelCheck(raftWith(rules), {
        ...faultFree,
        properties: ['durability', commitsAnEntry.name],
      }),
      forAll(
        allEntries.filter((entry) => !isOnMajority(entry)),
        (entry) =>
          rules.mayCommit(entry) && `Your rule commits ${describeEntry(entry)}: not a majority.`,
      ),
    ],
  },
  {
    title: 'A committed entry is in the log of every later leader.',
    hint: 'Which log is more up to date: that of the later leader, or those with the entry?',
    points: 4,
    tests: (rules) => {
      // Requirement 1 already tests the replica count, so enforce a majority here and test only the rule on terms.
      const onMajority = {
        mayCommit: (entry: Entry) => isOnMajority(entry) && rules.mayCommit(entry),
      };
      return [
        modelCheck(raftWith(rules), { ...faultFree, properties: [commitsAnEntry.name] }),
        modelCheck(figure8(raftWith(onMajority)), {
          parameters: {
            servers: 3,
            commands: 0,
            logs: '1 - 2',
            standing: '- - s1 s3',
            terms: 4,
            batch: 1,
          },
          scope: { crashes: 0 },
          properties: ['leader completeness'],
          explain: explainLostEntry,
        }),
        forAll(
          allEntries.filter(canBeOverwritten),
          (entry) =>
            onMajority.mayCommit(entry) &&
            `Your rule commits ${describeEntry(entry)}. A server whose last entry has term ${entry.term + 1} can still be elected and overwrite it.`,
        ),
      ];
    },
  },
  {
    title: 'While a majority of the servers is up, new entries are committed.',
    hint: 'One of three servers is down, or two of five. How many copies can an entry still have?',
    points: 3,
    tests: (rules) => [
      modelCheck(raftWith(rules), {
        parameters: { servers: 3, commands: 0, terms: 1, standing: '' },
        scope: { crashes: 1, restarts: 0 },
        properties: ['progress'],
      }),
      forAll(
        allEntries.filter((entry) => isOnMajority(entry) && entry.term === entry.currentTerm),
        (entry) =>
          !rules.mayCommit(entry) &&
          `Your rule does not commit ${describeEntry(entry)}, although that is a majority.`,
      ),
    ],
  },
];

export const commitRule: Lab<Rules> = {
  title: 'Lab 3: the commit rule of Raft',
  returns: {
    mayCommit: { isValid: (value) => typeof value === 'boolean', expected: 'true or false' },
  },
  requirements,
};
