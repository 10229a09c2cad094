/** The labels of a machine's transitions, in the notation of UML: `EVENT, OTHER [guard]`. */
import type { AnyStateNode, AnyTransitionDefinition, StateValue } from 'xstate';
import { combinatorChecks } from '../../model/machine/instructions.ts';

/** An event, and the guards that must all be true. An eventless transition has the empty event. */
export interface Trigger {
  readonly event: string;
  readonly conjuncts: readonly string[];
}

interface GuardObject {
  readonly type?: string;
  readonly params?: unknown;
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
  if (transition.guard !== undefined)
    return { event, conjuncts: conjunctsOf(transition.guard, transition.source) };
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

function conjunctsOf(guard: unknown, state: AnyStateNode): readonly string[] {
  const { check, guards = [] } = guard as GuardObject;
  return check === combinatorChecks.and
    ? guards.flatMap((each) => conjunctsOf(each, state))
    : [guardText(guard, state)];
}

function guardText(guard: unknown, state: AnyStateNode): string {
  if (typeof guard === 'string') return guard;
  const { check, guards, stateValue } = guard as GuardObject;
  if (stateValue !== undefined) return `in ${pathsOf(stateValue).join(', ')}`;
  if (guards === undefined) return nameOf(guard as GuardObject, state);
  if (check === combinatorChecks.not) return `not ${guardText(guards[0], state)}`;
  return `(${guards.map((each) => guardText(each, state)).join(check === combinatorChecks.or ? ' or ' : ' and ')})`;
}

/** Has parameters only if they tell the guard from another one of its state. */
function nameOf({ type, params }: GuardObject, { always = [], transitions }: AnyStateNode): string {
  const text = parametersText(params);
  const differs = (guard: unknown = {}): boolean => {
    const other = guard as GuardObject;
    return (
      other.guards?.some(differs) ?? (other.type === type && parametersText(other.params) !== text)
    );
  };
  const isAmbiguous =
    text !== '' && [always, ...transitions.values()].flat().some(({ guard }) => differs(guard));
  return (type ?? unnamed) + (isAmbiguous ? text : '');
}

/** `(role: owner)`. Parameters that a function computes are left out. */
function parametersText(params: unknown): string {
  if (params === undefined || typeof params === 'function') return '';
  const textOf = (value: unknown, depth: number): string => {
    if (typeof value === 'function') return '…';
    if (typeof value !== 'object' || value === null) return String(value);
    if (depth > 2) return '…';
    const fields = Object.entries(value).map(
      ([key, inner]) => (Array.isArray(value) ? '' : `${key}: `) + textOf(inner, depth + 1),
    );
    return depth === 0 ? fields.join(', ') : `(${fields.join(', ')})`;
  };
  return `(${textOf(params, 0)})`;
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
