/**
 * The claims of two-phase commit with a replicated coordinator. It is safe under any timing unless a disk is lost. A
 * failover among three replicas is too large for a claim, and is checked in the stages.
 */
import type { AnySystem } from '../../../../model/system/system.ts';
import type { Claim, CommitProtocol } from '../../contract.ts';
import { replicatedCommit } from './system.ts';

const oneReplica = { participants: 1, replicas: 1, terms: 2 };

const claims: readonly Claim[] = [
  {
    says: 'live and non-trivial without faults, if timeouts are accurate',
    parameters: { participants: 2, terms: 1, heartbeatMs: 0 },
    timing: 'synchronous',
    scope: { crashes: 0, loss: false, duplication: false },
    violated: [],
  },
  {
    says: 'safe and live under message loss and duplication, with two replicas and one leader',
    parameters: { participants: 1, votes: 'yes', replicas: 2, terms: 1, pipelining: false },
    scope: { crashes: 0 },
    violated: [],
  },
  {
    says: 'with one replica: safe under one crash, but in-doubt participants block on it',
    parameters: oneReplica,
    scope: { crashes: 1 },
    violated: ['non-blocking'],
  },
  {
    says: 'a participant that is partitioned from the majority blocks',
    parameters: oneReplica,
    scope: { crashes: 0, partitions: 1 },
    violated: ['non-blocking', 'progress'],
  },
  {
    says: 'unsafe if a disk is lost',
    parameters: oneReplica,
    scope: { crashes: 1, diskLosses: 1 },
    violated: [
      'AC1 agreement',
      'AC2 finality',
      'durability',
      'replicated decision',
      'non-blocking',
    ],
  },
];

export const replicatedCommitProtocol: CommitProtocol = {
  system: replicatedCommit as AnySystem,
  title: 'Two-phase commit over Raft',
  claims,
  underFaults: {
    participantCrashBeforeVote: { outcomes: ['abort'] },
    coordinatorCrashBeforeDecisionMessage: { outcomes: ['ok'] },
    coordinatorCrashAfterOneInformed: { outcomes: ['ok'] },
    coordinatorAndOnlyInformedParticipantCrash: { outcomes: ['ok'] },
    partitionDuringPreCommit: { outcomes: ['blocks'] },
    falseSuspicion: { outcomes: ['ok'] },
    cascadingFailuresThenQuorumReconnects: { outcomes: ['ok'] },
    stableStorageLoss: { outcomes: ['violates'] },
    messageLossDuplicationReorder: { outcomes: ['ok'] },
  },
  beyond: ['storage-loss'],
  mayWait: /^p\d.* in doubt and reach(es)? no leader of a majority|^a node is paused or/,
};
