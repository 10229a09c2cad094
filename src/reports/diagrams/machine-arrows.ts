/** Reads the transitions of a machine as the arrows of its statechart. Every renderer draws these. */
import type { AnyStateNode, AnyTransitionDefinition as Transition } from 'xstate';
import { mergedLabels, type Trigger, triggerOf } from './transition-labels.ts';

interface Arrow {
  readonly from: AnyStateNode;
  readonly to: AnyStateNode;
  readonly labels: readonly string[];
}

/** An inherited label is repeated on an arrow from each substate only if that takes at most this many lines. */
const maxRepeatedLines = 8;

/**
 * One arrow for each source and target. A transition from a compound state to one of its own substates starts at each
 * child that inherits it. Where that would crowd the chart, it stays one arrow from the compound state.
 */
export function machineArrows(root: AnyStateNode): readonly Arrow[] {
  const arrows = new Map<AnyStateNode, Map<AnyStateNode, Trigger[]>>();
  const visit = (node: AnyStateNode): void => {
    for (const child of childrenOf(node)) visit(child);
    const own = transitionsOf(node);
    for (const to of new Set(own.flatMap(({ target = [] }) => target))) {
      const group = own.filter(({ target }) => target?.includes(to));
      const lines = mergedLabels(group.map((transition) => triggerAt(node, transition, to)));
      const heirs = group.map((transition) => heirsOf(transition, to));
      const isCrowded = new Set(heirs.flat()).size * lines.length > maxRepeatedLines;
      for (const [index, transition] of group.entries()) {
        const sources = heirs[index] ?? [];
        const isShared = isCrowded && !sources.includes(node);
        const exceptions = isShared
          ? childrenOf(node).filter((child) => isStable(child) && !sources.includes(child))
          : [];
        for (const from of isShared ? [node] : sources) {
          const targets = arrows.get(from) ?? new Map<AnyStateNode, Trigger[]>();
          targets.set(to, [
            ...(targets.get(to) ?? []),
            triggerAt(from, transition, to, exceptions),
          ]);
          arrows.set(from, targets);
        }
      }
    }
  };
  visit(root);
  return [...arrows]
    .sort(([left], [right]) => left.order - right.order)
    .flatMap(([from, targets]) =>
      [...targets].map(([to, triggers]) => ({ from, to, labels: mergedLabels(triggers) })),
    );
}

/** A state's own transitions, without those that follow an unguarded one for the same event. */
export function transitionsOf(node: AnyStateNode): readonly Transition[] {
  return [node.always ?? [], ...node.transitions.values()].flatMap((candidates) =>
    candidates.slice(0, candidates.findIndex(isUnguarded) + 1 || undefined),
  );
}

export const childrenOf = (node: AnyStateNode): readonly AnyStateNode[] =>
  Object.values(node.states);

export const isInside = ({ parent }: AnyStateNode, ancestor: AnyStateNode): boolean =>
  parent !== undefined && (parent === ancestor || isInside(parent, ancestor));

const isUnguarded = ({ guard }: Transition): boolean => guard === undefined;

/** A timer, an invoked actor and completion belong to the compound state itself. */
function heirsOf({ source, eventType }: Transition, to: AnyStateNode): readonly AnyStateNode[] {
  if (source.type !== 'compound' || !isInside(to, source) || eventType.startsWith('xstate.'))
    return [source];
  return childrenOf(source).filter((child) => passesOn(child, eventType));
}

/** Whether the running machine can stay in this state. */
function isStable(node: AnyStateNode): boolean {
  const { type, parent, always = [] } = node;
  if (type === 'history' || (type === 'final' && parent?.parent === undefined)) return false;
  const isTransient =
    always.some(isUnguarded) &&
    always.every(({ target }) =>
      target?.some((to) => to !== node && !isInside(to, node) && !isInside(node, to)),
    );
  return !isTransient;
}

/** Whether the event can reach the parent of this state while the state is active. */
function passesOn(node: AnyStateNode, event: string): boolean {
  if (!isStable(node) || candidatesOf(node, event).some(isUnguarded)) return false;
  const children = childrenOf(node).filter((child) => child.type !== 'history');
  // Each region looks for eventless transitions on its own, but one region that takes an event hides it.
  return children.length === 0 || (node.type === 'parallel' && event !== '')
    ? children.every((child) => passesOn(child, event))
    : children.some((child) => passesOn(child, event));
}

/** The transitions that a state tries for an event, in order: its own, then wildcards from the longest. */
function candidatesOf(
  { always = [], transitions }: AnyStateNode,
  event: string,
): readonly Transition[] {
  if (event === '') return always;
  const parts = event.split('.');
  const wildcards = parts.map((_, index) => `${parts.slice(0, parts.length - index).join('.')}.*`);
  return [...new Set([event, ...wildcards, '*'])].flatMap((key) => transitions.get(key) ?? []);
}

function triggerAt(
  from: AnyStateNode,
  transition: Transition,
  to: AnyStateNode,
  exceptions: readonly AnyStateNode[] = [],
): Trigger {
  const candidates = [...new Set([from, transition.source])].flatMap((node) =>
    candidatesOf(node, transition.eventType),
  );
  const earlier = candidates.slice(0, candidates.indexOf(transition));
  const rivals = earlier.filter(({ target }) => !target?.includes(to));
  const { event, conjuncts } = triggerOf(transition, rivals);
  return { event, conjuncts: [...conjuncts, ...exceptions.map(({ key }) => `not in ${key}`)] };
}
