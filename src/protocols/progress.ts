/** What counts as progress in a protocol. */

/**
 * The `progress` of a protocol whose ballots, views or epochs keep rising in a livelock. Its data then says nothing, so
 * only a new state of a process or a new operation counts.
 */
export const statesOnly = (): null => null;

/**
 * Whether a scheduler decision can crash a node: between steps, within one, or by a failed write. If a goal asks nothing
 * of a node that is down, the path to it must do without these, or it could end the waiting by crashing the waiter.
 */
export const isCrash = (decision: object): boolean =>
  ('type' in decision && (decision.type === 'crash' || decision.type === 'failWrite')) ||
  'crashAfter' in decision;
