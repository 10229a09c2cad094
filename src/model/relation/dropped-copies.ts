/** Finds the messages that a limit on copies has discarded in a step. */
import type { RoutedEnvelope } from '../node/node.ts';
import type { Instance } from '../system/instance.ts';
import { toArray } from '../system/long-links.ts';
import { keepsDelivered, laneOf, sameEnvelope } from '../system/network.ts';
import type { State } from '../system/state.ts';
import type { Step } from './relation.ts';

/** Each message of which the step has sent more copies than it has added to the network. */
export function droppedCopies(
  { network }: Instance,
  before: State,
  { state: after, effects }: Pick<Step, 'state' | 'effects'>,
): readonly RoutedEnvelope[] {
  if (keepsDelivered(network)) return [];
  const sent = effects.flatMap((effect) => (effect.type === 'send' ? [effect.envelope] : []));
  return sent.filter((envelope, at) => {
    const isCopy = (other: RoutedEnvelope) => sameEnvelope(other, envelope);
    if (sent.findIndex(isCopy) < at) return false;
    const countIn = ({ flight }: State) =>
      toArray(flight[laneOf(network, envelope)]?.[envelope.target] ?? []).filter(isCopy).length;
    return countIn(after) < countIn(before) + sent.filter(isCopy).length;
  });
}
