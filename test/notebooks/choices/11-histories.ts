/** What the lesson on histories claims. */
import { type Experiment, holds, violated } from './experiment.ts';

const retry = 'a response is lost, and the client retries';
const newLeader = 'the leader is cut off between a write and a read';
const concurrent = 'one client reads while another one writes';
const sessions = 'a duplicate request is executed once';
const ownCommit = 'a new leader commits something before it serves a read';

/** "Each rule matters in one scenario, and makes no difference in the others." */
const recordings: Experiment['cases'] = [
  [{ without: 'none: the store as it is', scenario: [retry, newLeader, concurrent] }, holds()],
  [{ without: sessions, scenario: retry }, violated()],
  [{ without: sessions, scenario: [newLeader, concurrent] }, holds()],
  [{ without: ownCommit, scenario: newLeader }, violated()],
  [{ without: ownCommit, scenario: [retry, concurrent] }, holds()],
];

export const experiments: readonly Experiment[] = [
  {
    cell: 'Each dot is a possible linearization point',
    cases: [
      [{ begins: 50, result: '1', after: ['nobody', '1', '2'] }, holds()],
      [{ begins: 50, result: '2', after: ['nobody', '2'] }, holds()],
      [{ begins: 50, result: '2', after: '1' }, violated()],
      [{ begins: 38, result: 'nothing' }, holds()],
      [{ begins: [42, 100], result: 'nothing' }, violated()],
      [{ begins: 100, result: ['1', '2'] }, holds()],
    ],
  },
  { cell: 'judgement(found', cases: recordings },
  { cell: 'judgement(edited', cases: recordings },
  {
    cell: 'findings(all',
    cases: [
      [{ usesQuorums: false, servers: 1 }, holds('linearizable')],
      [{ usesQuorums: false, servers: [2, 3] }, violated('linearizable')],
      [{ usesQuorums: true, servers: [1, 2] }, holds('linearizable')],
      [{ usesQuorums: true, servers: 3 }, { verdict: 'unknown' }],
    ],
  },
];
