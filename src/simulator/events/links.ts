/**
 * Computes arrival times. A link is a FIFO queue followed by a propagation delay: a message departs after the earlier
 * messages and its own transmission time, and arrives one latency later.
 */
import type { Distribution } from '../../model/data/distribution.ts';
import { encodedSize } from '../../model/data/encoded-size.ts';
import { suggestion, UserError } from '../../model/data/errors.ts';
import { formatValue } from '../../model/data/fields.ts';
import type { Message, NodeId } from '../../model/machine/effects.ts';
import type { RoutedEnvelope } from '../../model/node/node.ts';
import type { PacketLossFault } from '../../model/situation/faults.ts';
import { type LinkRule, regionalDistribution } from '../../model/situation/latency.ts';
import type { Instance } from '../../model/system/instance.ts';
import { isQueue, keepsDelivered, laneOf, mayBeLost } from '../../model/system/network.ts';
import type { LinkFaults } from '../faults/active-faults.ts';
import type { InertFaults } from '../faults/inert-faults.ts';
import type { Streams } from '../kernel/random.ts';
import { sample, toMicroseconds } from '../kernel/sampling.ts';
import type { RunSettings } from '../run-settings.ts';
import { placedOn } from './placement.ts';

/** A directed link between two nodes. */
interface Link {
  readonly name: string;
  readonly latency: Distribution;
  /** The random stream of its latencies. */
  readonly draw: () => number;
  readonly msPerByte: number;
  readonly capacity: number;
  readonly fifo: boolean;
  /** The departure times of the queued messages, in microseconds. */
  readonly departuresUs: number[];
  lastArrival: number;
}

type ResolvedRule = LinkRule & { readonly latency: Distribution };

type SendResult = { readonly at: number; readonly overflows: boolean };

/** The links of a run, with their transmission queues. */
export class Links {
  readonly #instance: Instance;
  readonly #settings: RunSettings;
  readonly #streams: Streams;
  readonly #inert: InertFaults;
  readonly #links: (Link | undefined)[] = [];
  /** On a FIFO network, the arrival time of the last message of each queue. */
  readonly #lastArrivalByQueue = new Map<number, number>();

  constructor(instance: Instance, settings: RunSettings, streams: Streams, inert: InertFaults) {
    this.#inert = inert;
    this.#instance = instance;
    this.#settings = settings;
    this.#streams = streams;
  }

  /** Whether the queue of some link can be full. */
  get haveCapacities(): boolean {
    return this.#settings.links.some(({ capacity }) => capacity !== undefined);
  }

  /** The link's name, `a->b`, which also names its random streams. */
  name(source: number, target: number): string {
    return this.#link(source, target).name;
  }

  /** The time at which a message sent now arrives, or is dropped if the link's queue is full. */
  send(envelope: RoutedEnvelope, now: number, faults?: LinkFaults): SendResult {
    const { source, target } = envelope;
    const { network } = this.#instance;
    const link = this.#link(source, target);
    if (link.msPerByte > 0) {
      while (link.departuresUs[0] !== undefined && link.departuresUs[0] <= now)
        link.departuresUs.shift();
      if (link.departuresUs.length >= link.capacity && mayBeLost(network, envelope))
        return { at: this.#orderedArrival(envelope, link, now), overflows: true };
    }
    const departure = link.msPerByte > 0 ? this.#departureTime(envelope, link, now) : now;
    let latency = sample(link.latency, link.draw);
    if (faults !== undefined) {
      for (const delay of faults.delays)
        latency += this.#streams.duration('delay', link.name, delay);
      if (faults.delays.length > 0) this.#inert.touchMessage('delay', envelope);
      for (const fault of faults.packetLosses) {
        const delay = this.#retransmissionDelay(fault, link);
        if (delay > 0) this.#inert.touch(fault);
        latency += delay;
      }
    }
    return { at: this.#orderedArrival(envelope, link, departure + latency), overflows: false };
  }

  /**
   * The delay caused by packet loss. As in Linux TCP, the retransmission timeout starts at 200 ms by default and
   * doubles, for at most 15 retries (`tcp_retries2`).
   */
  #retransmissionDelay(
    { probability, resendAfterMs = 200 }: PacketLossFault,
    { name }: Link,
  ): number {
    let delay = 0;
    let timeoutUs = toMicroseconds(resendAfterMs);
    for (let attempt = 0; attempt < 15; attempt++) {
      if (this.#streams.draw('packet loss', name) >= probability) break;
      delay += timeoutUs;
      timeoutUs *= 2;
    }
    return delay;
  }

  #departureTime({ message }: RoutedEnvelope, link: Link, now: number): number {
    const bytes = bytesOf(message, this.#settings);
    const idleAt = Math.max(now, link.departuresUs.at(-1) ?? 0);
    const departure = idleAt + Math.round(bytes * link.msPerByte * 1000);
    link.departuresUs.push(departure);
    return departure;
  }

  /** On an ordered network, no message overtakes an earlier one. */
  #orderedArrival(envelope: RoutedEnvelope, link: Link, arrival: number): number {
    const { network, nodes } = this.#instance;
    if (isQueue(network)) {
      const queue = laneOf(network, envelope) * nodes.length + envelope.target;
      const at = Math.max(arrival, this.#lastArrivalByQueue.get(queue) ?? 0);
      this.#lastArrivalByQueue.set(queue, at);
      return at;
    }
    if (!link.fifo) return arrival;
    link.lastArrival = Math.max(arrival, link.lastArrival);
    return link.lastArrival;
  }

  #link(source: number, target: number): Link {
    const { nodes } = this.#instance;
    const index = source * nodes.length + target;
    let link = this.#links[index];
    if (link === undefined) {
      const [from, to] = [nodes[source]?.id ?? '', nodes[target]?.id ?? ''];
      link = linkBetween(
        from,
        to,
        linkRuleBetween(this.#instance, from, to, this.#settings),
        this.#streams,
      );
      this.#links[index] = link;
    }
    return link;
  }
}

/** The size of a message in bytes: as declared in `messageBytes`, or else the size of its canonical JSON in UTF-8. */
export function bytesOf(
  message: Message,
  { messageBytes }: Pick<RunSettings, 'messageBytes'>,
): number {
  // A message type may have the name of an inherited property, such as `constructor`.
  const declared = Object.hasOwn(messageBytes, message.type)
    ? messageBytes[message.type]
    : undefined;
  return declared ?? encodedSize(message);
}

/** The rules that apply to a link, combined, with its latency. */
export function linkRuleBetween(
  instance: Instance,
  from: NodeId,
  to: NodeId,
  { latency, links }: RunSettings,
): ResolvedRule {
  let rule: LinkRule = {};
  for (const candidate of links)
    if (matchesNode(candidate.from, from) && matchesNode(candidate.to, to))
      rule = { ...rule, ...candidate };
  const distribution =
    rule.latency ??
    (latency.kind === 'regions'
      ? regionalDistribution(placedOn(instance, latency), from, to)
      : latency);
  return { ...rule, latency: distribution };
}

function linkBetween(from: NodeId, to: NodeId, rule: ResolvedRule, streams: Streams): Link {
  if (rule.capacity !== undefined && (rule.msPerByte ?? 0) === 0)
    throw new UserError(
      `the link from ${from} to ${to} has a capacity of ${rule.capacity} and no msPerByte, so messages leave at once and its queue never fills; give it a bandwidth`,
      'invalid-system',
    );
  const name = `${from}->${to}`;
  return {
    name,
    latency: rule.latency,
    draw: streams.stream('latency', name),
    msPerByte: rule.msPerByte ?? 0,
    capacity: rule.capacity ?? Number.POSITIVE_INFINITY,
    fifo: rule.fifo ?? false,
    departuresUs: [],
    lastArrival: 0,
  };
}

function matchesNode(selector: LinkRule['from'], node: NodeId): boolean {
  return (
    selector === undefined ||
    selector === node ||
    (Array.isArray(selector) && selector.includes(node))
  );
}

/**
 * Throws a {@link UserError} for a link rule with an unknown node or an invalid number, and for a latency that
 * assigns no region to a node.
 */
export function validateLinks(instance: Instance, settings: RunSettings): void {
  const { latency, links, messageBytes } = settings;
  const { network, nodes } = instance;
  if (latency.kind === 'regions') {
    const placed = placedOn(instance, latency);
    for (const node of Object.keys(placed.places)) instance.node(node);
    for (const { id } of nodes) regionalDistribution(placed, id, id);
  }
  for (const [index, rule] of links.entries()) {
    const reject = (message: string): never => {
      throw new UserError(`link rule ${index + 1}: ${message}`, 'invalid-system');
    };
    for (const key of Object.keys(rule))
      if (!ruleKeys.includes(key)) reject(`there is no field "${key}"${suggestion(key, ruleKeys)}`);
    for (const id of [rule.from ?? [], rule.to ?? []].flat()) instance.node(id);
    const { msPerByte = 0, capacity = 1, fifo } = rule;
    if (!(Number.isFinite(msPerByte) && msPerByte >= 0))
      reject(
        `msPerByte is ${formatValue(msPerByte)}; it must be a number of milliseconds, zero or more`,
      );
    if (!(Number.isInteger(capacity) && capacity >= 1))
      reject(
        `the capacity is ${formatValue(capacity)}; it must be a whole number of messages, 1 or more`,
      );
    if (rule.capacity !== undefined && keepsDelivered(network))
      reject(`a ${network.order} network has no queues; leave the capacity out`);
    if (fifo === false && isQueue(network))
      reject(`the network is ${network.order}, which keeps the order of messages; leave fifo out`);
  }
  for (const [type, bytes] of Object.entries(messageBytes))
    if (!(Number.isFinite(bytes) && bytes >= 0))
      throw new UserError(
        `messageBytes of ${type} is ${formatValue(bytes)}; it must be a number of bytes, zero or more`,
        'invalid-system',
      );
}

const ruleKeys = ['from', 'to', 'latency', 'msPerByte', 'capacity', 'fifo'];
