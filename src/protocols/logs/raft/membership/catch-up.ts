/**
 * Newcomers catch up before they vote (dissertation 4.2.1): a server with an empty log would leave the cluster
 * waiting for it. Each round brings the entries that the log had when the round began; the newcomer votes after a
 * round shorter than an election timeout. A newcomer that needs too many rounds, or does not answer, is given up.
 */

import { lastIndex } from '../core/log.ts';
import type { Progress } from '../core/state.ts';
import { base, type Seen, type ServerContext } from '../core/state.ts';
import { restartTimer } from '../core/timers.ts';
import { answer } from './admin-requests.ts';

export const noCatchUp: Progress = { round: 1, goal: 0, isSlow: false, reached: 0 };

export const catchUpGuards = {
  isRoundOver: ({ context: { change, match } }: Seen) =>
    change?.newcomers.every((one) => (match[one] ?? 0) >= change.goal) === true,
  wasRoundSlow: ({ context }: Seen) => context.change?.isSlow === true,
  hasRoundsLeft: ({ context: { change, catchUpRounds } }: Seen) =>
    change !== null && change.round < catchUpRounds,
  /** Nothing has come since the timer was last set: they are down, or cut off. */
  standStill: ({ context }: Seen) => reachedBy(context) === context.change?.reached,
};

export const catchUpActions = {
  watchCatchUp: restartTimer('catchUpTimeout', 'CATCH_UP_TIMEOUT'),
  stopCatchUp: base.cancel('catchUpTimeout'),
  noteSlowRound: base.assign(({ context }) =>
    context.change === null
      ? {}
      : { change: { ...context.change, isSlow: true, reached: reachedBy(context) } },
  ),
  beginCatchUpRound: base.assign(({ context }) => {
    const { change, log } = context;
    if (change === null) return {};
    const reached = reachedBy(context);
    return {
      change: { ...change, round: change.round + 1, goal: lastIndex(log), isSlow: false, reached },
    };
  }),
  answerGivenUp: base.emit(({ context: { change } }) =>
    answer(change ?? { client: null, serial: 0 }, 'given up'),
  ),
};

/** In a leader, when the timer of a round fires. */
export const catchUpTransitions = [
  { guard: 'standStill', actions: ['answerGivenUp', 'endChange'] },
  { actions: ['noteSlowRound', 'watchCatchUp'] },
] as const;

function reachedBy({ change, match }: ServerContext): number {
  return (change?.newcomers ?? []).reduce((sum, one) => sum + (match[one] ?? 0), 0);
}
