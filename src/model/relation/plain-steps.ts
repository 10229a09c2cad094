/**
 * `apply` and `initialState` as the package exports them. The returned states are plain data, which can be cloned and
 * sent to another thread. Internally, links with many messages become arrays only when they are read (long-links.ts).
 */
import type { Instance } from '../system/instance.ts';
import { toArray } from '../system/long-links.ts';
import type { State } from '../system/state.ts';
import type { Decision } from './decision.ts';
import * as relation from './relation.ts';

/** Returns the initial state of the system, in which every node has started, in declared order. */
export function initialState(
  instance: Instance,
  options: relation.StartOptions = {},
): relation.Step {
  return toPlainStep(relation.initialState(instance, options));
}

/**
 * Applies a decision. Throws a {@link UserError} if the decision is not enabled in this state: the message is not in
 * flight, the timer is not armed, the node is down or blocked, or an immediate choice has to be taken first.
 */
export function apply(
  instance: Instance,
  state: State,
  decision: Decision,
  options: relation.ApplyOptions = {},
): relation.Step {
  return toPlainStep(relation.apply(instance, state, decision, options));
}

function toPlainStep(step: relation.Step): relation.Step {
  const { state } = step;
  if (state.flight.every((lane) => lane.every((link) => toArray(link) === link))) return step;
  return { ...step, state: { ...state, flight: state.flight.map((lane) => lane.map(toArray)) } };
}
