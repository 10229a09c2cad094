/** The scenarios of Raft: faults that it tolerates, faults that block it, and faults that violate safety. */
import { constant } from '../../../model/data/distribution.ts';
import type { Scenario } from '../../../model/situation/scenario.ts';

/** Fixed delays keep traces readable: 10 ms per message, 5 ms per forced write. */
const fixedDelays = { latency: constant(10), forceLatency: constant(5), horizonMs: 4000 } as const;
/** Clients start after the first election. */
const afterFirstElection = { ...fixedDelays, think: constant(400) } as const;
/** Every seed gives the same first two leaders. */
const s1ThenS2 = { firstCandidates: 's1 s2' } as const;

const crash = (node: string, moment: 'before' | 'after', nth: number, message: string) =>
  ({ fault: 'crash', node, point: { moment, nth, message } }) as const;

/** s1, s2 and s3 reach each other, s4 only s2, s5 only s3 (Howard and Abraham 2020). */
const partialLinks = {
  fault: 'partition',
  links: (
    [
      ['s1', 's4'],
      ['s1', 's5'],
      ['s2', 's5'],
      ['s3', 's4'],
      ['s4', 's5'],
    ] as const
  ).flatMap(([a, b]): (readonly [string, string])[] => [
    [a, b],
    [b, a],
  ]),
} as const;

export const scenarios = {
  'fault-free': {
    description: 'No faults: a leader is elected, and the client’s commands are committed.',
    ...afterFirstElection,
    // The horizon is long enough for additional faults: with a permanent 40 % message loss, a response takes up to 8 s.
    horizonMs: 10_000,
  },
  'leader-crash': {
    description:
      'The leader crashes after applying a command, before it responds: the next leader responds.',
    // A chosen successor would always time out after `electionMinMs`, which understates the failover.
    parameters: { firstCandidates: 's1' },
    ...afterFirstElection,
    faults: [{ ...crash('s1', 'before', 1, 'Response'), forMs: 1500 }],
  },
  'candidate-crash': {
    description: 'A candidate crashes before its own vote is durable, and restarts.',
    parameters: s1ThenS2,
    ...fixedDelays,
    faults: [{ ...crash('s1', 'after', 2, 'RequestVote'), forMs: 500 }],
  },
  'follower-crash': {
    description: 'A follower is down for a second, and catches up after it restarts.',
    parameters: { ...s1ThenS2, commands: 5 },
    ...fixedDelays,
    think: constant(200),
    faults: [{ fault: 'crash', node: 's3', atMs: 350, forMs: 1000 }],
  },
  'snapshot-installed': {
    description:
      'A follower is down while the others compact their logs, and catches up by a snapshot.',
    parameters: { ...s1ThenS2, commands: 6, snapshotEvery: 2 },
    ...fixedDelays,
    think: constant(200),
    faults: [{ fault: 'crash', node: 's3', atMs: 350, forMs: 1000 }],
  },
  'leader-cut-off': {
    description:
      'The leader is partitioned away: its unreplicated entries are overwritten when it reconnects.',
    parameters: { ...s1ThenS2, commands: 3 },
    ...afterFirstElection,
    faults: [{ fault: 'partition', groups: [['s1', 'c1']], atMs: 390, forMs: 1200 }],
  },
  'no-majority': {
    description: 'Two of three servers crash: as expected, nothing is committed any more.',
    parameters: { ...s1ThenS2, commands: 3 },
    ...afterFirstElection,
    faults: [
      { fault: 'crash', node: 's2', atMs: 500 },
      { fault: 'crash', node: 's3', atMs: 600 },
    ],
  },
  'log-repair': {
    description:
      'A leader whose followers have missing or conflicting entries (figure 7 of the paper).',
    parameters: {
      servers: 7,
      firstCandidates: '- - - - - - - s1',
      logs: '1.1.1.4.4.5.5.6.6.6 1.1.1.4.4.5.5.6.6 1.1.1.4 1.1.1.4.4.5.5.6.6.6.6 1.1.1.4.4.5.5.6.6.6.7.7 1.1.1.4.4.4.4 1.1.1.2.2.2.3.3.3.3.3',
    },
    ...fixedDelays,
    think: constant(800),
  },
  'figure-8': {
    description:
      'An entry of an old term is overwritten although a majority has it: a leader commits by counting replicas ' +
      'only in its own term.',
    parameters: {
      servers: 5,
      clients: 0,
      commands: 0,
      batch: 1,
      logs: '1.2 1.2 1 1 1.3',
      firstCandidates: '- - - s1 s5',
    },
    ...fixedDelays,
    // s1 leads term 4 and replicates its term 2 entry to s3, but no entry of term 4. Then s5 leads term 5.
    faults: [
      { fault: 'partition', groups: [['s1', 's2', 's3']], atMs: 165, forMs: 60 },
      { fault: 'partition', groups: [['s1']], atMs: 225, forMs: 1000 },
    ],
  },
  'partial-links': {
    description: 's4 reaches only s2, and s5 only s3: one of them keeps deposing every leader.',
    parameters: { servers: 5, clients: 0, commands: 0 },
    ...fixedDelays,
    horizonMs: 10_000,
    faults: [partialLinks],
  },
  'partial-links-stable': {
    description: 'The same with PreVote and CheckQuorum: the leader is stable.',
    parameters: { servers: 5, clients: 0, commands: 0, preVote: true, checkQuorum: true },
    ...fixedDelays,
    horizonMs: 10_000,
    faults: [partialLinks],
  },
  'leader-without-quorum': {
    description: 'With CheckQuorum, a leader that gets no responses steps down.',
    parameters: { preVote: true, checkQuorum: true, ...s1ThenS2 },
    ...afterFirstElection,
    faults: [{ fault: 'partition', groups: [['s1']], atMs: 500, forMs: 1500 }],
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
  'storage-loss': {
    description:
      'A follower restarts with an empty disk and votes for a candidate that lacks entries it had acknowledged.',
    parameters: { firstCandidates: 's1 s3', commands: 1 },
    ...afterFirstElection,
    faults: [
      { fault: 'partition', groups: [['s1', 's2', 'c1']], atMs: 380, forMs: 400 },
      { fault: 'crash', node: 's2', atMs: 600, forMs: 50, loseDisk: true },
      { fault: 'crash', node: 's1', atMs: 600 },
    ],
  },
} as const satisfies Record<string, Scenario>;
