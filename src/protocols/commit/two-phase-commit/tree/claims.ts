/**
 * The claims of tree two-phase commit. They match those of the centralized protocol, except that a failed inner site
 * also blocks its subtree.
 */
import type { AnySystem } from '../../../../model/system/system.ts';
import type { Claim, CommitProtocol } from '../../contract.ts';
import { treeCommit } from './system.ts';

const crashScope = (count: number) => ({ crashes: count, loss: false, duplication: false });

const claims = (cooperative: boolean): readonly Claim[] => [
  {
    says: 'live and non-trivial without faults, if timeouts are accurate',
    parameters: { participants: 3 },
    timing: 'synchronous',
    // At most two equal messages are ever in flight, so this bound excludes no execution.
    scope: { ...crashScope(0), copies: 2 },
    violated: [],
  },
  {
    says: 'safe under one crash, but in-doubt sites block on their ancestors',
    // Cooperative termination enlarges the state space, so it is checked with yes votes only.
    parameters: { participants: 2, fanOut: 1, ...(cooperative ? { votes: 'yes' } : {}) },
    scope: crashScope(1),
    violated: ['non-blocking'],
  },
  {
    says: 'safe under message loss and duplication, with one crash',
    parameters: { participants: 1 },
    scope: { crashes: 1, loss: true, duplication: true },
    violated: ['non-blocking'],
  },
  {
    says: 'a crash blocks even with accurate timeouts',
    parameters: { participants: 3 },
    timing: 'synchronous',
    scope: crashScope(1),
    violated: ['non-blocking'],
  },
  {
    says: 'unsafe if a disk is lost',
    parameters: { participants: 1 },
    scope: { ...crashScope(1), diskLosses: 1 },
    violated: ['AC1 agreement', 'AC2 finality', 'AC5 termination', 'durability', 'non-blocking'],
  },
];

const protocol = (cooperative: boolean): CommitProtocol => ({
  system: treeCommit as AnySystem,
  title: cooperative ? 'Tree two-phase commit, cooperative' : 'Tree two-phase commit',
  parameters: { cooperative },
  claims: claims(cooperative),
  underFaults: {
    participantCrashBeforeVote: { outcomes: ['abort'] },
    coordinatorCrashBeforeDecisionMessage: { outcomes: ['blocks'] },
    coordinatorCrashAfterOneInformed: { outcomes: [cooperative ? 'ok' : 'blocks'] },
    coordinatorAndOnlyInformedParticipantCrash: { outcomes: ['blocks'] },
    partitionDuringPreCommit: { outcomes: ['blocks'], scenarios: ['partition-unhealed'] },
    falseSuspicion: { outcomes: ['ok'] },
    stableStorageLoss: { outcomes: ['violates'] },
    messageLossDuplicationReorder: { outcomes: ['ok'] },
  },
  beyond: ['storage-loss'],
  mayWait: /in doubt and .* is (down|cut off)$|^a node is paused or/,
});

export const treeCommitProtocols: readonly CommitProtocol[] = [protocol(false), protocol(true)];
