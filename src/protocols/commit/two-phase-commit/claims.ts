/**
 * The claims of two-phase commit and its presumed-abort and presumed-commit variants: safe unless a disk is lost, but
 * blocking.
 */
import type { AnySystem } from '../../../model/system/system.ts';
import type { Claim, CommitProtocol, FaultCell } from '../contract.ts';
import { presumedAbort, presumedCommit } from './presumptions.ts';
import { twoPhaseCommit } from './system.ts';

const crashScope = (count: number) => ({ crashes: count, loss: false, duplication: false });

const claims: readonly Claim[] = [
  {
    says: 'live and non-trivial without faults, if timeouts are accurate',
    parameters: { participants: 2 },
    timing: 'synchronous',
    scope: crashScope(0),
    violated: [],
  },
  {
    says: 'safe under one crash, but in-doubt participants block on the coordinator',
    parameters: { participants: 2 },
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
    parameters: { participants: 2 },
    timing: 'synchronous',
    scope: crashScope(1),
    violated: ['non-blocking'],
  },
];

/** Claims with one read-only participant, and with only read-only participants. */
const readOnlyClaims: readonly Claim[] = [
  {
    says: 'live and non-trivial without faults, if timeouts are accurate',
    parameters: { participants: 2 },
    timing: 'synchronous',
    scope: crashScope(0),
    violated: [],
  },
  {
    says: 'safe under one crash, but participants with updates block on the coordinator',
    parameters: { participants: 2, votes: 'yes' },
    scope: crashScope(1),
    violated: ['non-blocking'],
  },
  {
    says: 'safe and non-blocking if all participants are read-only',
    parameters: { participants: 2, readers: 2 },
    scope: { crashes: 1, loss: true, duplication: false },
    violated: [],
  },
];

const faultOutcomes = (cooperative: boolean) =>
  ({
    participantCrashBeforeVote: { outcomes: ['abort'] },
    coordinatorCrashBeforeDecisionMessage: { outcomes: ['blocks'] },
    coordinatorCrashAfterOneInformed: { outcomes: [cooperative ? 'ok' : 'blocks'] },
    coordinatorAndOnlyInformedParticipantCrash: { outcomes: ['blocks'] },
    partitionDuringPreCommit: { outcomes: ['blocks'], scenarios: ['partition-unhealed'] },
    falseSuspicion: { outcomes: ['ok'] },
    stableStorageLoss: { outcomes: ['violates'] },
    messageLossDuplicationReorder: { outcomes: ['ok'] },
  }) as const satisfies Record<string, FaultCell>;

const lostDiskClaim = (violated: readonly string[], participants: number): Claim => ({
  says: 'unsafe if a disk is lost',
  parameters: participants === 1 ? { participants } : { participants, votes: 'yes' },
  scope: { ...crashScope(1), diskLosses: 1 },
  violated,
});

function protocol(
  system: AnySystem,
  title: string,
  cooperative: boolean,
  violatedOnDiskLoss: readonly string[],
): CommitProtocol {
  return {
    system,
    title: cooperative ? `${title}, cooperative` : title,
    parameters: { cooperative },
    claims: [...claims, lostDiskClaim(violatedOnDiskLoss, 1)],
    underFaults: faultOutcomes(cooperative),
    beyond: ['storage-loss'],
    mayWait: /^p\d.* in doubt and the coordinator is|^a node is paused or/,
  };
}

const violatedByReversal = ['AC1 agreement', 'AC2 finality', 'non-blocking'];
/**
 * The properties that a lost disk violates if commits must be acknowledged. The participant recovers as aborted, so the
 * coordinator waits forever for it to acknowledge the commit.
 */
const violatedByWaiting = [...violatedByReversal, 'AC5 termination', 'durability'];

const variants = [
  { system: twoPhaseCommit as AnySystem, title: 'Two-phase commit', lost: violatedByWaiting },
  { system: presumedAbort as AnySystem, title: 'Presumed abort', lost: violatedByWaiting },
  { system: presumedCommit as AnySystem, title: 'Presumed commit', lost: violatedByReversal },
];

/** The cooperative variant with one read-only participant, which must not respond to inquiries from peers in doubt. */
function withReader({ system, title, lost }: (typeof variants)[number]): CommitProtocol {
  return {
    ...protocol(system, title, true, lost),
    title: `${title}, cooperative, with a reader`,
    parameters: { cooperative: true, readers: 1 },
    // A coordinator that has lost its participant list presumes commit for participants that have not voted yet.
    claims: [
      ...readOnlyClaims,
      lostDiskClaim(lost === violatedByReversal ? [...lost, 'AC3 commit validity'] : lost, 2),
    ],
  };
}

export const twoPhaseCommitProtocols: readonly CommitProtocol[] = [
  ...variants.map(({ system, title, lost }) => protocol(system, title, false, lost)),
  protocol(twoPhaseCommit as AnySystem, 'Two-phase commit', true, violatedByWaiting),
  // Each presumption with cooperative termination and one read-only participant.
  ...variants.map(withReader),
];
