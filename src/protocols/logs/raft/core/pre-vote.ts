/**
 * Two optional defences against a disruptive server, which receives no heartbeats and keeps deposing the leader:
 * PreVote (dissertation 9.6) and CheckQuorum (6.2).
 */
import { and, not } from 'xstate';
import { mark, send } from '../../../../model/machine/effects.ts';
import { isByTransfer } from '../membership/leadership-transfer.ts';
import { lastPosition } from './log.ts';
import { isMajority, peers, type RuleArgs, senderOf, serverSetup, termOf } from './state.ts';
import { restartLeaderTimeout, restartTimer } from './timers.ts';

const restartQuorumTimeout = restartTimer('quorumTimeout', 'QUORUM_TIMEOUT');

/** A pre-vote changes no term and promises nothing, so nothing is persisted. A server that has a leader denies it. */
export const onPreVote = [
  { guard: and(['isHigherTerm', 'isUpToDate', not('hasLeader')]), actions: 'grantPreVote' },
  { guard: 'isTooLate', actions: 'refusePreVote' },
] as const;

export const preVoteGuards = {
  asksFirst: ({ context }: RuleArgs) => context.preVote,
  /** A pre-vote granted for the term of the next election. */
  isPreVoteOfNextTerm: ({ context, event }: RuleArgs) =>
    event.type === 'PreVoted' && event.granted && event.term === context.term + 1,
  isPreVoteRefused: ({ event }: RuleArgs) => event.type === 'PreVoted' && !event.granted,
  /** Whether this server is the leader, or has heard from one within the minimum election timeout. */
  hasLeader: ({ context }: RuleArgs) => context.hearsLeader || context.leader === context.self,
  /**
   * Leader stickiness: a server that has a leader ignores RequestVote, except during a leadership transfer. A leader
   * that loses its quorum steps down by itself. Leases depend on this rule too, so a leader gives up its lease before a
   * transfer.
   */
  ignoresCandidates: ({ context, event }: RuleArgs) =>
    (context.leaseMs > 0 || context.checkQuorum) &&
    !isByTransfer(event) &&
    (context.hearsLeader || context.leader === context.self),
  isTooLate: ({ context, event }: RuleArgs) => termOf(event) <= context.term,
  hearsQuorum: ({ context }: RuleArgs) => isMajority(context, [context.self, ...context.heard]),
};

export const preVoteActions = {
  askFirst: serverSetup.assign(({ context }) => ({
    votes: [context.self],
    leader: null,
    hearsLeader: false,
  })),
  markPreCandidate: serverSetup.emit(({ context }) =>
    mark('pre-candidate', { term: context.term + 1 }),
  ),
  requestPreVotes: serverSetup.emit(({ context }) =>
    send(peers(context), {
      type: 'PreVote' as const,
      term: context.term + 1,
      last: lastPosition(context.log),
    }),
  ),
  grantPreVote: serverSetup.emit(({ event }) =>
    send(senderOf(event), { type: 'PreVoted' as const, term: termOf(event), granted: true }),
  ),
  /** Sends the current term to a pre-candidate with a stale one. */
  refusePreVote: serverSetup.emit(({ context, event }) =>
    send(senderOf(event), { type: 'PreVoted' as const, term: context.term, granted: false }),
  ),
  hearLeader: serverSetup.enqueueActions(({ context, enqueue }) => {
    if (!context.preVote && !context.checkQuorum && context.leaseMs === 0) return;
    enqueue.assign({ hearsLeader: true });
    enqueue(restartLeaderTimeout);
  }),
  missLeader: serverSetup.assign({ hearsLeader: false }),
  watchQuorum: serverSetup.enqueueActions(({ context, enqueue }) => {
    if (!context.checkQuorum) return;
    enqueue.assign({ heard: [] });
    enqueue(restartQuorumTimeout);
  }),
  noteHeard: serverSetup.assign(({ context: { checkQuorum, heard }, event }) =>
    checkQuorum && !heard.includes(senderOf(event))
      ? { heard: [...heard, senderOf(event)].sort() }
      : {},
  ),
  stopWatching: serverSetup.cancel('quorumTimeout'),
  forgetLeader: serverSetup.assign({ leader: null }),
};
