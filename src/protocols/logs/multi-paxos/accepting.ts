/**
 * The acceptor's rules for all slots (Paxos Made Simple 2.2, 3). Promises and votes are persisted before they are sent.
 */
import { mark, send, write } from '../../../model/machine/effects.ts';
import { isSameCommand, type RuleArgs, serverSetup } from './server-state.ts';
import { voteInSlot, withVotes } from './slots.ts';

export const acceptingGuards = {
  /** The promise rule: a ballot higher than any promised, for all slots at once. */
  mayPromise: ({ context, event }: RuleArgs) =>
    event.type === '1a' && event.ballot > context.maxBal,
  hasPromised: ({ context, event }: RuleArgs) =>
    event.type === '1a' && event.ballot === context.maxBal,
  /** The accept rule: no higher ballot has been promised. */
  mayVote: ({ context, event }: RuleArgs) => event.type === '2a' && event.ballot >= context.maxBal,
  hasVotedSo: ({ context: { votes }, event }: RuleArgs) =>
    event.type === '2a' &&
    event.entries.every(({ slot, command }) => {
      const vote = voteInSlot(votes, slot);
      return vote?.ballot === event.ballot && isSameCommand(vote.command, command);
    }),
  hasVotes: ({ context }: RuleArgs) => context.votes.length > 0,
};

export const acceptingActions = {
  promise: serverSetup.assign({
    maxBal: ({ context, event }) => ('ballot' in event ? event.ballot : context.maxBal),
  }),
  /** Persisted before 1b is sent, so that the promise survives a crash. */
  forcePromise: serverSetup.emit(({ context }) =>
    write({ record: 'promise' as const, ballot: context.maxBal }, 'forced'),
  ),
  send1b: serverSetup.emit(({ context, event }) => {
    const first = event.type === '1a' ? event.first : 1;
    const votes = context.votes.filter(({ slot }) => slot >= first);
    return send(event.from, { type: '1b', ballot: context.maxBal, votes });
  }),
  vote: serverSetup.assign(({ context, event }) =>
    event.type === '2a'
      ? { maxBal: event.ballot, votes: withVotes(context.votes, event.ballot, event.entries) }
      : {},
  ),
  /** Persisted before 2b is sent, so that the votes survive a crash. */
  forceVotes: serverSetup.emit(({ context, event }) =>
    write(
      {
        record: 'votes' as const,
        ballot: context.maxBal,
        entries: event.type === '2a' ? event.entries : [],
      },
      'forced',
    ),
  ),
  markVoted: serverSetup.emit(({ context }) => mark('voted', { votes: context.votes })),
  send2b: serverSetup.emit(({ event }) => {
    const slots = event.type === '2a' ? event.entries.map(({ slot }) => slot) : [];
    return send(event.from, { type: '2b', ballot: 'ballot' in event ? event.ballot : 0, slots });
  }),
  refuse: serverSetup.emit(({ context, event }) =>
    send(event.from, {
      type: 'NACK',
      ballot: 'ballot' in event ? event.ballot : 0,
      promised: context.maxBal,
    }),
  ),
};
