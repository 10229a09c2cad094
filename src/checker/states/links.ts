/**
 * Interns the contents of a link as small ids, with 0 for the empty link. The result of adding or removing a message is
 * cached. A message is encoded as its envelope id, or under timed timing as `envelope * ages + age`.
 */
import { isQueue, keepsDelivered, type NetworkSemantics } from '../../model/system/network.ts';

export class LinkContents {
  /** Whether a message was not added because of the scope's limit on equal messages. */
  hasMerged = false;
  readonly #queue: boolean;
  readonly #copies: number;
  readonly #keepsDelivered: boolean;
  /** The number of distinct message ages; 1 unless the timing is timed. */
  readonly #ages: number;
  readonly #contents: (readonly number[])[] = [[]];
  readonly #numbers = new Map<string, number>([['', 0]]);
  readonly #after: number[][] = [];
  readonly #without: number[][] = [];
  readonly #deliverable: (readonly number[])[] = [[]];

  constructor(network: NetworkSemantics, copies: number, ages = 1) {
    this.#queue = isQueue(network);
    this.#keepsDelivered = keepsDelivered(network);
    this.#copies = this.#keepsDelivered ? 1 : copies;
    this.#ages = ages;
  }

  envelopeOf(message: number): number {
    return this.#ages === 1 ? message : Math.floor(message / this.#ages);
  }

  ageOf(message: number): number {
    return message % this.#ages;
  }

  /** Encodes an envelope as a message of age 0. */
  messageOf(envelope: number): number {
    return envelope * this.#ages;
  }

  /** The messages on the link: oldest first in a queue, and otherwise sorted by id. */
  content(number: number): readonly number[] {
    return this.#contents[number] as readonly number[];
  }

  /** The largest number of messages that the link has held so far. */
  get longest(): number {
    return this.#contents.reduce((longest, { length }) => Math.max(longest, length), 0);
  }

  /** The distinct messages that can be delivered next. */
  deliverable(number: number): readonly number[] {
    return this.#deliverable[number] as readonly number[];
  }

  /** The id of the link content that consists of these messages, given in send order. The copy limit is ignored. */
  intern(messages: readonly number[]): number {
    return this.#numberOf(this.#queue ? messages : messages.toSorted((a, b) => a - b));
  }

  /**
   * The id of the link content after sending an envelope. `times` is the number of equal messages that the step has
   * sent so far; that many are kept regardless of the copy limit.
   */
  with(number: number, envelope: number, times = 1): number {
    if (times > this.#copies && !this.#keepsDelivered) {
      return this.#copiesOf(number, envelope) >= times ? number : this.#append(number, envelope);
    }
    let row = this.#after[number];
    if (row === undefined) {
      row = [];
      this.#after[number] = row;
    }
    let after = row[envelope];
    if (after === undefined) {
      const isFull = this.#copiesOf(number, envelope) >= this.#copies;
      if (isFull) this.hasMerged = true;
      after = isFull ? number : this.#append(number, envelope);
      row[envelope] = after;
    }
    return after;
  }

  #copiesOf(number: number, envelope: number): number {
    return this.content(number).filter((message) => this.envelopeOf(message) === envelope).length;
  }

  #append(number: number, envelope: number): number {
    return this.intern([...this.content(number), this.messageOf(envelope)]);
  }

  /** The id of the link's content after a delivery that leaves a duplicate in flight. */
  afterDuplicate(number: number, _message: number): number {
    return number;
  }

  /** The id of the link's content without the message at that position of the queue. */
  withoutAt(number: number, position: number): number {
    return this.#numberOf(this.content(number).toSpliced(position, 1));
  }

  /** The id of the link's content after one copy of the message is removed; in a queue, the head. */
  without(number: number, message: number): number {
    let row = this.#without[number];
    if (row === undefined) {
      row = [];
      this.#without[number] = row;
    }
    let after = row[message];
    if (after === undefined) {
      const content = this.content(number);
      after = this.#numberOf(content.toSpliced(content.indexOf(message), 1));
      row[message] = after;
    }
    return after;
  }

  #numberOf(content: readonly number[]): number {
    const key = content.join();
    let number = this.#numbers.get(key);
    if (number === undefined) {
      number = this.#contents.length;
      this.#numbers.set(key, number);
      this.#contents.push(content);
      this.#deliverable.push(this.#queue ? content.slice(0, 1) : [...new Set(content)]);
    }
    return number;
  }
}
