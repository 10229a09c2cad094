/**
 * Timers that start anew: the old one is cancelled first. XState adds a timer at each `raise` with a delay,
 * also where one of the same id is armed already.
 */
import { base, type ServerEvent } from './state.ts';

type Delay =
  | 'electionTimeout'
  | 'shortestTimeout'
  | 'quorumTimeout'
  | 'catchUpTimeout'
  | 'transferTimeout';

type Timeout = Extract<ServerEvent, { readonly type: `${string}_TIMEOUT` | 'LEADER_SILENT' }>;

/** The event comes when the delay has passed since now, and not before. */
export const restartTimer = (delay: Delay, type: Timeout['type']) =>
  base.enqueueActions(({ enqueue }) => {
    enqueue.cancel(delay);
    enqueue.raise({ type }, { delay, id: delay });
  });

/** The leader was heard just now; it is missed when the shortest election timeout has passed without it. */
export const restartLeaderTimeout = restartTimer('shortestTimeout', 'LEADER_SILENT');
