/**
 * A persistent data structure for unordered links with many messages in flight, where copying the link for each send or
 * delivery would take linear time. All versions of a link share one array, in which each message records the range of
 * versions that contain it. Only the newest version updates the array in place; an older version is copied first. Disks
 * use the same technique (storage.ts).
 */
import type { Envelope, RoutedEnvelope } from '../node/node.ts';

type Link = readonly RoutedEnvelope[];

interface InFlightSpan {
  readonly envelope: RoutedEnvelope;
  readonly from: number;
  until: number;
}

/**
 * For one message, the version ranges in which its copies are in flight. The ranges before index `first` have ended.
 */
interface MessageSpans {
  readonly spans: InFlightSpan[];
  first: number;
}

interface SharedSpans {
  readonly spans: InFlightSpan[];
  /** The version ranges of the messages that are currently in flight, by message object. */
  readonly inFlight: Map<object, MessageSpans>;
  /** The newest version number. */
  last: number;
}

/** The minimum number of messages at which a link's versions share storage. Shorter links are faster to copy. */
const minSharedLength = 256;

export function isLong(link: Link): boolean {
  return link.length >= minSharedLength;
}

export function withMessage(link: Link, envelope: RoutedEnvelope): Link {
  const { shared, length } = newestVersion(link);
  shared.last++;
  addSpan(shared, envelope);
  return new SharedLink(shared, length + 1).list;
}

/** The link without the envelope. Throws if the envelope is not on the link. */
export function withoutMessage(link: Link, envelope: RoutedEnvelope): Link {
  const { shared, length } = newestVersion(link);
  const { message } = envelope;
  const removed = findSpan(shared, message, (candidate) => candidate === envelope);
  if (removed === undefined) throw new Error('invariant broken: the envelope is not in flight');
  shared.last++;
  removed.until = shared.last;
  if (shared.inFlight.get(message)?.spans.length === 1) shared.inFlight.delete(message);
  const after = new SharedLink(shared, length - 1);
  // Compact the shared array before the entries of removed messages become the majority.
  return shared.spans.length > 2 * length ? toSharedLink(after.messages()).list : after.list;
}

/** The first envelope on the link that has the same message object (by `===`), sender and receiver. */
export function findEnvelope(
  link: Link,
  { message, to, from }: Envelope,
): RoutedEnvelope | undefined {
  const isMatch = (candidate: Envelope): boolean =>
    candidate.message === message && candidate.to === to && candidate.from === from;
  const sharedLink = sharedLinkOf(link);
  if (sharedLink === undefined || !sharedLink.isNewest) return toArray(link).find(isMatch);
  return findSpan(sharedLink.shared, message, isMatch)?.envelope;
}

/** The oldest span of the message that has not ended and has a matching envelope. */
function findSpan(
  { inFlight }: SharedSpans,
  message: object,
  matches: (envelope: RoutedEnvelope) => boolean,
): InFlightSpan | undefined {
  const messageSpans = inFlight.get(message);
  if (messageSpans === undefined) return undefined;
  const { spans } = messageSpans;
  while (
    spans[messageSpans.first] !== undefined &&
    hasEnded(spans[messageSpans.first] as InFlightSpan)
  )
    messageSpans.first++;
  for (let index = messageSpans.first; index < spans.length; index++) {
    const span = spans[index] as InFlightSpan;
    if (!hasEnded(span) && matches(span.envelope)) return span;
  }
  return undefined;
}

function hasEnded({ until }: InFlightSpan): boolean {
  return until !== Number.POSITIVE_INFINITY;
}

/** The link as a plain array. */
export function toArray(link: Link): Link {
  return sharedLinkOf(link)?.messages() ?? link;
}

function newestVersion(link: Link): SharedLink {
  const sharedLink = sharedLinkOf(link);
  return sharedLink?.isNewest === true ? sharedLink : toSharedLink(toArray(link));
}

function toSharedLink(link: Link): SharedLink {
  const shared: SharedSpans = { spans: [], inFlight: new Map(), last: 0 };
  for (const envelope of link) addSpan(shared, envelope);
  return new SharedLink(shared, link.length);
}

function addSpan({ spans, inFlight, last }: SharedSpans, envelope: RoutedEnvelope): void {
  const span = { envelope, from: last, until: Number.POSITIVE_INFINITY };
  spans.push(span);
  const messageSpans = inFlight.get(envelope.message);
  if (messageSpans === undefined) inFlight.set(envelope.message, { spans: [span], first: 0 });
  else messageSpans.spans.push(span);
}

const sharedLinkKey = Symbol('the shared link behind a list');

function sharedLinkOf(link: Link): SharedLink | undefined {
  return (link as { readonly [sharedLinkKey]?: SharedLink })[sharedLinkKey];
}

/** One version of a link. Its array is filled on first read; most versions are never read. */
class SharedLink implements ProxyHandler<RoutedEnvelope[]> {
  readonly shared: SharedSpans;
  readonly length: number;
  readonly #version: number;

  constructor(shared: SharedSpans, length: number) {
    this.shared = shared;
    this.length = length;
    this.#version = shared.last;
  }

  get isNewest(): boolean {
    return this.#version === this.shared.last;
  }

  get list(): Link {
    return new Proxy<RoutedEnvelope[]>([], this);
  }

  messages(): Link {
    const version = this.#version;
    return this.shared.spans.flatMap(({ envelope, from, until }) =>
      from <= version && version < until ? [envelope] : [],
    );
  }

  get(list: RoutedEnvelope[], key: PropertyKey): unknown {
    if (key === sharedLinkKey) return this;
    return key === 'length' ? this.length : Reflect.get(this.#fill(list), key);
  }

  has(list: RoutedEnvelope[], key: PropertyKey): boolean {
    return Reflect.has(this.#fill(list), key);
  }

  ownKeys(list: RoutedEnvelope[]): (string | symbol)[] {
    return Reflect.ownKeys(this.#fill(list));
  }

  getOwnPropertyDescriptor(
    list: RoutedEnvelope[],
    key: PropertyKey,
  ): PropertyDescriptor | undefined {
    return Reflect.getOwnPropertyDescriptor(this.#fill(list), key);
  }

  #fill(list: RoutedEnvelope[]): RoutedEnvelope[] {
    if (list.length === 0) for (const envelope of this.messages()) list.push(envelope);
    return list;
  }
}
