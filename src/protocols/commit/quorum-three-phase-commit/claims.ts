/** The claims of quorum three-phase commit and E3PC: safe unless a disk is lost, and blocking without a quorum. */
import type { AnySystem } from '../../../model/system/system.ts';
import type { Claim, CommitProtocol, FaultCell } from '../contract.ts';
import { enhancedThreePhaseCommit } from './enhanced.ts';
import { quorumThreePhaseCommit } from './system.ts';

const reliableNetwork = { loss: false, duplication: false };
const allYesParameters = (participants: number, elections: number) => ({
  participants,
  elections,
  votes: 'yes',
});

const claims: readonly Claim[] = [
  {
    says: 'safe and non-blocking with accurate timeouts, if one of four nodes crashes',
    parameters: { participants: 3, votes: 'yes' },
    timing: 'synchronous',
    // At most two equal messages are ever in flight, so this bound excludes no execution.
    scope: { crashes: 1, ...reliableNetwork, copies: 2 },
    violated: [],
  },
  {
    says: 'safe with false suspicions, message loss and duplication, and an election',
    parameters: allYesParameters(2, 1),
    scope: { crashes: 0 },
    violated: [],
  },
  {
    says: 'safe with one participant under crashes, restarts, elections, message loss and duplication',
    parameters: { participants: 1, elections: 2 },
    scope: { crashes: 2 },
    violated: [],
  },
  {
    says: 'safe under a partition, in which the minority blocks',
    parameters: { participants: 2, votes: 'yes' },
    timing: 'synchronous',
    scope: { crashes: 0, partitions: 1, ...reliableNetwork },
    violated: ['non-blocking'],
  },
  {
    says: 'safe if one of three nodes crashes, but the survivors may lack a quorum',
    parameters: { participants: 2, votes: 'yes' },
    timing: 'synchronous',
    scope: { crashes: 1, ...reliableNetwork },
    violated: ['non-blocking'],
  },
  {
    says: 'unsafe if a disk is lost',
    parameters: allYesParameters(1, 1),
    scope: { crashes: 1, diskLosses: 1 },
    violated: ['AC1 agreement', 'AC2 finality', 'durability'],
  },
];

const faultOutcomes = {
  participantCrashBeforeVote: { outcomes: ['abort'] },
  coordinatorCrashBeforeDecisionMessage: {
    outcomes: ['ok'],
    mayAbort: true,
    scenarios: ['coordinator-crash', 'coordinator-crash-pre-committed', 'one-pre-committed'],
  },
  coordinatorCrashAfterOneInformed: { outcomes: ['ok'] },
  coordinatorAndOnlyInformedParticipantCrash: { outcomes: ['ok'] },
  partitionDuringPreCommit: { outcomes: ['blocks'], scenarios: ['partition-unhealed'] },
  falseSuspicion: { outcomes: ['ok'], mayAbort: true },
  cascadingFailuresThenQuorumReconnects: { outcomes: ['blocks'] },
  stableStorageLoss: { outcomes: ['violates'] },
  messageLossDuplicationReorder: { outcomes: ['ok'], mayAbort: true },
} as const satisfies Record<string, FaultCell>;

const sharedClaims = {
  claims,
  beyond: ['duel', 'storage-loss'],
  mayWait: /in doubt, and neither a commit nor an abort quorum is in reach$|^a node is paused or/,
} as const;

export const quorumThreePhaseCommitProtocols: readonly CommitProtocol[] = [
  {
    ...sharedClaims,
    system: quorumThreePhaseCommit as AnySystem,
    title: 'Quorum three-phase commit',
    underFaults: faultOutcomes,
  },
  {
    ...sharedClaims,
    system: enhancedThreePhaseCommit as AnySystem,
    title: 'E3PC',
    underFaults: {
      ...faultOutcomes,
      cascadingFailuresThenQuorumReconnects: { outcomes: ['ok'], mayAbort: true },
    },
  },
];
