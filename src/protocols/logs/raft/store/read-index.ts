/**
 * Linearizable reads without a log write (ReadIndex, dissertation 6.4). The leader records its commitIndex, confirms
 * with a new round of heartbeats that it is still the leader, waits until that index is applied, and responds. One
 * round serves all reads that arrived before it began.
 */

import { send } from '../../../../model/machine/effects.ts';
import type { StateMachine } from '../../key-value-store/state-machine.ts';
import { termAt } from '../core/log.ts';
import type { ReadRound } from '../core/state.ts';
import {
  isMajority,
  type RuleArgs,
  type ServerEvent,
  senderOf,
  serverSetup,
} from '../core/state.ts';
import type { Read } from '../messages.ts';

export const readGuards = {
  /**
   * Whether the leader has committed an entry of its own term. Until then, its commitIndex may lag behind its
   * predecessor's (6.4, step 1).
   */
  hasOwnCommit: ({ context: { commit: commitIndex, log, term: currentTerm } }: RuleArgs) =>
    commitIndex > 0 && termAt(log, commitIndex) === currentTerm,
  mayBeginRound: ({ context: { reads, round } }: RuleArgs) =>
    reads.length > 0 && round.reads.length === 0,
  isRoundConfirmed: ({ context }: RuleArgs) =>
    context.round.reads.length > 0 &&
    isMajority(context, [context.self, ...context.round.answered]),
  hasAppliedReadIndex: ({ context: { applied: lastApplied, round } }: RuleArgs) =>
    lastApplied >= round.index,
};

export const readActions = {
  noteRead: serverSetup.assign(({ context, event }) => ({
    reads: [...context.reads, readOf(event)],
  })),
  beginRound: serverSetup.assign(({ context: { commit: commitIndex, reads, round } }) => ({
    reads: [],
    round: { number: round.number + 1, index: commitIndex, reads, answered: [] },
  })),
  /**
   * Counts a follower's response. Any response of this term and round shows that the follower has not seen a later
   * leader.
   */
  countAnswer: serverSetup.assign(({ context: { round }, event }) => {
    const isForCurrentRound =
      'round' in event && event.round === round.number && round.reads.length > 0;
    return isForCurrentRound && !round.answered.includes(senderOf(event))
      ? { round: { ...round, answered: [...round.answered, senderOf(event)].sort() } }
      : {};
  }),
  endRound: serverSetup.assign(({ context: { round } }) => ({
    round: { ...noRound, number: round.number },
  })),
};

/** Serves each read of the round from the state machine. */
export const readIndexActions = ({ read }: StateMachine) => ({
  answerReads: serverSetup.enqueueActions(({ context, enqueue }) => {
    for (const { client, serial, query } of context.round.reads)
      enqueue.emit(
        send(client, { type: 'Response' as const, serial, result: read(context.state, query) }),
      );
  }),
});

export const noRound: ReadRound = { number: 0, index: 0, reads: [], answered: [] };

export function readOf(event: ServerEvent): Read {
  if (event.type !== 'Read') throw new Error(`invariant broken: expected Read, got ${event.type}`);
  return { client: event.from, serial: event.serial, query: event.query };
}
