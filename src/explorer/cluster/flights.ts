/** Follows each message from the step that sends it to the step that delivers or drops it. */
import type { Executed } from '../../model/index.ts';
import type { Envelope, RoutedEnvelope } from '../../model/node/node.ts';
import type { Drop } from '../../model/relation/decision.ts';
import { toArray } from '../../model/system/long-links.ts';
import { isQueue, laneOf, mayBeLost, sameEnvelope } from '../../model/system/network.ts';
import { messageLabel } from '../../reports/diagrams/display-labels.ts';
import { formatMessage, truncateText } from '../../reports/story/words.ts';
import type { ExplorerSession, Visit } from '../session.ts';
import type { Flight } from './protocol.ts';

interface SentMessage {
  readonly id: string;
  readonly step: number;
  readonly envelope: RoutedEnvelope;
}

/** The effect of a step on the messages in flight. */
interface Traffic {
  /** The messages in flight after the step, oldest first. */
  readonly inFlight: readonly SentMessage[];
  readonly sent: readonly SentMessage[];
  readonly ended: SentMessage | undefined;
}

const trafficCache = new WeakMap<Visit, Traffic>();
/**
 * The number of steps for which an undelivered message is shown on a network with `order: 'set'`, which keeps every
 * message forever.
 */
const stepsOnSetNetwork = 3;

/** The messages that are in flight at any step from `first` to `last`. */
export function flightsBetween(
  session: ExplorerSession,
  times: readonly number[],
  first: number,
  last: number,
): readonly Flight[] {
  const { nodes, network } = session.instance;
  const traffic = trafficOf(session);
  const endStepById = new Map<string, number>();
  const visible = new Set(traffic[first]?.inFlight);
  for (let step = first + 1; step < traffic.length; step++) {
    const { sent, ended } = traffic[step] as Traffic;
    for (const sentMessage of sent) if (sentMessage.step <= last) visible.add(sentMessage);
    if (ended !== undefined) endStepById.set(ended.id, step);
  }
  const moment = (step: number) => ({ step, atUs: times[step] ?? times.at(-1) ?? 0 });
  const isSetNetwork = network.order === 'set';
  return [...visible].map(({ id, step, envelope }): Flight => {
    const { source, target, message } = envelope;
    const end = endStepById.get(id) ?? (isSetNetwork ? step + stepsOnSetNetwork : undefined);
    return {
      id,
      from: nodes[source]?.id ?? '',
      to: nodes[target]?.id ?? '',
      label: truncateText(messageLabel(session.instance, message) ?? message.type, 24),
      details: formatMessage(message),
      sent: moment(step),
      ended: end === undefined ? undefined : moment(end),
      isStranded: !endStepById.has(id),
      canDrop: !isSetNetwork && mayBeLost(network, envelope),
    };
  });
}

/** The decision that drops the message at the current step; undefined if it is not in flight. */
export function dropOf(session: ExplorerSession, id: string): Drop | undefined {
  const { instance, path, position } = session;
  const envelope = trafficOf(session)[position]?.inFlight.find(
    (sentMessage) => sentMessage.id === id,
  )?.envelope;
  if (envelope === undefined) return undefined;
  const { from, to, message } = envelope;
  const drop: Drop = { type: 'drop', from, to, message, cause: 'loss' };
  if (!isQueue(instance.network) || instance.network.loses !== 'any') return drop;
  const queue = linkOf(session, path[position] as Visit, envelope);
  return { ...drop, position: queue.findIndex((queued) => sameEnvelope(queued, envelope)) };
}

function trafficOf(session: ExplorerSession): readonly Traffic[] {
  let previousInFlight: readonly SentMessage[] = [];
  return session.path.map((visit, step) => {
    const traffic = trafficCache.get(visit) ?? trafficAt(session, step, previousInFlight);
    trafficCache.set(visit, traffic);
    previousInFlight = traffic.inFlight;
    return traffic;
  });
}

function trafficAt(
  session: ExplorerSession,
  step: number,
  previousInFlight: readonly SentMessage[],
): Traffic {
  const visit = session.path[step] as Visit;
  const decision = visit.entry?.decision;
  const sent: SentMessage[] = [];
  let inFlight = [...previousInFlight];
  let ended: SentMessage | undefined;
  let effects: readonly Executed[] = visit.entry?.effects ?? session.start;
  if (decision?.type === 'deliver' || decision?.type === 'drop') {
    ended = previousInFlight.find(({ envelope }) => sameEnvelope(envelope, decision));
    inFlight = inFlight.filter((sentMessage) => sentMessage !== ended);
    const envelope = ended?.envelope ?? toRoutedEnvelope(session, decision);
    if (ended === undefined) {
      // The message is no longer tracked as in flight, so this is a redelivery on a network that keeps delivered
      // messages.
      ended = { id: `${step} again`, step: step - 1, envelope };
      sent.push(ended);
    }
    if (decision.type === 'deliver' && decision.duplicate === true)
      effects = [{ type: 'send', envelope }, ...effects];
  }
  for (const [index, effect] of effects.entries()) {
    if (effect.type !== 'send') continue;
    const { envelope } = effect;
    const copies = inFlight.filter((sentMessage) =>
      sameEnvelope(sentMessage.envelope, envelope),
    ).length;
    // The checker, and networks with `order: 'set'`, merge a sent message with an identical one that is already in
    // flight.
    const isMerged =
      copies > 0 &&
      linkOf(session, visit, envelope).filter((queued) => sameEnvelope(queued, envelope)).length <=
        copies;
    if (isMerged) continue;
    const sentMessage = { id: `${step} ${index}`, step, envelope };
    sent.push(sentMessage);
    inFlight.push(sentMessage);
  }
  return { inFlight, sent, ended };
}

function toRoutedEnvelope(
  { instance }: ExplorerSession,
  { from, to, message }: Envelope,
): RoutedEnvelope {
  const [source, target] = [instance.placeOf(from).node, instance.placeOf(to).node];
  return { from, to, message, source, target };
}

function linkOf({ instance }: ExplorerSession, { state }: Visit, envelope: RoutedEnvelope) {
  return toArray(state.flight[laneOf(instance.network, envelope)]?.[envelope.target] ?? []);
}
