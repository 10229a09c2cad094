/**
 * Restartable timers. The old timer is cancelled first, because XState adds a timer for each delayed `raise`, even if
 * one with the same id is pending.
 */
import { type ServerEvent, serverSetup } from './state.ts';

type Delay =
  'electionTimeout' | 'shortestTimeout' | 'quorumTimeout' | 'catchUpTimeout' | 'transferTimeout';

type Timeout = Extract<ServerEvent, { readonly type: `${string}_TIMEOUT` | 'LEADER_SILENT' }>;

/** Raises the event after the delay, counted from now. */
export const restartTimer = (delay: Delay, type: Timeout['type']) =>
  serverSetup.enqueueActions(({ enqueue }) => {
    enqueue.cancel(delay);
    enqueue.raise({ type }, { delay, id: delay });
  });

/**
 * Restarts the timer that detects a silent leader, on each message from it. It fires after the minimum election
 * timeout.
 */
export const restartLeaderTimeout = restartTimer('shortestTimeout', 'LEADER_SILENT');
