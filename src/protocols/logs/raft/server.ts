/**
 * The statechart of a Raft server (Ongaro and Ousterhout 2014; Ongaro 2014). Its guards, actions and RPC handlers are
 * in core/ (Figure 2), membership/, snapshots/ and store/. The file is long because a statechart is read as a whole.
 */
import { and, not } from 'xstate';
import type { SessionStateMachine } from '../key-value-store/sessions.ts';
import { logOnly, type StateMachine } from '../key-value-store/state-machine.ts';
import { applyActions, applyGuards } from './core/apply.ts';
import {
  becomeCandidate,
  electionActions,
  electionGuards,
  onElectionTimeout,
  onRequestVote,
} from './core/election.ts';
import { followerActions, followerGuards, onAppendEntries } from './core/follower.ts';
import { snapshotIndex, snapshotOf } from './core/log.ts';
import { onPreVote, preVoteActions, preVoteGuards } from './core/pre-vote.ts';
import { leaderActions, leaderGuards, replicateAndPersist } from './core/replication.ts';
import { serverSetup } from './core/state.ts';
import { onHigherTerm, termActions, termGuards } from './core/terms.ts';
import { adminActions, adminGuards } from './membership/admin-requests.ts';
import { catchUpActions, catchUpGuards, catchUpTransitions } from './membership/catch-up.ts';
import { jointActions, jointGuards } from './membership/joint-consensus.ts';
import { transferActions, transferGuards } from './membership/leadership-transfer.ts';
import { membershipActions, membershipGuards } from './membership/single-server.ts';
import { membershipTransitions, onAdminRequest, onTimeoutNow } from './membership/transitions.ts';
import { onInstallSnapshot, snapshotActions, snapshotGuards } from './snapshots/compaction.ts';
import { duplicateRequestRules } from './store/duplicate-requests.ts';
import { leaseActions, leaseGuards, leaseReadActions } from './store/leases.ts';
import { noRound, readActions, readGuards, readIndexActions } from './store/read-index.ts';

/** A server without a state machine: it only replicates its log. */
export const server = serverSetup
  .extend({
    guards: {
      ...termGuards,
      ...electionGuards,
      ...preVoteGuards,
      ...followerGuards,
      ...leaderGuards,
      ...applyGuards,
      ...readGuards,
      ...duplicateRequestRules(logOnly).guards,
      ...leaseGuards,
      ...snapshotGuards,
      ...adminGuards,
      ...membershipGuards,
      ...catchUpGuards,
      ...jointGuards,
      ...transferGuards,
    },
    actions: {
      ...termActions,
      ...electionActions,
      ...preVoteActions,
      ...followerActions,
      ...leaderActions,
      ...applyActions(logOnly),
      ...readActions,
      ...duplicateRequestRules(logOnly).actions,
      ...leaseActions,
      ...snapshotActions,
      ...adminActions,
      ...membershipActions,
      ...catchUpActions,
      ...jointActions,
      ...transferActions,
      ...readIndexActions(logOnly),
      ...leaseReadActions(logOnly),
    },
  })
  .createMachine({
    id: 'server',
    context: ({ input: { durable, initial, isRestarted, ...input } }) => ({
      ...input,
      ...durable,
      commit: snapshotIndex(durable.log),
      applied: snapshotIndex(durable.log),
      state: snapshotOf(durable.log)?.state ?? initial,
      leader: null,
      hearsLeader: isRestarted === true && input.leaseMs > 0,
      votes: [],
      next: {},
      match: {},
      saved: 0,
      heard: [],
      renewed: {},
      reads: [],
      round: noRound,
      waiting: [],
      change: null,
      transfer: null,
    }),
    initial: 'follower',
    entry: ['resetElectionTimer', 'waitOutLeases'],
    // Rules for all servers. The election timer is reset, with a new random timeout, only when a server starts an
    // election, grants a vote, hears from the current leader or steps down as leader.
    on: {
      ELECTION_TIMEOUT: onElectionTimeout,
      TimeoutNow: onTimeoutNow,
      LEADER_SILENT: { actions: 'missLeader' },
      PreVote: onPreVote,
      PreVoted: onHigherTerm({ when: ['isPreVoteRefused'] }),
      RequestVote: onRequestVote,
      AppendEntries: onAppendEntries,
      InstallSnapshot: onInstallSnapshot,
      Vote: onHigherTerm(),
      Appended: onHigherTerm(),
      Refused: onHigherTerm(),
      Request: { actions: 'redirect' },
      Read: { actions: 'redirect' },
      Order: { actions: 'redirect' },
    },
    states: {
      follower: {
        always: [
          { guard: 'hasUnapplied', actions: ['markApplied', 'applyEntry'] },
          { guard: 'isSnapshotDue', actions: ['takeSnapshot', 'forceState'] },
        ],
      },
      preCandidate: {
        always: { guard: 'hasMajority', target: 'candidate', actions: becomeCandidate },
        on: { PreVoted: { guard: 'isPreVoteOfNextTerm', actions: 'countVote' } },
      },
      candidate: {
        always: { guard: 'hasMajority', target: 'leader' },
        on: { Vote: { guard: and(['isVoteOfThisTerm', 'isGranted']), actions: 'countVote' } },
      },
      leader: {
        initial: 'beating',
        exit: ['stopWatching', 'stopCatchUp', 'stopTransfer', 'resetElectionTimer'],
        entry: [
          'stopElectionTimer',
          'watchQuorum',
          'markElected',
          'lead',
          'appendNoOp',
          ...replicateAndPersist,
        ],
        always: [
          { guard: and(['isOnMajority', 'isOfOwnTerm']), actions: 'advanceCommit' },
          { guard: 'hasUnapplied', actions: ['markApplied', 'answerClient', 'applyEntry'] },
          { guard: 'isSnapshotDue', actions: ['takeSnapshot', 'forceState'] },
          {
            guard: and(['mayBeginRound', 'hasOwnCommit']),
            actions: ['beginRound', 'replicate', 'advanceAll'],
          },
          {
            guard: and(['isRoundConfirmed', 'hasAppliedReadIndex']),
            actions: ['answerReads', 'endRound'],
          },
          ...membershipTransitions,
        ],
        on: {
          Read: [
            { guard: 'isTransferring' },
            { guard: and(['holdsLease', 'hasOwnCommit']), actions: 'answerRead' },
            { actions: 'noteRead' },
          ],
          Order: onAdminRequest,
          ADMINISTER: onAdminRequest,
          CATCH_UP_TIMEOUT: catchUpTransitions,
          TRANSFER_TIMEOUT: {
            actions: ['markTransferGivenUp', 'answerTransferGivenUp', 'endTransfer'],
          },
          Request: [
            { guard: 'isTransferring' },
            { guard: 'isExecuted', actions: 'answerAgain' },
            { guard: 'isUnderWay' },
            { guard: 'isWriting', actions: ['markProposed', 'waitForDisk'] },
            {
              actions: ['markProposed', 'appendCommand', ...replicateAndPersist],
            },
          ],
          PROPOSE: [
            { guard: 'isTransferring' },
            { guard: 'isWriting', actions: ['markProposed', 'waitForDisk'] },
            {
              actions: ['markProposed', 'appendCommand', ...replicateAndPersist],
            },
          ],
          SAVED: [
            {
              guard: 'hasWaiting',
              actions: ['countOwn', 'appendWaiting', ...replicateAndPersist],
            },
            { actions: 'countOwn' },
          ],
          QUORUM_TIMEOUT: [
            { guard: 'hearsQuorum', actions: 'watchQuorum' },
            { target: 'follower', actions: ['stepDown', 'forgetLeader'] },
          ],
          Appended: [
            {
              guard: and(['isCurrentTerm', 'leavesMore']),
              actions: [
                'noteHeard',
                'noteRenewal',
                'countAnswer',
                'countReplica',
                'replicateToSender',
                'advanceSender',
              ],
            },
            {
              guard: 'isCurrentTerm',
              actions: ['noteHeard', 'noteRenewal', 'countAnswer', 'countReplica'],
            },
          ],
          Refused: {
            guard: and(['isCurrentTerm', not('isOvertaken')]),
            actions: [
              'noteHeard',
              'noteRenewal',
              'countAnswer',
              'backUp',
              'replicateToSender',
              'advanceSender',
            ],
          },
        },
        states: {
          beating: {
            after: {
              heartbeat: [
                {
                  guard: 'hasHeartbeat',
                  target: 'beating',
                  reenter: true,
                  actions: ['replicate', 'advanceAll'],
                },
                { target: 'beating', reenter: true },
              ],
            },
          },
        },
      },
    },
  });

/** A server that applies committed commands to this state machine. */
export function serverOf(machine: StateMachine | SessionStateMachine): typeof server {
  const duplicateRules = duplicateRequestRules(machine);
  return server.provide({
    guards: duplicateRules.guards,
    actions: {
      ...duplicateRules.actions,
      ...applyActions(machine),
      ...readIndexActions(machine),
      ...leaseReadActions(machine),
    },
  });
}
