/**
 * The order of the active states in a snapshot, where it matters. XState lists active states in the order of their
 * entry. When `always` transitions of several parallel regions are enabled together, XState takes them in that
 * order; if two of them conflict, only the first is taken. So two snapshots with the same value, context and
 * history can behave differently.
 */
import type { AnyStateNode, AnyTransitionDefinition } from 'xstate';

const orderKeyCache = new WeakMap<readonly AnyStateNode[], string>();

/**
 * The part of a state's key that encodes the order of the active states. Two orders get the same string if all later
 * steps are the same for both. Empty if the order does not matter.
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
 * Whether the active states form a valid configuration: each has its parent, and one child or all regions. XState can
 * leave out the parent after a transition to a history state that has no history yet; that parent is then never exited.
 */
function isCompleteConfiguration(active: readonly AnyStateNode[]): boolean {
  return active.every((node) => {
    const { parent, type } = node;
    if (parent !== undefined && !active.includes(parent)) return false;
    const activeChildCount = active.filter((one) => one.parent === node).length;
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
  let found = eventlessCache.get(node);
  if (found === undefined) {
    const inherited = node.parent === undefined ? [] : eventlessTransitions(node.parent);
    found = [...(node.always ?? []), ...inherited];
    eventlessCache.set(node, found);
  }
  return found;
}

const orderMattersCache = new WeakMap<AnyStateNode, WeakMap<AnyStateNode, boolean>>();

/** Whether the result of transitions taken together from the two states can depend on their order. */
function doesOrderMatter(one: AnyStateNode, other: AnyStateNode): boolean {
  const found = orderMattersCache.get(one)?.get(other);
  if (found !== undefined) return found;
  // Skip transitions of a common ancestor: both states select them, so their order does not matter.
  const all = eventlessTransitions(one);
  const others = eventlessTransitions(other);
  const matters = all.some((transition) =>
    others.some(
      (otherTransition) =>
        !(all.includes(otherTransition) && others.includes(transition)) &&
        ((transition.actions.length > 0 && otherTransition.actions.length > 0) ||
          mayConflict(transition, otherTransition)),
    ),
  );
  const cacheRow = orderMattersCache.get(one) ?? new WeakMap<AnyStateNode, boolean>();
  orderMattersCache.set(one, cacheRow.set(other, matters));
  return matters;
}

/** Whether the transitions conflict: both exit a common state. XState takes the inner one, else the first. */
function mayConflict(one: AnyTransitionDefinition, other: AnyTransitionDefinition): boolean {
  if (one.target === undefined || other.target === undefined) return false;
  if (isWithin(one.source, other.source) || isWithin(other.source, one.source)) return false;
  const left = transitionDomain(one);
  const otherDomain = transitionDomain(other);
  return isWithin(left, otherDomain) || isWithin(otherDomain, left);
}

/** A state that contains all states that the transition exits. */
function transitionDomain({ source, target, reenter }: AnyTransitionDefinition): AnyStateNode {
  const targets = (target ?? []) as readonly AnyStateNode[];
  const { root } = source.machine;
  // The target of a history state depends on the snapshot.
  if (targets.some(({ type }) => type === 'history')) return root;
  if (!reenter && targets.every((one) => isWithin(one, source))) return source;
  let ancestor = source.parent;
  while (
    ancestor !== undefined &&
    !targets.every((one) => one !== ancestor && isWithin(one, ancestor))
  )
    ancestor = ancestor.parent;
  return ancestor ?? root;
}

function isWithin(node: AnyStateNode, ancestor: AnyStateNode | undefined): boolean {
  for (let one: AnyStateNode | undefined = node; one !== undefined; one = one.parent)
    if (one === ancestor) return true;
  return false;
}
