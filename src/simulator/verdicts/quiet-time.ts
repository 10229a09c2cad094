/** How long a stored run must be undisturbed to count as stuck. For a new run, continuation.ts decides. */
import type { Decision } from '../../model/relation/decision.ts';
import type { Instance } from '../../model/system/instance.ts';
import { directDelaysMs } from '../topology/declared-timers.ts';

/** The time that a run file of version 0.1.0, which records no outcome, must show for its run to count as stuck. */
export function quietMs(instance: Instance): number {
  return 5 * Math.max(200, ...directDelaysMs(instance));
}

/** Whether the decision is a fault to recover from, or a new request. */
export function isDisturbance(decision: Decision): boolean {
  switch (decision.type) {
    case 'drop':
      // A drop caused by a partition or a crashed node is not a new disturbance.
      return decision.cause === 'loss' || decision.cause === 'overflow';
    case 'deliver':
    case 'fire':
    case 'choose':
    case 'durable':
      return false;
    default:
      return true;
  }
}
