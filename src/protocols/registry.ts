/** The registry of built-in systems. Adding a protocol takes a new folder and one line here. */
import { suggestion, UserError } from '../model/data/errors.ts';
import type { AnySystem } from '../model/system/system.ts';
import type { AnyTransitionSystem } from '../model/system/transition-system.ts';
import * as calibration from './calibration/index.ts';
import { fasterPaxosCommit, paxosCommit } from './commit/paxos-commit/system.ts';
import { enhancedThreePhaseCommit } from './commit/quorum-three-phase-commit/enhanced.ts';
import {
  connectedQuorumQuestion,
  quorumThreePhaseCommit,
} from './commit/quorum-three-phase-commit/system.ts';
import { threePhaseCommit } from './commit/three-phase-commit/system.ts';
import { abstractTwoPhaseCommit } from './commit/two-phase-commit/abstract.ts';
import { linearCommit } from './commit/two-phase-commit/linear/system.ts';
import { lockedCommit } from './commit/two-phase-commit/locks/system.ts';
import { presumedAbort, presumedCommit } from './commit/two-phase-commit/presumptions.ts';
import { replicatedCommit } from './commit/two-phase-commit/replicated/system.ts';
import { nonBlockingQuestion, twoPhaseCommit } from './commit/two-phase-commit/system.ts';
import { treeCommit } from './commit/two-phase-commit/tree/system.ts';
import { paxos, paxosOverSet, progressQuestion } from './consensus/paxos/system.ts';
import { kvMultiPaxos } from './logs/multi-paxos/store-system.ts';
import { multiPaxos, multiPaxosOverSet } from './logs/multi-paxos/system.ts';
import { primaryBackup, primaryBackupOverSet } from './logs/primary-backup/system.ts';
import { raftMembers, raftMembersOverSet } from './logs/raft/membership/system.ts';
import { kvRaftLeases } from './logs/raft/store/lease-system.ts';
import { kvRaft } from './logs/raft/store/system.ts';
import { raft, raftOverSet } from './logs/raft/system.ts';

const builtIns: readonly (AnySystem | AnyTransitionSystem)[] = [
  twoPhaseCommit,
  nonBlockingQuestion,
  presumedAbort,
  presumedCommit,
  linearCommit,
  treeCommit,
  lockedCommit,
  replicatedCommit,
  abstractTwoPhaseCommit,
  threePhaseCommit,
  paxosCommit,
  fasterPaxosCommit,
  quorumThreePhaseCommit,
  connectedQuorumQuestion,
  enhancedThreePhaseCommit,
  paxos,
  paxosOverSet,
  progressQuestion,
  multiPaxos,
  multiPaxosOverSet,
  kvMultiPaxos,
  primaryBackup,
  primaryBackupOverSet,
  raft,
  raftOverSet,
  kvRaft,
  kvRaftLeases,
  raftMembers,
  raftMembersOverSet,
  ...Object.values(calibration),
];

/** All built-in systems, variants after the system they vary. */
export function builtInSystems(): readonly (AnySystem | AnyTransitionSystem)[] {
  return builtIns;
}

/**
 * The built-in system of that name. For an unknown name, throws a {@link UserError} that suggests the closest one.
 */
export function builtInSystem(name: string): AnySystem | AnyTransitionSystem {
  const system = builtIns.find((candidate) => candidate.name === name);
  if (system !== undefined) return system;
  const names = builtIns.map((candidate) => candidate.name);
  throw new UserError(`unknown system "${name}"${suggestion(name, names)}`, 'unknown-system');
}
