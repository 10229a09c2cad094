/** Lab 3, graded: Raft as it is, with the student's rule in the place of its rule of commitment. */
import { type AnySystem, reachable, variant } from 'counterpoint';
import { raftOverSet } from 'counterpoint/protocols';
import { assign } from 'xstate';
import { lastIndex, termAt } from '../../src/protocols/logs/raft/core/log.ts';
import type { ServerContext } from '../../src/protocols/logs/raft/core/state.ts';
import { type Lab, proved, type Requirement } from '../kit/lab.ts';
import type * as rules from './rules.ts';

type Rules = Pick<typeof rules, 'mayCommit'>;

interface Seen {
  readonly context: ServerContext;
}
interface ServerView {
  readonly up: boolean;
  readonly context: ServerContext;
  in(state: string): boolean;
}
interface ClusterView {
  readonly processes: Readonly<Record<'s1' | 's2' | 's3', ServerView>>;
}

/** The highest index that the rule allows the leader to commit. */
function allowed({ mayCommit }: Rules, context: ServerContext): number {
  const { log, saved, match, servers, term: currentTerm, self, commit } = context;
  for (let index = lastIndex(log); index > commit; index--) {
    const copies = servers.filter(
      (one) => (one === self ? saved : (match[one] ?? 0)) >= index,
    ).length;
    const term = termAt(log, index) ?? 0;
    if (mayCommit({ term, currentTerm, copies, servers: servers.length })) return index;
  }
  return commit;
}

const raftWith = (given: Rules): AnySystem =>
  variant(raftOverSet, 'lab', {
    properties: [...raftOverSet.properties, commits] as never,
    provide: {
      server: {
        guards: {
          isOnMajority: ({ context }: Seen) => allowed(given, context) > context.commit,
          isOfOwnTerm: () => true,
        } as never,
        actions: {
          advanceCommit: assign(({ context }: Seen) => ({
            commit: allowed(given, context),
          })) as never,
        },
      },
    },
  }) as AnySystem;

const commits = reachable<ClusterView>(
  'an entry is committed',
  ({ processes: { s1 } }) => s1.up && s1.context.commit > 0,
);

/** One leader and no fault. A rule that never commits breaks nothing, and is no solution. */
const calm = {
  parameters: { servers: 4, commands: 0, terms: 1, standing: 's1' },
  scope: { crashes: 0 },
};

/**
 * Figure 8 of the paper with three servers. s1 and s3 begin with one entry each, of terms 1 and 2. s1 leads in term 3,
 * while s3 hears nothing of it, and s3 stands for election in term 4. What comes after its election is not asked.
 */
function figure8(system: AnySystem): AnySystem {
  const boundary = ({ processes: { s2, s3 } }: ClusterView): boolean => {
    if (!s3.up || s3.context.leader === 's1' || s3.context.votedFor === 's1') return false;
    return !(s3.in('leader') && s2.up && s2.context.leader === 's3');
  };
  return variant(system, 'figure-8', { boundary } as never) as AnySystem;
}

const requirements: readonly Requirement<Rules>[] = [
  {
    says: 'What is committed is on the disks of more than half of the servers.',
    question: 'How many copies does your rule want if there are four servers?',
    points: 3,
    judge: (given) =>
      proved(raftWith(given), { ...calm, properties: ['durability', commits.name] }),
  },
  {
    says: 'What is committed is in the log of every later leader.',
    question:
      'Which log counts as newer, the one of the server that wins the later election, or the logs with the entry?',
    points: 4,
    // Copies are counted as they should be, so that the terms alone decide.
    judge: ({ mayCommit }) =>
      proved(raftWith({ mayCommit }), { ...calm, properties: [commits.name] }) ??
      proved(
        figure8(
          raftWith({
            mayCommit: (entry) => 2 * entry.copies > entry.servers && mayCommit(entry),
          }),
        ),
        {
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
        },
      ),
  },
  {
    says: 'While more than half of the servers are up, new entries can be committed.',
    question: 'One of three servers is down. How many copies can an entry still have?',
    points: 3,
    judge: (given) =>
      proved(raftWith(given), {
        parameters: { servers: 3, commands: 0, terms: 1, standing: '' },
        scope: { crashes: 1, restarts: 0 },
        properties: ['progress'],
      }),
  },
];

export const commitRule: Lab<Rules> = {
  title: 'Lab 3: when an entry of Raft is committed',
  returns: {
    mayCommit: { isLegal: (value) => typeof value === 'boolean', legal: 'true or false' },
  },
  requirements,
};
