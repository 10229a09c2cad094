/**
 * Newcomers catch up before they vote (dissertation 4.2.1): a server with an empty log would leave the cluster
 * waiting for it. Each round brings the entries that the log had when the round began; the newcomer votes after a
 * round shorter than an election timeout. A newcomer that needs too many rounds, or does not answer, is given up.
 */

import { lastIndex } from '../core/log.ts';
import type { CatchUpProgress } from '../core/state.ts';
import { base, type RuleArgs, type ServerContext } from '../core/state.ts';
import { restartTimer } from '../core/timers.ts';
import { adminResponse } from './admin-requests.ts';

export const noCatchUp: CatchUpProgress = { round: 1, goal: 0, isSlow: false, reached: 0 };

export const catchUpGuards = {
  isRoundOver: ({ context: { change, match } }: RuleArgs) =>
    change?.newcomers.every((one) => (match[one] ?? 0) >= change.goal) === true,
  wasRoundSlow: ({ context }: RuleArgs) => context.change?.isSlow === true,
  hasRoundsLeft: ({ context: { change, catchUpRounds } }: RuleArgs) =>
    change !== null && change.round < catchUpRounds,
  /** Nothing has come since the timer was last set: they are down, or cut off. */
  standStill: ({ context }: RuleArgs) => newcomerProgress(context) === context.change?.reached,
};

export const catchUpActions = {
  watchCatchUp: restartTimer('catchUpTimeout', 'CATCH_UP_TIMEOUT'),
  stopCatchUp: base.cancel('catchUpTimeout'),
  noteSlowRound: base.assign(({ context }) =>
    context.change === null
      ? {}
      : { change: { ...context.change, isSlow: true, reached: newcomerProgress(context) } },
  ),
  beginCatchUpRound: base.assign(({ context }) => {
    const { change, log } = context;
    if (change === null) return {};
    const reached = newcomerProgress(context);
    return {
      change: { ...change, round: change.round + 1, goal: lastIndex(log), isSlow: false, reached },
    };
  }),
  answerGivenUp: base.emit(({ context: { change } }) =>
    adminResponse(change ?? { client: null, serial: 0 }, 'given up'),
  ),
};

/** In a leader, when the timer of a round fires. */
export const catchUpTransitions = [
  { guard: 'standStill', actions: ['answerGivenUp', 'endChange'] },
  { actions: ['noteSlowRound', 'watchCatchUp'] },
] as const;

function newcomerProgress({ change, match }: ServerContext): number {
  return (change?.newcomers ?? []).reduce((sum, one) => sum + (match[one] ?? 0), 0);
}
