/** The scenarios of Paxos: faults that it tolerates, faults that block it, and faults that violate safety. */
import { constant } from '../../../model/data/distribution.ts';
import type { Scenario } from '../../../model/situation/scenario.ts';

/** Fixed delays keep traces readable: 10 ms per message, 5 ms per forced write. */
const fixedDelays = { latency: constant(10), forceLatency: constant(5), horizonMs: 5000 } as const;
const singleProposer = { proposers: 1 } as const;

const crash = (node: string, moment: 'before' | 'after', nth: number, message: string) =>
  ({ fault: 'crash', node, point: { moment, nth, message } }) as const;

/** A client operation that makes the proposer propose after `afterMs`. */
const propose = (proposer: string, afterMs: number) =>
  ({ process: `${proposer}/proposer`, operation: { type: 'PROPOSE' }, afterMs }) as const;

/** p1 proposes first, and p2 only after p1 has had time to finish. */
const sequentialProposals = [propose('p1', 0), propose('p2', 200)] as const;

/**
 * Duelling proposers. Values are large, so a 2a takes 40 ms and a 1a takes 10; p2 starts 40 ms after p1. From then on
 * each proposer's 1a overtakes the other's 2a, until the ballots run out.
 */
const duellingProposers = {
  ...fixedDelays,
  operations: [propose('p1', 0), propose('p2', 40)],
  messageBytes: { '1a': 0, '1b': 0, '2a': 30, '2b': 0, NACK: 0, INQUIRE: 0, LEARNT: 0 },
  links: [{ msPerByte: 1 }],
} as const;

export const scenarios = {
  'two-proposers': {
    description:
      'No faults; two proposers start at once, and one pre-empts the other, which backs off.',
    ...fixedDelays,
  },
  'fault-free': {
    description: 'One proposer, without faults.',
    parameters: singleProposer,
    ...fixedDelays,
  },
  duel: {
    description:
      'Two proposers pre-empt each other ten times: back-off is fixed, and twenty ballots are used up.',
    parameters: { backOff: 'fixed', ballots: 20, learners: 0 },
    ...duellingProposers,
  },
  'duel-random': {
    description:
      'The same with randomized backoff: one proposer soon completes both phases undisturbed.',
    parameters: { backOff: 'random', learners: 0 },
    ...duellingProposers,
  },
  'acceptor-crash': {
    description:
      'One of three acceptors crashes when 1a arrives and stays down: the others form a quorum.',
    parameters: singleProposer,
    ...fixedDelays,
    faults: [crash('a1', 'before', 1, '1a')],
  },
  'acceptor-restart': {
    description: 'Two acceptors crash after promising, and restart: they keep their promises.',
    parameters: singleProposer,
    ...fixedDelays,
    faults: [
      { ...crash('a1', 'after', 1, '1b'), forMs: 300 },
      { ...crash('a2', 'after', 1, '1b'), forMs: 500 },
    ],
  },
  'acceptor-restart-voted': {
    description:
      'Two acceptors crash after logging their votes but before sending them, and restart: v1 is chosen.',
    ...fixedDelays,
    operations: sequentialProposals,
    faults: [
      { ...crash('a1', 'before', 1, '2b'), forMs: 300 },
      { ...crash('a2', 'before', 1, '2b'), forMs: 500 },
      crash('a3', 'before', 1, '2a'),
    ],
  },
  'majority-crash': {
    description: 'Two of three acceptors crash before they vote and stay down: nothing is chosen.',
    parameters: singleProposer,
    ...fixedDelays,
    faults: [crash('a1', 'before', 1, '2a'), crash('a2', 'before', 1, '2a')],
  },
  'majority-crash-and-return': {
    description:
      'Two of three acceptors crash before they vote, and one restarts after a second, which restores a quorum.',
    parameters: singleProposer,
    ...fixedDelays,
    faults: [crash('a1', 'before', 1, '2a'), { ...crash('a2', 'before', 1, '2a'), forMs: 1000 }],
  },
  'proposer-crash-partial-2a': {
    description: 'p1 crashes after one 2a and stays down: p2 adopts that vote, and v1 is chosen.',
    ...fixedDelays,
    operations: sequentialProposals,
    faults: [crash('p1', 'after', 1, '2a'), crash('a3', 'before', 1, '1a')],
  },
  'proposer-crash-and-return': {
    description: 'The only proposer crashes after one 2a and restarts: it starts a new ballot.',
    parameters: singleProposer,
    ...fixedDelays,
    faults: [{ ...crash('p1', 'after', 1, '2a'), forMs: 300 }],
  },
  'proposer-crash-chosen': {
    description: 'p1 crashes after v1 is chosen but before it is learned: p2 can only propose v1.',
    parameters: { learners: 0 },
    ...fixedDelays,
    operations: sequentialProposals,
    faults: [crash('p1', 'after', 3, '2a')],
  },
  'proposers-crash': {
    description: 'The only proposer crashes before its first 2a and stays down: the learner waits.',
    parameters: singleProposer,
    ...fixedDelays,
    faults: [crash('p1', 'before', 1, '2a')],
  },
  'learner-crash': {
    description:
      'A learner crashes before the first vote reaches it, and restarts: it queries the chosen value.',
    parameters: singleProposer,
    ...fixedDelays,
    faults: [{ ...crash('l1', 'before', 1, '2b'), forMs: 300 }],
  },
  'lost-messages': {
    description: 'Three in ten messages are lost during the first second.',
    ...fixedDelays,
    faults: [{ fault: 'loss', probability: 0.3, atMs: 0, forMs: 1000 }],
  },
  'duplicated-messages': {
    description: 'Half of all messages are duplicated during the first second.',
    ...fixedDelays,
    faults: [{ fault: 'duplication', probability: 0.5, atMs: 0, forMs: 1000 }],
  },
  partition: {
    description:
      'p1 and one acceptor are partitioned away for 700 ms: p2 continues with the majority.',
    ...fixedDelays,
    faults: [{ fault: 'partition', groups: [['p1', 'a1']], atMs: 12, forMs: 700 }],
  },
  'partition-unhealed': {
    description:
      'p1 and one acceptor are partitioned away permanently: p1 blocks, but p2 and the learner do not.',
    ...fixedDelays,
    faults: [{ fault: 'partition', groups: [['p1', 'a1']], atMs: 12 }],
  },
  'false-suspicion': {
    description:
      'p1 is paused for 600 ms after receiving its promises: p2 continues, and safety holds.',
    ...fixedDelays,
    operations: [propose('p1', 0), propose('p2', 30)],
    faults: [{ fault: 'pause', node: 'p1', atMs: 20, forMs: 600 }],
  },
  'flexible-quorums': {
    description:
      'Four acceptors with a phase 2 quorum of two: two crash after phase 1, and v1 is still chosen.',
    parameters: { ...singleProposer, acceptors: 4, phase1Quorum: 3, phase2Quorum: 2 },
    ...fixedDelays,
    faults: [crash('a1', 'before', 1, '2a'), crash('a2', 'before', 1, '2a')],
  },
  'storage-loss': {
    description:
      'a1 and a2 choose v1; a2 loses its disk; a2 and a3, which have no record of v1, choose v2.',
    ...fixedDelays,
    operations: sequentialProposals,
    faults: [
      { fault: 'partition', groups: [['a3']], atMs: 0, forMs: 150 },
      { fault: 'crash', node: 'a2', atMs: 100, forMs: 20, loseDisk: true },
      { fault: 'crash', node: 'a1', atMs: 150 },
    ],
  },
} as const satisfies Record<string, Scenario>;
