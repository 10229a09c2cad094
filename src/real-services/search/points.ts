/** Which events of the simulator are points of a schedule, and what each of them is. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import { apply } from '../../model/relation/relation.ts';
import type { Simulation } from '../../simulator/events/simulation.ts';
import type { PendingEvent } from '../../simulator/kernel/pending.ts';
import type { FileCall } from '../node/protocol.ts';
import { classify, isWork } from '../node/roles.ts';
import type { Segment } from '../node/tcp-state.ts';
import type { Step } from './plan.ts';

export type PointEvent = Extract<PendingEvent, { readonly kind: 'arrival' | 'timer' | 'choice' }>;

/** Acknowledgements, and the opening and closing of connections and sessions, are no points. */
export function isPoint(event: PendingEvent): event is PointEvent {
  if (event.kind === 'timer') return event.timer.event.type === 'timer.work';
  if (event.kind === 'choice') return event.choice.event.type === 'CHOOSE';
  return event.kind === 'arrival' && isWork(classify(event.envelope.message));
}

/** One direction of the connection of a message. Any other event stands for itself. */
export const linkOf = (event: PointEvent): unknown =>
  event.kind === 'arrival'
    ? `${event.envelope.source} ${(event.envelope.message as Segment).tcp.source}`
    : event;

/** A retransmission has the identity of its original. */
export const identityOf = (event: PointEvent): unknown =>
  event.kind === 'arrival'
    ? `${linkOf(event)} ${(event.envelope.message as Segment).tcp.seq}`
    : event;

/** `others` are the events that are ready too. */
export function stepOf(
  event: PointEvent,
  others: readonly PointEvent[],
  simulation: Simulation,
): Step {
  if (event.kind === 'arrival') {
    const { from, to, source, message } = event.envelope;
    const { data = '', source: sender, target = '' } = (message as Segment).tcp;
    return {
      kind: 'message',
      from: nodeOfAddress(from),
      to: nodeOfAddress(to),
      name: message.type,
      ...classify(message),
      data,
      ends: [sender, target],
      hasSiblings: others.some(
        (other) => other.kind === 'arrival' && other.envelope.source === source,
      ),
    };
  }
  const node = simulation.instance.nodes[event.node]?.id ?? '';
  const step = { from: node, to: node, data: '' };
  if (event.kind === 'timer') {
    const { file } = event.timer.event as { readonly file?: FileCall };
    return file ? { ...step, kind: 'file', ...file } : { ...step, kind: 'commit', name: 'commit' };
  }
  return { ...step, kind: 'choice', name: 'choice', alternatives: differing(event, simulation) };
}

/** `choose([false, false, false, true])` has two different alternatives. */
function differing(
  { node, choice: { process, alternatives } }: Extract<PendingEvent, { readonly kind: 'choice' }>,
  { instance, state, now }: Simulation,
): number[] {
  const results = alternatives.map((event) => {
    const step = apply(instance, state, { type: 'choose', process, event, now: now / 1000 });
    const contexts = step.state.nodes[node]?.running.map(({ state }) => state.snapshot.context);
    return JSON.stringify([contexts, step.effects.filter(({ type }) => type !== 'step')]);
  });
  return results.flatMap((result, index) => (results.indexOf(result) === index ? index : []));
}
