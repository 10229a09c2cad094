/** Decides whether a message can be delivered or has to wait; see IdleDelivery. */

import { haveSameKeyOrder } from '../data/plain-data.ts';
import type { Envelope, NodeDefinition, NodeState } from '../node/node.ts';
import { definitionOf, eventOf, findProcess } from '../node/node.ts';
import type { NodeRun } from '../node/node-run.ts';
import { isHistoryMark } from '../system/client-history.ts';
import type { Instance } from '../system/instance.ts';
import { nodeKey } from './state-key.ts';

/**
 * Why the message has to wait in this state of the node, or undefined if it can be delivered. `envelope` can be
 * the decision, with its reading of the clock. `run` computes the delivery; it is called only if the result matters.
 */
export function idleReason(
  { network, observer, hasHistory }: Pick<Instance, 'network' | 'observer' | 'hasHistory'>,
  definition: NodeDefinition,
  before: NodeState,
  envelope: Envelope & { readonly now?: number | undefined },
  run: () => NodeRun,
): string | undefined {
  if (network.idle === 'consume') return undefined;
  if (network.idle === 'wait')
    return acceptsMessage(definition, before, envelope, envelope.now)
      ? undefined
      : `${envelope.to} has no transition for it now, so it waits`;
  const { node, effects } = run();
  const hasEffect = effects.some(
    (effect) =>
      effect.type === 'send' ||
      // Restarting a timer counts as an effect: the state is unchanged, but the timer fires later.
      effect.type === 'arm' ||
      (effect.type === 'mark' &&
        (observer !== undefined || (hasHistory && isHistoryMark(effect.name)))),
  );
  if (hasEffect || (node !== before && hasChanged(before, node))) return undefined;
  return `it would change nothing at ${envelope.to}, so it waits`;
}

/**
 * Whether the node's state has changed. Key order counts too, since an LRU cache may keep its entries in order of use.
 */
function hasChanged(before: NodeState, after: NodeState): boolean {
  const contexts = ({ running }: NodeState) => running.map(({ state }) => state.snapshot.context);
  return nodeKey(before) !== nodeKey(after) || !haveSameKeyOrder(contexts(before), contexts(after));
}

function acceptsMessage(
  definition: NodeDefinition,
  node: NodeState,
  envelope: Envelope,
  now: number | undefined,
): boolean {
  const running = findProcess(node, envelope.to);
  if (running === undefined) return false;
  const { stepper } = definitionOf(definition, envelope.to);
  return stepper.takes(running.state, eventOf(definition, envelope), now);
}
