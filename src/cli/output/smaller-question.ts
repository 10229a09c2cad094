/** What to ask where a check has spent its budget: less of the same, and for built-in systems a question with an answer. */
import type { CheckResult } from '../../index.ts';
import type { Io } from '../io.ts';
import { wrapped } from './layout.ts';

/** `check` with these words is answered, every state visited, mostly within seconds. Alone, the name is too large a question. */
export const answeredSoon: Readonly<Record<string, string>> = {
  'two-phase-commit/locks': 'two-phase-commit/locks --timing synchronous',
  'three-phase-commit/quorum': quorumCommit('three-phase-commit/quorum'),
  'three-phase-commit/quorum/connected': quorumCommit('three-phase-commit/quorum/connected'),
  'three-phase-commit/enhanced': quorumCommit('three-phase-commit/enhanced'),
  'paxos-commit': oneLeader('paxos-commit'),
  'paxos-commit/faster': oneLeader('paxos-commit/faster'),
  paxos: 'paxos/set --set acceptors=2',
  'multi-paxos': 'multi-paxos/set --set servers=2',
  'multi-paxos/set': 'multi-paxos/set --set servers=2',
  'kv-multi-paxos':
    'kv-multi-paxos --timing synchronous --set servers=2 clients=1 operations=1 ballots=1 --scope loss=false duplication=false',
  'primary-backup':
    'primary-backup --set servers=2 clients=1 operations=1 views=2 --scope crashes=0',
  'primary-backup/set':
    'primary-backup/set --set servers=2 clients=1 operations=1 views=2 paired=true',
  raft: 'raft/set',
  'kv-raft':
    'kv-raft --timing synchronous --set servers=2 terms=2 heartbeatMs=0 clients=2 operations=1 --scope crashes=0 failedWrites=0 loss=false',
  'raft-members': 'raft-members/set',
  composition: 'composition --scope duplication=false',
  'distributed-orchestrator': 'distributed-orchestrator/small',
};

function quorumCommit(name: string): string {
  return `${name} --timing synchronous --set elections=2 --scope loss=false duplication=false`;
}

function oneLeader(name: string): string {
  return `${name} --set participants=1 leaders=1 ballots=1 --scope crashes=0`;
}

/** Whether the budget was spent before there was an answer. */
export function isUnanswered({ verdict, complete }: CheckResult): boolean {
  return verdict === 'unknown' && !complete;
}

/** `typed`: as the system was named. A module may hold a system of the user with a built-in name. */
export function smallerQuestion(
  result: CheckResult,
  { typed, command }: { readonly typed: string; readonly command: string },
  { width, calledAs }: Pick<Io, 'width' | 'calledAs'>,
): string {
  if (!isUnanswered(result)) return '';
  const { scope } = result;
  const soon = answeredSoon[typed];
  if (soon !== undefined && !command.endsWith(` check ${soon}`))
    return `\nA smaller question that has an answer:\n  ${calledAs} check ${soon}\n`;
  const faults = Object.entries(scope ?? {}).flatMap(([name, value]) => {
    if (value === true) return `${name}=false`;
    return faultsToCount.has(name) && value !== 0 ? `${name}=0` : [];
  });
  const fewer = faults.length === 0 ? '' : `, or fewer faults (--scope ${faults.join(' ')})`;
  const less = `A smaller question may have an answer: fewer nodes or operations${fewer}.`;
  return `\n${wrapped(`${less} What stays too large can be searched with fuzz.`, width)}`;
}

/** What a scope counts and may be none. */
const faultsToCount = new Set([
  'crashes',
  'partitions',
  'diskLosses',
  'lostForces',
  'failedWrites',
]);
