/** Collects the messages of a picture: their arrows, and their labels at the receiver. */
import { canonical } from '../../model/data/plain-data.ts';
import type { Envelope } from '../../model/node/node.ts';
import type { Deliver, Drop } from '../../model/relation/decision.ts';
import { messageLines } from './picture-labels.ts';
import type { Arrow, Position, Row } from './picture-parts.ts';

interface SentMessage extends Position {
  readonly envelope: Envelope;
}

const keyOf = ({ from, to, message }: Envelope): string => `${from} ${to} ${canonical(message)}`;

export class ArrowCollector {
  readonly #arrows: Arrow[] = [];
  readonly #inFlight = new Map<string, SentMessage[]>();
  readonly #lastSent = new Map<string, SentMessage>();
  readonly #rows: readonly Row[];
  readonly #laneOf: (address: string) => number;

  constructor(rows: readonly Row[], laneOf: (address: string) => number) {
    this.#rows = rows;
    this.#laneOf = laneOf;
  }

  send(envelope: Envelope, { row, isShown }: Position): void {
    const key = keyOf(envelope);
    const sent = { envelope, row, isShown };
    this.#inFlight.set(key, [...(this.#inFlight.get(key) ?? []), sent]);
    this.#lastSent.set(key, sent);
  }

  arrive(decision: Deliver | Drop, { row, isShown }: Position): void {
    const key = keyOf(decision);
    const queue = this.#inFlight.get(key) ?? [];
    const leavesCopy = decision.type === 'deliver' && decision.duplicate === true;
    // If the network is modelled as a set of messages, one send can be delivered many times.
    const sent = (leavesCopy ? queue[0] : queue.shift()) ?? this.#lastSent.get(key);
    if (isShown || sent?.isShown === true) {
      const end = decision.type === 'drop' ? 'lost' : 'delivered';
      this.#draw(decision, sent?.row ?? row, { row, isShown }, end);
    }
  }

  /** Returns all arrows. Those of messages that are still in flight point to the last row. */
  finish(lastRow: number): readonly Arrow[] {
    for (const { envelope, row, isShown } of [...this.#inFlight.values()].flat())
      if (isShown) this.#draw(envelope, row, { row: lastRow, isShown }, 'in flight');
    return this.#arrows;
  }

  #draw(envelope: Envelope, fromRow: number, { row, isShown }: Position, end: Arrow['end']): void {
    const [source, target] = [this.#laneOf(envelope.from), this.#laneOf(envelope.to)];
    if (source === target) return;
    const key = keyOf(envelope);
    const isRepeat = this.#arrows.some(
      (arrow) => arrow.to.row === row && arrow.key === key && arrow.end === end,
    );
    this.#arrows.push({
      from: { lane: source, row: fromRow },
      to: { lane: target, row },
      end,
      key,
      isRepeat,
    });
    if (!isShown) return;
    const side = source < target ? 'left' : 'right';
    const [lines, isLost] = [messageLines(envelope.message), end === 'lost'];
    const arrivals = this.#rows[row]?.cells[target]?.arrivals ?? [];
    const existing = arrivals.find(
      (arrival) =>
        arrival.side === side && arrival.isLost === isLost && arrival.lines.join() === lines.join(),
    );
    if (existing === undefined) arrivals.push({ side, lines, isLost, count: 1 });
    else existing.count++;
  }
}
