/** What three-phase commit claims: safe and non-blocking with a perfect failure detector, and unsafe otherwise. */
import type { AnySystem } from '../../../model/system/system.ts';
import type { CommitProtocol } from '../contract.ts';
import { threePhaseCommit } from './system.ts';

const crashScope = (count: number) => ({ crashes: count, duplication: false });
const allYesParameters = { participants: 2, votes: 'yes' };
/** A state limit that is enough to find each counterexample. False suspicions make the full state space large. */
const maxStates = 100_000;

export const threePhaseCommitProtocols: readonly CommitProtocol[] = [
  {
    system: threePhaseCommit as AnySystem,
    title: 'Three-phase commit',
    claims: [
      {
        says: 'safe and non-blocking if one of four nodes crashes',
        parameters: { participants: 3, votes: 'yes' },
        scope: crashScope(1),
        violated: [],
      },
      {
        says: 'safe and non-blocking if two of three nodes crash',
        parameters: { participants: 2 },
        scope: crashScope(2),
        violated: [],
      },
      {
        says: 'safe under message duplication',
        parameters: allYesParameters,
        scope: { crashes: 1, duplication: true },
        violated: [],
      },
      {
        says: 'unsafe under false suspicions, even without faults',
        parameters: allYesParameters,
        timing: 'asynchronous',
        scope: crashScope(0),
        violated: ['AC1 agreement'],
        maxStates,
      },
      {
        says: 'broken by a partition',
        parameters: allYesParameters,
        scope: { ...crashScope(0), partitions: 1 },
        violated: ['AC1 agreement'],
        maxStates,
      },
      {
        says: 'unsafe if a disk is lost',
        parameters: allYesParameters,
        scope: { ...crashScope(1), diskLosses: 1 },
        violated: ['AC1 agreement', 'AC2 finality', 'durability'],
        maxStates,
      },
    ],
    underFaults: {
      participantCrashBeforeVote: { outcomes: ['abort'] },
      coordinatorCrashBeforeDecisionMessage: { outcomes: ['abort'] },
      coordinatorCrashAfterOneInformed: { outcomes: ['ok'] },
      coordinatorAndOnlyInformedParticipantCrash: { outcomes: ['ok'] },
      partitionDuringPreCommit: { outcomes: ['violates'] },
      falseSuspicion: { outcomes: ['violates'] },
      cascadingFailuresThenQuorumReconnects: {
        outcomes: ['violates', 'blocks'],
        scenarios: ['cascade', 'total-failure-last-stays-down'],
      },
      stableStorageLoss: { outcomes: ['violates'] },
      messageLossDuplicationReorder: { outcomes: ['ok'] },
    },
    beyond: ['partition', 'partition-minimal', 'false-suspicion', 'cascade', 'storage-loss'],
    mayWait: /back in doubt and .* may have failed last$/,
  },
];
