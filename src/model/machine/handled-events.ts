/** The events that a machine handles: those for which some state has a transition. */
import type { AnyStateMachine, AnyStateNode } from 'xstate';

const handledEventCache = new WeakMap<AnyStateMachine, ReadonlySet<string>>();

/**
 * The event types that the machine has transitions for, including wildcards such as `*` and `order.*`. Cached per
 * machine.
 */
function handledEvents(machine: AnyStateMachine): ReadonlySet<string> {
  let events = handledEventCache.get(machine);
  if (events === undefined) {
    const eventTypes = new Set<string>();
    const visit = (node: AnyStateNode): void => {
      for (const name of node.transitions.keys()) eventTypes.add(name);
      for (const child of Object.values(node.states)) visit(child);
    };
    visit(machine.root as AnyStateNode);
    events = eventTypes;
    handledEventCache.set(machine, events);
  }
  return events;
}

/** Whether some state of the machine has a transition for events of that type. */
export function handlesEvent(machine: AnyStateMachine, type: string): boolean {
  const events = handledEvents(machine);
  if (events.has(type) || events.has('*')) return true;
  for (const name of events)
    if (name.endsWith('.*') && `${type}.`.startsWith(name.slice(0, -1))) return true;
  return false;
}

/** The handled events, without those that XState generates for delays and final states. */
export function userEvents(machine: AnyStateMachine): readonly string[] {
  return [...handledEvents(machine)].filter((name) => !name.startsWith('xstate.'));
}
