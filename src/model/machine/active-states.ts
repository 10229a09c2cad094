/**
 * The order of the active states in a snapshot, where it matters. XState lists active states in the order of their
 * entry. When `always` transitions of several parallel regions are enabled together, XState takes them in that
 * order; if two of them conflict, only the first is taken. So two snapshots with the same value, context and
 * history can behave differently.
 */
import type { AnyStateNode, AnyTransitionDefinition } from 'xstate';

const orderKeyCache = new WeakMap<readonly AnyStateNode[], string>();

/**
 * Returns the part of a state's key that encodes the order of the active states. Two orders get the same key if they
 * lead to the same behaviour in all later steps. Empty if the order does not matter.
 */
export function activeOrderKey(active: readonly AnyStateNode[]): string {
  let text = orderKeyCache.get(active);
  if (text === undefined) {
    text = isCompleteConfiguration(active)
      ? invertedPairs(active)
      : `!${active.map(({ id }) => id).join()}`;
    orderKeyCache.set(active, text);
  }
  return text;
}

/**
 * Whether the active states form a valid configuration: the parent of each is active, as is exactly one child of each
 * compound state and every region of each parallel state. XState can omit the parent after a transition to a history
 * state that has no history yet; that parent is then never exited.
 */
function isCompleteConfiguration(active: readonly AnyStateNode[]): boolean {
  return active.every((node) => {
    const { parent, type } = node;
    if (parent !== undefined && !active.includes(parent)) return false;
    const activeChildCount = active.filter((child) => child.parent === node).length;
    if (type === 'compound') return activeChildCount === 1;
    return type !== 'parallel' || activeChildCount === regionCount(node);
  });
}

function regionCount({ states }: AnyStateNode): number {
  return Object.values(states).filter(({ type }) => type !== 'history').length;
}

/** Pairs of states that were entered in the opposite of their declaration order, if that order matters. */
function invertedPairs(active: readonly AnyStateNode[]): string {
  const leaves = active.filter((node) => isLeaf(node) && eventlessTransitions(node).length > 0);
  const inverted: string[] = [];
  for (const [index, first] of leaves.entries())
    for (const second of leaves.slice(index + 1))
      if (first.order > second.order && doesOrderMatter(first, second))
        inverted.push(`${first.id}<${second.id}`);
  return inverted.sort().join();
}

/** Whether the state is a leaf. XState searches for `always` transitions from each active leaf upwards. */
function isLeaf({ type }: AnyStateNode): boolean {
  return type === 'atomic' || type === 'final';
}

const eventlessCache = new WeakMap<AnyStateNode, readonly AnyTransitionDefinition[]>();

/** The `always` transitions of a state and of its ancestors. */
function eventlessTransitions(node: AnyStateNode): readonly AnyTransitionDefinition[] {
  let transitions = eventlessCache.get(node);
  if (transitions === undefined) {
    const inherited = node.parent === undefined ? [] : eventlessTransitions(node.parent);
    transitions = [...(node.always ?? []), ...inherited];
    eventlessCache.set(node, transitions);
  }
  return transitions;
}

const orderMattersCache = new WeakMap<AnyStateNode, WeakMap<AnyStateNode, boolean>>();

/** Whether the result of transitions taken together from the two states can depend on their order. */
function doesOrderMatter(firstState: AnyStateNode, secondState: AnyStateNode): boolean {
  const cached = orderMattersCache.get(firstState)?.get(secondState);
  if (cached !== undefined) return cached;
  // Skip transitions of a common ancestor: both states select them, so their order does not matter.
  const firstTransitions = eventlessTransitions(firstState);
  const secondTransitions = eventlessTransitions(secondState);
  const matters = firstTransitions.some((transition) =>
    secondTransitions.some(
      (otherTransition) =>
        !(firstTransitions.includes(otherTransition) && secondTransitions.includes(transition)) &&
        ((transition.actions.length > 0 && otherTransition.actions.length > 0) ||
          mayConflict(transition, otherTransition)),
    ),
  );
  const cacheRow = orderMattersCache.get(firstState) ?? new WeakMap<AnyStateNode, boolean>();
  orderMattersCache.set(firstState, cacheRow.set(secondState, matters));
  return matters;
}

/**
 * Whether the transitions may conflict, that is, both exit a common state and XState takes whichever comes first.
 * Nested sources do not count, because XState always prefers the inner transition.
 */
function mayConflict(first: AnyTransitionDefinition, second: AnyTransitionDefinition): boolean {
  if (first.target === undefined || second.target === undefined) return false;
  if (isWithin(first.source, second.source) || isWithin(second.source, first.source)) return false;
  const firstDomain = transitionDomain(first);
  const secondDomain = transitionDomain(second);
  return isWithin(firstDomain, secondDomain) || isWithin(secondDomain, firstDomain);
}

/** A state that contains all states that the transition exits. */
function transitionDomain({ source, target, reenter }: AnyTransitionDefinition): AnyStateNode {
  const targets = (target ?? []) as readonly AnyStateNode[];
  const { root } = source.machine;
  // The target of a history state depends on the snapshot, so conservatively assume that any state may be exited.
  if (targets.some(({ type }) => type === 'history')) return root;
  if (!reenter && targets.every((targetState) => isWithin(targetState, source))) return source;
  let ancestor = source.parent;
  while (
    ancestor !== undefined &&
    !targets.every((targetState) => targetState !== ancestor && isWithin(targetState, ancestor))
  )
    ancestor = ancestor.parent;
  return ancestor ?? root;
}

function isWithin(node: AnyStateNode, ancestor: AnyStateNode | undefined): boolean {
  for (
    let current: AnyStateNode | undefined = node;
    current !== undefined;
    current = current.parent
  )
    if (current === ancestor) return true;
  return false;
}
