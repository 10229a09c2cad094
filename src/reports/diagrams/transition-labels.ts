/** The labels of a machine's transitions, in the notation of UML: `EVENT, OTHER [guard]`. */
import type { AnyTransitionDefinition, StateValue } from 'xstate';
import { combinatorChecks } from '../../model/machine/instructions.ts';

/** An event, and the guards that must all be true. An eventless transition has the empty event. */
export interface Trigger {
  readonly event: string;
  readonly conjuncts: readonly string[];
}

interface GuardObject {
  readonly type?: string;
  readonly check?: unknown;
  readonly guards?: readonly unknown[];
  readonly stateValue?: StateValue;
}

/** Stands for an inline guard. The name of its function would change with bundling. */
const unnamed = 'a condition';

/** `rivals` are tried before the transition and lead elsewhere. They are all that restricts one without a guard. */
export function triggerOf(
  transition: AnyTransitionDefinition,
  rivals: readonly AnyTransitionDefinition[] = [],
): Trigger {
  const event = eventOf(transition);
  if (transition.guard !== undefined) return { event, conjuncts: conjunctsOf(transition.guard) };
  if (rivals.length === 0) return { event, conjuncts: [] };
  const guard = rivals.length === 1 && rivals[0]?.guard;
  return { event, conjuncts: [typeof guard === 'string' ? `not ${guard}` : 'else'] };
}

/** The lines of one arrow. Each event is named once, and events with the same guard share a line. */
export function mergedLabels(triggers: readonly Trigger[]): readonly string[] {
  const lines = new Map<string, { readonly events: string[]; readonly guard: string }>();
  for (const event of new Set(triggers.map((trigger) => trigger.event))) {
    const guard = disjunction(triggers.filter((trigger) => trigger.event === event));
    const key = `${event === ''} ${guard}`;
    const line = lines.get(key) ?? { events: [], guard };
    line.events.push(event);
    lines.set(key, line);
  }
  return [...lines.values()].map(
    ({ events, guard }) =>
      `${events.join(', ')}${guard && ` [${guard}]`}`.trim() || (lines.size > 1 ? 'always' : ''),
  );
}

/** Simplifies by absorption: `a or (a and b)` is `a`. */
function disjunction(triggers: readonly Trigger[]): string {
  const implies = (left: Trigger, right: Trigger): boolean =>
    right.conjuncts.every((guard) => left.conjuncts.includes(guard));
  let weakest: readonly Trigger[] = [];
  for (const trigger of triggers)
    if (!weakest.some((kept) => implies(trigger, kept)))
      weakest = [...weakest.filter((kept) => !implies(kept, trigger)), trigger];
  return weakest
    .map(({ conjuncts }) => {
      const text = conjuncts.join(' and ');
      if (conjuncts.length === 1) return text.replace(/^\((.*)\)$/, '$1');
      return weakest.length > 1 ? `(${text})` : text;
    })
    .join(' or ');
}

function conjunctsOf(guard: unknown): readonly string[] {
  const { check, guards = [] } = guard as GuardObject;
  return check === combinatorChecks.and ? guards.flatMap(conjunctsOf) : [guardText(guard)];
}

function guardText(guard: unknown): string {
  if (typeof guard === 'string') return guard;
  const { type, check, guards, stateValue } = guard as GuardObject;
  if (stateValue !== undefined) return `in ${pathsOf(stateValue).join(', ')}`;
  if (guards === undefined) return type ?? unnamed;
  if (check === combinatorChecks.not) return `not ${guardText(guards[0])}`;
  return `(${guards.map(guardText).join(check === combinatorChecks.or ? ' or ' : ' and ')})`;
}

const pathsOf = (value: StateValue = {}): readonly string[] =>
  typeof value === 'string'
    ? [value]
    : Object.entries(value).flatMap(([key, inner]) => {
        const paths = pathsOf(inner);
        return paths.length === 0 ? key : paths.map((path) => `${key}.${path}`);
      });

/** XState's own events become `after 100`, `done`, and for an invoked actor `charge done` or `charge error`. */
function eventOf(transition: AnyTransitionDefinition): string {
  const { eventType, source } = transition;
  if ('delay' in transition) return `after ${transition.delay}`;
  if (eventType === `xstate.done.state.${source.id}`) return 'done';
  const [, outcome, id] = /^xstate\.(done|error|snapshot)\.(?:actor\.)?(.*)$/.exec(eventType) ?? [];
  const actor = source.invoke.find((invoked) => invoked.id === id);
  if (actor === undefined) return eventType;
  const isNamed = typeof actor.src === 'string' && !actor.src.startsWith('xstate.');
  if (source.invoke.length > 1 && !(isNamed && id?.endsWith(source.id))) return `${id} ${outcome}`;
  return isNamed ? `${actor.src} ${outcome}` : `${outcome}`;
}
