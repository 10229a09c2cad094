/** The transitions of the server for membership changes and leadership transfer. */
import { and, not } from 'xstate';
import { becomeCandidate } from '../core/election.ts';
import { replicateAndPersist } from '../core/replication.ts';
import { adminTransitions } from './admin-requests.ts';

/** A leadership transfer skips pre-vote, and voters grant their votes even if they have a leader (3.10). */
export const onTimeoutNow = {
  guard: and(['isCurrentTerm', 'mayStand', 'isElectable']),
  target: '.candidate',
  actions: becomeCandidate.map((action) =>
    action === 'requestVotes' ? 'requestVotesAtOnce' : action,
  ),
} as const;

/** How a leader handles an admin request, whether it is a message or an operation of the environment. */
export const onAdminRequest = [
  ...adminTransitions,
  {
    guard: and(['isTransferOrder', 'mayBeginTransfer']),
    actions: ['markOrdered', 'beginTransfer', 'watchTransfer'],
  },
  {
    guard: and(['isChangeOrder', 'mayBeginChange', 'isConfigurationCommitted', 'bringsNewcomers']),
    actions: ['markOrdered', 'beginChange', 'watchCatchUp', 'replicate', 'advanceAll'],
  },
  {
    guard: and(['isChangeOrder', 'mayBeginChange', 'isConfigurationCommitted']),
    actions: ['markOrdered', 'beginChange'],
  },
] as const;

/** The new servers have caught up, and no other configuration change is in progress. */
const mayConfigure = [
  'hasChange',
  'isRoundOver',
  'hasOwnCommit',
  'isConfigurationCommitted',
  not('isWriting'),
] as const;
const configureActions = [
  'stopCatchUp',
  'endChange',
  'markConfiguration',
  ...replicateAndPersist,
] as const;

/** The leader's eventless transitions that advance a leadership transfer or a membership change until it completes. */
export const membershipTransitions = [
  { guard: 'isTargetUpToDate', actions: ['giveUpLease', 'noteSent', 'sendTimeoutNow'] },
  {
    guard: and(['isJoint', 'hasOwnCommit', 'isConfigurationCommitted', not('isWriting')]),
    actions: ['appendNew', 'markConfiguration', ...replicateAndPersist],
  },
  { guard: 'isRemoved', target: 'follower', actions: ['stepDown', 'forgetLeader'] },
  {
    guard: and(['hasChange', 'isRoundOver', 'wasRoundSlow', 'hasRoundsLeft']),
    actions: ['beginCatchUpRound', 'watchCatchUp'],
  },
  {
    guard: and(['hasChange', 'isRoundOver', 'wasRoundSlow']),
    actions: ['stopCatchUp', 'answerGivenUp', 'endChange'],
  },
  {
    guard: and([...mayConfigure, 'isOneServer']),
    actions: ['appendConfiguration', ...configureActions],
  },
  { guard: and([...mayConfigure]), actions: ['appendJoint', ...configureActions] },
] as const;
