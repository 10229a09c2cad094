/** The scenarios of changing members and leadership transfer. */
import { constant } from '../../../../model/data/distribution.ts';
import type { Scenario } from '../../../../model/situation/scenario.ts';

/** 10 ms per message, 5 ms per forced write. */
const fixedDelays = {
  latency: constant(10),
  forceLatency: constant(5),
  think: constant(400),
  horizonMs: 6000,
} as const;
/** Every seed gives the same first two leaders. */
const s1ThenS2 = { firstCandidates: 's1 s2' } as const;
/** The next command comes before the removed server times out, so its log is too old to win an election. */
const outdatesRemovedServer = { ...fixedDelays, think: constant(100) } as const;
/** Disables PreVote and CheckQuorum. */
const withoutSafeguards = { preVote: false, checkQuorum: false } as const;

export const membershipScenarios = {
  'fault-free': {
    description: 'No faults: a server joins, the leader leaves, and leadership is transferred.',
    ...fixedDelays,
    horizonMs: 15_000,
  },
  'server-added': {
    description: 'A new server catches up as a non-voting member, and then becomes a voter.',
    parameters: { ...s1ThenS2, orders: '+s4', commands: 3 },
    ...fixedDelays,
  },
  'leader-removed': {
    description:
      'The leader replicates the entry that removes it, without counting itself, and steps down.',
    parameters: { ...s1ThenS2, orders: '-s1' },
    ...fixedDelays,
  },
  'three-to-five': {
    description: 'Two servers are added one after the other, then two removed.',
    parameters: { ...s1ThenS2, orders: '+s4 +s5 -s3 -s2', commands: 4 },
    ...fixedDelays,
  },
  'newcomer-unreachable': {
    description: 'A new server does not respond: the change is aborted, and no client is delayed.',
    parameters: { ...s1ThenS2, orders: '+s4', commands: 3 },
    ...fixedDelays,
    faults: [{ fault: 'crash', node: 's4', atMs: 10 }],
  },
  'newcomer-by-snapshot': {
    description: 'A new server receives a snapshot that includes the configuration.',
    parameters: { ...s1ThenS2, orders: '-s3 +s4 +s5', commands: 4, snapshotEvery: 2 },
    ...fixedDelays,
  },
  'removed-server-disrupts': {
    description:
      'Without PreVote and CheckQuorum, a server that does not know of its removal keeps deposing leaders.',
    parameters: { ...withoutSafeguards, firstCandidates: 's1', orders: '-s3', commands: 3 },
    ...outdatesRemovedServer,
  },
  'removed-server-ignored': {
    description: 'With PreVote and CheckQuorum, the removed server cannot disrupt the cluster.',
    parameters: { firstCandidates: 's1', orders: '-s3', commands: 3 },
    ...outdatesRemovedServer,
  },
  'joint-consensus': {
    description:
      'Joint consensus changes the voters from s1, s2, s3 to s3, s4, s5, with majorities of both sets in between.',
    parameters: { firstCandidates: 's1 s4', orders: '=s3,s4,s5', commands: 3 },
    ...fixedDelays,
  },
  'leader-crash-while-joint': {
    description:
      'The leader crashes when all servers have the joint configuration: the next leader completes the change.',
    parameters: { ...s1ThenS2, orders: '=s2,s3,s4' },
    ...fixedDelays,
    faults: [{ fault: 'crash', node: 's1', atMs: 640 }],
  },
  'disjoint-majorities': {
    description:
      's1 removes s4 in its own log only; the next leader, s3, must commit an entry of its term before it removes s1.',
    parameters: {
      servers: 4,
      members: 4,
      logs: '1=s1,s2,s3 - - -',
      orders: 's3:-s1',
      administrators: 0,
      clients: 0,
      commands: 0,
      firstCandidates: '- s3 s1',
      preVote: false,
    },
    ...fixedDelays,
    think: constant(1),
    horizonMs: 2000,
    // The partition begins once s3 has been elected: s3 then reaches only s4, and s1 only s2.
    faults: [{ fault: 'partition', groups: [['s3', 's4']], atMs: 176, forMs: 300 }],
  },
  'leadership-transfer': {
    description: 'The leader brings s2 up to date and makes it start an election immediately.',
    parameters: { ...s1ThenS2, orders: '>s2' },
    ...fixedDelays,
  },
  'transfer-given-up': {
    description:
      'The target of a transfer is partitioned away: the leader resumes after an election timeout.',
    parameters: { ...s1ThenS2, orders: '>s2', commands: 3 },
    ...fixedDelays,
    faults: [{ fault: 'partition', groups: [['s2']], atMs: 350, forMs: 1000 }],
  },
  'no-quorum': {
    description:
      'Two of three members crash: nothing is committed, although two non-members are up.',
    parameters: { ...s1ThenS2, orders: '+s4' },
    ...fixedDelays,
    faults: [
      { fault: 'crash', node: 's2', atMs: 350 },
      { fault: 'crash', node: 's3', atMs: 350 },
    ],
  },
  'lost-messages': {
    description: 'Three in ten messages are lost during the first two seconds.',
    ...fixedDelays,
    horizonMs: 15_000,
    faults: [{ fault: 'loss', probability: 0.3, atMs: 0, forMs: 2000 }],
  },
  'storage-loss': {
    description:
      'Two of three members lose their disks, including acknowledged entries, which is outside the fault model.',
    parameters: { ...s1ThenS2, orders: '+s4' },
    ...fixedDelays,
    faults: [
      { fault: 'crash', node: 's2', atMs: 1000, forMs: 50, loseDisk: true },
      { fault: 'crash', node: 's3', atMs: 1000, forMs: 50, loseDisk: true },
      { fault: 'crash', node: 's4', atMs: 1000, forMs: 50, loseDisk: true },
    ],
  },
} as const satisfies Record<string, Scenario>;
