/** The scenarios of Paxos Commit: faults that it tolerates, faults that block it, and faults that violate safety. */
import { constant, uniform } from '../../../model/data/distribution.ts';
import type { Scenario } from '../../../model/situation/scenario.ts';

/** Fixed delays keep traces readable: 10 ms per message, 5 ms per forced write. */
const fixedDelays = { latency: constant(10), forceLatency: constant(5), horizonMs: 5000 } as const;
/** One process per node, so that a fault affects one role at a time. */
const allYes = { votes: 'yes', placement: 'apart' } as const;
const anyVote = { placement: 'apart' } as const;

const crash = (node: string, moment: 'before' | 'after', nth: number, message: string) =>
  ({ fault: 'crash', node, point: { moment, nth, message } }) as const;

/**
 * Without faults: the participants vote at 5 ms (p1) and 25 ms, the acceptors have forced the votes at 40 ms, the
 * leader decides at 50 ms and the participants know at 60 ms.
 */
export const scenarios = {
  'fault-free': {
    description: 'No faults; every participant votes yes.',
    parameters: { votes: 'yes' },
    ...fixedDelays,
  },
  'no-vote': {
    description: 'The last participant votes no.',
    parameters: { votes: 'one-no' },
    ...fixedDelays,
  },
  'participant-crash-before-vote': {
    description: 'A participant crashes when PREPARE arrives and stays down: the others abort.',
    parameters: { ...allYes, participants: 3 },
    ...fixedDelays,
    faults: [crash('p2', 'before', 1, 'PREPARE')],
  },
  'participant-crash-prepared': {
    description:
      'A participant crashes while in doubt; the others commit, and it queries the decision after it restarts.',
    parameters: allYes,
    ...fixedDelays,
    faults: [{ fault: 'crash', node: 'p1', atMs: 30, forMs: 800 }],
  },
  'initiator-crash': {
    description:
      'The initiator crashes after starting the transaction, before its vote: the others abort.',
    parameters: allYes,
    ...fixedDelays,
    faults: [crash('p1', 'after', 1, 'BEGIN_COMMIT')],
  },
  'coordinator-crash': {
    description:
      'The leader crashes before its first COMMIT: the second leader recovers the votes.',
    parameters: allYes,
    ...fixedDelays,
    faults: [crash('leader1', 'before', 1, 'COMMIT')],
  },
  'coordinator-crash-and-return': {
    description:
      'The leader crashes before its first COMMIT and restarts 50 ms later without its volatile state: it starts ' +
      'ballot 1.',
    parameters: allYes,
    ...fixedDelays,
    faults: [{ ...crash('leader1', 'before', 1, 'COMMIT'), forMs: 50 }],
  },
  'one-informed': {
    description:
      'The leader crashes after one COMMIT: the second leader reaches the same decision.',
    parameters: allYes,
    ...fixedDelays,
    faults: [crash('leader1', 'after', 1, 'COMMIT')],
  },
  'informed-crash': {
    description:
      'The leader crashes after one COMMIT, and so does the participant that received it.',
    parameters: { ...allYes, participants: 3 },
    ...fixedDelays,
    faults: [crash('leader1', 'after', 1, 'COMMIT'), crash('p1', 'after', 1, 'commit')],
  },
  'acceptor-crash': {
    description:
      'An acceptor crashes before the votes arrive: ballot 1 recovers them from a majority.',
    parameters: allYes,
    ...fixedDelays,
    faults: [{ fault: 'crash', node: 'a1', atMs: 2 }],
  },
  'leader-and-acceptor-crash': {
    description:
      'The leader and an acceptor crash after all votes have arrived: the others commit.',
    parameters: allYes,
    ...fixedDelays,
    faults: [
      { fault: 'crash', node: 'a1', atMs: 42 },
      { fault: 'crash', node: 'leader1', atMs: 42 },
    ],
  },
  'acceptor-majority-crash': {
    description:
      'Two of three acceptors crash after all votes have arrived, before any 2b: all participants block.',
    parameters: { ...allYes, acceptorFailures: 1 },
    ...fixedDelays,
    faults: [
      { fault: 'crash', node: 'a1', atMs: 37 },
      { fault: 'crash', node: 'a2', atMs: 37 },
    ],
  },
  'acceptor-majority-return': {
    description:
      'Two of three acceptors crash before any 2b, and one restarts a second later: all participants decide.',
    parameters: { ...allYes, acceptorFailures: 1 },
    ...fixedDelays,
    faults: [
      { fault: 'crash', node: 'a1', atMs: 42, forMs: 1000 },
      { fault: 'crash', node: 'a2', atMs: 42 },
    ],
  },
  'untrue-time-outs': {
    description: 'Messages take up to 250 ms, longer than any timeout: leaders compete, but agree.',
    parameters: { ...allYes, participants: 3 },
    ...fixedDelays,
    latency: uniform(1, 250),
  },
  'slow-participant': {
    description:
      'p1 is paused for 400 ms before its vote: a leader aborts, and the late vote is rejected.',
    parameters: { ...allYes, participants: 3 },
    ...fixedDelays,
    faults: [{ fault: 'pause', node: 'p1', atMs: 3, forMs: 400 }],
  },
  'lost-messages': {
    description: 'Three in ten messages are lost during the first second.',
    parameters: anyVote,
    ...fixedDelays,
    faults: [{ fault: 'loss', probability: 0.3, atMs: 0, forMs: 1000 }],
  },
  'duplicated-messages': {
    description: 'Half of all messages are duplicated during the first second.',
    parameters: anyVote,
    ...fixedDelays,
    faults: [{ fault: 'duplication', probability: 0.5, atMs: 0, forMs: 1000 }],
  },
  partition: {
    description:
      'After the votes, the leader, an acceptor and p1 are partitioned away permanently: p1 blocks, and the ' +
      'others commit.',
    parameters: { ...allYes, acceptorFailures: 1, leaders: 2 },
    ...fixedDelays,
    faults: [{ fault: 'partition', groups: [['leader1', 'a1', 'p1']], atMs: 42 }],
  },
  'partition-healed': {
    description:
      'The leader, an acceptor and p1 are partitioned away for 700 ms: p1 then queries the decision and commits too.',
    parameters: { ...allYes, acceptorFailures: 1, leaders: 2 },
    ...fixedDelays,
    faults: [{ fault: 'partition', groups: [['leader1', 'a1', 'p1']], atMs: 42, forMs: 700 }],
  },
  'false-suspicion': {
    description:
      'The leader is paused for 600 ms after all votes have arrived: the second leader decides, and both agree.',
    parameters: allYes,
    ...fixedDelays,
    faults: [{ fault: 'pause', node: 'leader1', atMs: 45, forMs: 600 }],
  },
  cascade: {
    description:
      'Both leaders crash, the second during ballot 2, and an acceptor is partitioned away; the first leader ' +
      'restarts and decides.',
    parameters: { ...allYes, acceptorFailures: 1, leaders: 2 },
    ...fixedDelays,
    faults: [
      { ...crash('leader1', 'before', 1, 'COMMIT'), forMs: 900 },
      { ...crash('leader2', 'after', 2, 'PHASE_2A'), forMs: 3000 },
      { fault: 'partition', groups: [['a1']], atMs: 45, forMs: 1500 },
    ],
  },
  'storage-loss': {
    description: 'A participant crashes while in doubt and restarts with an empty disk: it aborts.',
    parameters: { ...allYes, participants: 3 },
    ...fixedDelays,
    faults: [{ fault: 'crash', node: 'p1', atMs: 30, forMs: 300, loseDisk: true }],
  },
  'acceptor-storage-loss': {
    description:
      'The leader crashes after one COMMIT and both acceptors lose their disks: the votes are lost.',
    parameters: { ...allYes, participants: 3, acceptorFailures: 1 },
    ...fixedDelays,
    faults: [
      crash('leader1', 'after', 1, 'COMMIT'),
      { fault: 'crash', node: 'a1', atMs: 55, forMs: 50, loseDisk: true },
      { fault: 'crash', node: 'a2', atMs: 55, forMs: 50, loseDisk: true },
    ],
  },
} as const satisfies Record<string, Scenario>;

/** The faster variant: the decision is in the 2b messages that the acceptors send at 40 ms. */
export const fasterScenarios = {
  ...scenarios,
  'coordinator-crash': {
    ...scenarios['coordinator-crash'],
    description:
      'The leader crashes while all votes are in flight: the participants decide without it.',
    faults: [{ fault: 'crash', node: 'leader1', atMs: 37 }],
  },
  'coordinator-crash-and-return': {
    ...scenarios['coordinator-crash-and-return'],
    description:
      'The leader crashes while all votes are in flight and restarts 50 ms later: no participant contacts it.',
    faults: [{ fault: 'crash', node: 'leader1', atMs: 37, forMs: 50 }],
  },
  'one-informed': {
    ...scenarios['one-informed'],
    description:
      'The leader crashes, and an acceptor crashes after its first 2b: only p1 learns the decision.',
    faults: [{ fault: 'crash', node: 'leader1', atMs: 37 }, crash('a1', 'after', 1, 'PHASE_2B')],
  },
  'informed-crash': {
    ...scenarios['informed-crash'],
    description:
      'The leader, an acceptor and p1, which alone knows the decision, crash: the second leader queries the two ' +
      'other acceptors.',
    faults: [
      { fault: 'crash', node: 'leader1', atMs: 37 },
      crash('a1', 'after', 1, 'PHASE_2B'),
      crash('p1', 'after', 1, 'commit'),
    ],
  },
  'false-suspicion': {
    ...scenarios['false-suspicion'],
    description:
      'An acceptor is paused for 600 ms after all votes have arrived: a leader takes over.',
    faults: [{ fault: 'pause', node: 'a1', atMs: 36, forMs: 600 }],
  },
  'acceptor-storage-loss': {
    ...scenarios['acceptor-storage-loss'],
    description: 'Both acceptors lose their disks: the votes are lost.',
    faults: scenarios['acceptor-storage-loss'].faults.filter(({ node }) => node !== 'leader1'),
  },
  cascade: {
    ...scenarios.cascade,
    description:
      'An acceptor is partitioned away before its 2b, and both leaders crash during their ballots; the first ' +
      'restarts and decides.',
    faults: [
      { fault: 'partition', groups: [['a1']], atMs: 36, forMs: 1500 },
      { ...crash('leader1', 'after', 2, 'PHASE_2A'), forMs: 900 },
      { ...crash('leader2', 'after', 2, 'PHASE_2A'), forMs: 3000 },
    ],
  },
  partition: {
    ...scenarios.partition,
    faults: [{ fault: 'partition', groups: [['leader1', 'a1', 'p1']], atMs: 36 }],
  },
  'partition-healed': {
    ...scenarios['partition-healed'],
    faults: [{ fault: 'partition', groups: [['leader1', 'a1', 'p1']], atMs: 36, forMs: 700 }],
  },
} as const satisfies Record<string, Scenario>;
