/**
 * The stages (successively larger bounds) in which `check NAME` checks each built-in system whose default configuration
 * is too large. Only types are imported, so that loading this table loads no protocol.
 */
import type { Stage } from '../../model/system/stage.ts';
import type { View } from '../../model/system/view.ts';
import type { Observed as ObservedOrders } from '../../patterns/orchestrators/distributed-properties.ts';
import type { Observed as ObservedCommit } from '../../protocols/commit/properties.ts';
import type { ObservedPaxos } from '../../protocols/consensus/paxos/observer.ts';
import type { ObservedMultiPaxos } from '../../protocols/logs/multi-paxos/observer.ts';
import type { Observed as ObservedRaft } from '../../protocols/logs/raft/observer.ts';

const observedGoal =
  <O>(goal: (observed: O) => boolean) =>
  ({ observed }: View): boolean =>
    goal(observed as O);

const hasDistinctValues = (values: readonly unknown[]): boolean => new Set(values).size > 1;

const paxosGoals = {
  'a decision': observedGoal<ObservedPaxos>(({ decided }) => Object.keys(decided).length > 0),
  'votes in two ballots': observedGoal<ObservedPaxos>(({ votes }) =>
    hasDistinctValues(votes.map(({ ballot }) => ballot)),
  ),
};
const commandApplied = observedGoal<ObservedMultiPaxos | ObservedRaft>(({ proposed, applied }) =>
  Object.values(applied).some((log) => log.some((command) => proposed.includes(command))),
);
const multiPaxosGoals = {
  'a committed command': commandApplied,
  'votes in two ballots': observedGoal<ObservedMultiPaxos>(({ votes }) =>
    hasDistinctValues(votes.map(({ ballot }) => ballot)),
  ),
};
const failoverGoal = observedGoal<ObservedRaft>(({ leaders }) =>
  hasDistinctValues(Object.values(leaders)),
);
const raftGoals = { 'a committed command': commandApplied, 'a failover': failoverGoal };
const commitGoals = {
  'a commit': observedGoal<ObservedCommit>(({ decided }) =>
    Object.values(decided).includes('commit'),
  ),
  'an abort': observedGoal<ObservedCommit>(({ decided }) =>
    Object.values(decided).includes('abort'),
  ),
};
const orderGoals = {
  'a booking': observedGoal<ObservedOrders>(({ effects }) => effects.size > 0),
  'a booking after a failover': observedGoal<ObservedOrders>(
    ({ epochs }) => (epochs.bookings ?? 0) > 1,
  ),
};

const noCrash = { crashes: 0 };
const reliableNetwork = { loss: false, duplication: false };
const colocatedRoles = { learners: 0, placement: 'together' };
/** Each leader proposes its own commands, because a client that retries makes the log grow without bound. */
const boundedRaft = { clients: 0, heartbeatMs: 0, pipelining: false };

const paxosStages: readonly Stage[] = [
  {
    description: '2 acceptors, 1 proposer, 2 ballots, 1 crash',
    parameters: { ...colocatedRoles, acceptors: 2, proposers: 1, ballots: 2 },
  },
  {
    description: '3 acceptors, 2 proposers, 2 ballots, no crash',
    parameters: { ...colocatedRoles, ballots: 2 },
    scope: noCrash,
    safetyOnly: true,
    skip: ['1b reports truthfully'],
    reaches: paxosGoals,
  },
  {
    description: '3 acceptors, 2 proposers, 2 ballots, 1 crash',
    parameters: { ...colocatedRoles, ballots: 2 },
    safetyOnly: true,
    skip: ['1b reports truthfully'],
    reaches: paxosGoals,
  },
];

const multiPaxosStages: readonly Stage[] = [
  {
    description: '2 servers, 1 leader, 1 command, no faults',
    parameters: { servers: 2, ballots: 1, commands: 1 },
    timing: 'synchronous',
    scope: { ...noCrash, ...reliableNetwork },
  },
  {
    description: '3 servers, 1 leader, 1 command, 1 crash',
    parameters: { ballots: 1, commands: 1 },
    safetyOnly: true,
  },
  {
    description: '3 servers, 2 competing leaders, 1 command, no crash',
    parameters: { ballots: 2, commands: 1 },
    scope: noCrash,
    safetyOnly: true,
    reaches: multiPaxosGoals,
  },
];

const raftStages: readonly Stage[] = [
  {
    description: '2 servers, 1 leader with heartbeats, 1 command, 1 crash, with lemmas',
    parameters: {
      servers: 2,
      clients: 0,
      commands: 1,
      terms: 1,
      standing: 's1',
      pipelining: false,
      lemmas: true,
    },
    skip: ['progress'],
  },
  {
    description: '3 servers, 2 terms with any candidates, no command, no crash',
    parameters: { ...boundedRaft, terms: 2, commands: 0 },
    scope: { ...noCrash, duplication: true },
    safetyOnly: true,
  },
  {
    description: '3 servers, 1 leader, 1 command, 1 crash',
    parameters: { ...boundedRaft, terms: 1, standing: 's1', commands: 1 },
    scope: { duplication: true },
    safetyOnly: true,
  },
  {
    description: '3 servers, 2 competing leaders with 1 command each, no crash',
    parameters: { ...boundedRaft, terms: 2, standing: 's1 s2', commands: 1 },
    scope: { ...noCrash, duplication: true },
    safetyOnly: true,
    reaches: raftGoals,
  },
];

const boundedMembers = {
  ...boundedRaft,
  administrators: 0,
  commands: 0,
  preVote: false,
  checkQuorum: false,
  catchUpRounds: 1,
};
const raftMembersStages: readonly Stage[] = [
  {
    description: '1 member that adds a second, 1 crash',
    parameters: {
      ...boundedMembers,
      servers: 2,
      members: 1,
      orders: 's1:+s2',
      terms: 1,
      standing: 's1',
    },
    scope: reliableNetwork,
    skip: ['progress', 'leadership transfer'],
  },
  {
    description: '2 members, 2 terms, a leadership transfer, no faults',
    parameters: { ...boundedMembers, servers: 2, members: 2, orders: 's1:>s2', terms: 2 },
    scope: { ...noCrash, ...reliableNetwork },
  },
  {
    description: '2 members that add a third, 2 competing leaders, no crash',
    parameters: {
      ...boundedMembers,
      servers: 3,
      members: 2,
      orders: 's1:+s3',
      terms: 2,
      standing: 's1 s2',
    },
    scope: { ...noCrash, duplication: true },
    safetyOnly: true,
    reaches: { 'a failover': failoverGoal },
  },
];

const paxosCommitStages: readonly Stage[] = [
  {
    description: '3 acceptors, 1 leader, 1 participant, no crash',
    parameters: { participants: 1, leaders: 1, ballots: 1 },
    scope: noCrash,
  },
  {
    description: '3 acceptors, 1 leader, 2 participants, no crash',
    parameters: { participants: 2, leaders: 1, ballots: 1 },
    scope: noCrash,
    safetyOnly: true,
  },
  {
    description: '3 acceptors, 2 competing leaders, 1 participant, no crash',
    parameters: { participants: 1, ballots: 2 },
    scope: noCrash,
    safetyOnly: true,
    reaches: commitGoals,
  },
];

const storeParameters = { terms: 2, heartbeatMs: 0, operations: 1 };
const kvRaftStages: readonly Stage[] = [
  {
    description: '2 servers, 2 terms, 2 clients with 1 operation each, no faults',
    parameters: { ...storeParameters, servers: 2, clients: 2 },
    timing: 'synchronous',
    scope: { ...noCrash, failedWrites: 0, loss: false },
  },
  {
    description: '3 servers, 2 successive leaders, 1 operation without a session, no faults',
    parameters: {
      ...storeParameters,
      standing: 's1 s2',
      clients: 1,
      sessions: false,
      pipelining: false,
    },
    timing: 'synchronous',
    scope: { ...noCrash, failedWrites: 0, loss: false },
    // The premise of `progress` is false whenever the parameter `standing` restricts the candidates.
    skip: ['progress'],
    reaches: raftGoals,
  },
];

const distributedOrchestratorStages: readonly Stage[] = [
  {
    description: '2 orchestrators, 2 epochs, 1 order, no faults',
    parameters: { orchestrators: 2, epochs: 2, heartbeatMs: 0, carriers: 'timed' },
    timing: 'synchronous',
    scope: { ...noCrash, restarts: 0 },
    // Only safety is checked, because without heartbeats a reordered entry is never resent. `steps in order` is
    // skipped, because no carrier is called.
    safetyOnly: true,
    skip: ['steps in order'],
    reaches: orderGoals,
  },
];

const quorumCommitStages: readonly Stage[] = [
  {
    description: '2 elections, a reliable network',
    parameters: { elections: 2 },
    timing: 'synchronous',
    scope: reliableNetwork,
  },
];

const primaryBackupStages: readonly Stage[] = [
  {
    description: '2 servers, 2 views, 1 operation, no crash',
    parameters: { servers: 2, clients: 1, operations: 1, views: 2 },
    scope: noCrash,
  },
];

export const checkStages: Readonly<Record<string, readonly Stage[]>> = {
  'two-phase-commit/locks': [{ description: 'synchronous timing', timing: 'synchronous' }],
  'three-phase-commit/quorum': quorumCommitStages,
  'three-phase-commit/quorum/connected': quorumCommitStages,
  'three-phase-commit/enhanced': quorumCommitStages,
  'paxos-commit': paxosCommitStages,
  'paxos-commit/faster': paxosCommitStages,
  paxos: paxosStages,
  'multi-paxos': multiPaxosStages,
  'multi-paxos/set': multiPaxosStages
    .slice(1)
    .map((stage) => ({ ...stage, parameters: { ...stage.parameters, servers: 3 } })),
  'kv-multi-paxos': [
    {
      description: '2 servers, 1 leader, 1 operation, 1 crash, a reliable network',
      parameters: { servers: 2, clients: 1, operations: 1, ballots: 1 },
      timing: 'synchronous',
      scope: reliableNetwork,
    },
  ],
  'primary-backup': primaryBackupStages,
  'primary-backup/set': [
    {
      description: '2 paired servers, 2 views, 1 operation',
      parameters: { servers: 2, clients: 1, operations: 1, views: 2, paired: true },
    },
  ],
  raft: raftStages,
  'kv-raft': kvRaftStages,
  'raft-members': raftMembersStages,
  composition: [{ description: 'no duplicated messages', scope: { duplication: false } }],
  'distributed-orchestrator': distributedOrchestratorStages,
};
