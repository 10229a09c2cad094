/**
 * New servers catch up before they vote (dissertation 4.2.1), because a voter with an empty log could stall commitment.
 * Each round replicates the entries that the log had when the round began. The servers become voters after a round that
 * is shorter than an election timeout. The change is aborted if they need too many rounds or do not respond.
 */

import { lastIndex } from '../core/log.ts';
import type { CatchUpProgress } from '../core/state.ts';
import { type RuleArgs, type ServerContext, serverSetup } from '../core/state.ts';
import { restartTimer } from '../core/timers.ts';
import { adminResponse } from './admin-requests.ts';

export const noCatchUp: CatchUpProgress = { round: 1, goal: 0, isSlow: false, reached: 0 };

export const catchUpGuards = {
  isRoundOver: ({ context: { change, match: matchIndex } }: RuleArgs) =>
    change?.newcomers.every((newcomer) => (matchIndex[newcomer] ?? 0) >= change.goal) === true,
  wasRoundSlow: ({ context }: RuleArgs) => context.change?.isSlow === true,
  hasRoundsLeft: ({ context: { change, catchUpRounds } }: RuleArgs) =>
    change !== null && change.round < catchUpRounds,
  /** Whether the new servers have made no progress since the timer was set, because they are down or partitioned. */
  standStill: ({ context }: RuleArgs) => newcomerProgress(context) === context.change?.reached,
};

export const catchUpActions = {
  watchCatchUp: restartTimer('catchUpTimeout', 'CATCH_UP_TIMEOUT'),
  stopCatchUp: serverSetup.cancel('catchUpTimeout'),
  noteSlowRound: serverSetup.assign(({ context }) =>
    context.change === null
      ? {}
      : { change: { ...context.change, isSlow: true, reached: newcomerProgress(context) } },
  ),
  beginCatchUpRound: serverSetup.assign(({ context }) => {
    const { change, log } = context;
    if (change === null) return {};
    const reached = newcomerProgress(context);
    return {
      change: { ...change, round: change.round + 1, goal: lastIndex(log), isSlow: false, reached },
    };
  }),
  answerGivenUp: serverSetup.emit(({ context: { change } }) =>
    adminResponse(change ?? { client: null, serial: 0 }, 'given up'),
  ),
};

/** The leader's transitions when a catch-up round times out. */
export const catchUpTransitions = [
  { guard: 'standStill', actions: ['answerGivenUp', 'endChange'] },
  { actions: ['noteSlowRound', 'watchCatchUp'] },
] as const;

function newcomerProgress({ change, match: matchIndex }: ServerContext): number {
  return (change?.newcomers ?? []).reduce((sum, newcomer) => sum + (matchIndex[newcomer] ?? 0), 0);
}
