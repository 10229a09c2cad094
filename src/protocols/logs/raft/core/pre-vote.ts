/**
 * Two rules against servers that hear no leader and force out the leader that others hear: pre-vote
 * (dissertation 9.6) and check quorum (6.2), each a parameter.
 */
import { mark, send } from '../../../../model/machine/effects.ts';
import { isByTransfer } from '../membership/leadership-transfer.ts';
import { lastPosition } from './log.ts';
import { base, isMajority, peers, type RuleArgs, senderOf, termOf } from './state.ts';
import { restartLeaderTimeout, restartTimer } from './timers.ts';

const restartQuorumTimeout = restartTimer('quorumTimeout', 'QUORUM_TIMEOUT');

export const preVoteGuards = {
  asksFirst: ({ context }: RuleArgs) => context.preVote,
  /** Of the term that the pre-candidate would stand in, and still could. */
  isPreVoteOfNextTerm: ({ context, event }: RuleArgs) =>
    event.type === 'PreVoted' && event.granted && event.term === context.term + 1,
  isPreVoteRefused: ({ event }: RuleArgs) => event.type === 'PreVoted' && !event.granted,
  /** It has a leader: it is one, or has heard one within the shortest election timeout. */
  hasLeader: ({ context }: RuleArgs) => context.hearsLeader || context.leader === context.self,
  /**
   * A server that hears a leader ignores candidates, except one to which the leader hands over; a leader that loses
   * its quorum steps down by itself. Leases rest on the same rule, and a leader gives its lease up before it hands over.
   */
  ignoresCandidates: ({ context, event }: RuleArgs) =>
    (context.leaseMs > 0 || context.checkQuorum) &&
    !isByTransfer(event) &&
    (context.hearsLeader || context.leader === context.self),
  isTooLate: ({ context, event }: RuleArgs) => termOf(event) <= context.term,
  hearsQuorum: ({ context }: RuleArgs) => isMajority(context, [context.self, ...context.heard]),
};

export const preVoteActions = {
  askFirst: base.assign(({ context }) => ({
    votes: [context.self],
    leader: null,
    hearsLeader: false,
  })),
  markPreCandidate: base.emit(({ context }) => mark('pre-candidate', { term: context.term + 1 })),
  requestPreVotes: base.emit(({ context }) =>
    send(peers(context), {
      type: 'PreVote' as const,
      term: context.term + 1,
      last: lastPosition(context.log),
    }),
  ),
  grantPreVote: base.emit(({ event }) =>
    send(senderOf(event), { type: 'PreVoted' as const, term: termOf(event), granted: true }),
  ),
  /** Tells a pre-candidate whose term is over which one has begun. */
  refusePreVote: base.emit(({ context, event }) =>
    send(senderOf(event), { type: 'PreVoted' as const, term: context.term, granted: false }),
  ),
  hearLeader: base.enqueueActions(({ context, enqueue }) => {
    if (!context.preVote && !context.checkQuorum && context.leaseMs === 0) return;
    enqueue.assign({ hearsLeader: true });
    enqueue(restartLeaderTimeout);
  }),
  missLeader: base.assign({ hearsLeader: false }),
  watchQuorum: base.enqueueActions(({ context, enqueue }) => {
    if (!context.checkQuorum) return;
    enqueue.assign({ heard: [] });
    enqueue(restartQuorumTimeout);
  }),
  noteHeard: base.assign(({ context: { checkQuorum, heard }, event }) =>
    checkQuorum && !heard.includes(senderOf(event))
      ? { heard: [...heard, senderOf(event)].sort() }
      : {},
  ),
  stopWatching: base.cancel('quorumTimeout'),
  forgetLeader: base.assign({ leader: null }),
};
