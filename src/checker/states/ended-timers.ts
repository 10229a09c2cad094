/**
 * The timers that a step ends: it fires them, cancels them, or starts them anew. What fairness owes to a timer it owes
 * only until then. Kept beside the labels of steps, since the same decision may end others in another state.
 */
import type { NodeState } from '../../model/node/node.ts';
import type { Decisions } from '../search/space.ts';

const known = new WeakMap<Decisions, readonly string[]>();
const none: readonly string[] = [];

/** The timers that the steps of this label end, as {@link timerKey}. */
export function endedBy(label: Decisions): readonly string[] {
  return known.get(label) ?? none;
}

/** The label, of whose steps it is now known which timers they end. */
export function ending<T extends Decisions>(label: T, timers: readonly string[]): T {
  if (timers.length > 0) known.set(label, timers);
  return label;
}

/** The key of a timer, unique in its node. */
export function timerKey(process: string, timer: string): string {
  return `${process}|${timer}`;
}

/** The timers of the node that are gone after a step, or that it has armed anew. */
export function endedTimers(
  before: NodeState,
  after: NodeState,
  armed: readonly string[],
): readonly string[] {
  const timers = timersOf(before);
  if (timers.length === 0) return none;
  const left = new Set(timersOf(after));
  for (const key of armed) left.delete(key);
  return timers.filter((key) => !left.has(key));
}

/** The armed timers of a node, as {@link timerKey}. */
export function timersOf({ running }: NodeState): readonly string[] {
  return running.flatMap(({ address, state }) =>
    state.timers.map(({ id }) => timerKey(address, id)),
  );
}
