/** Collects the messages of a picture: their arrows, and their labels at the receiver. */
import { canonical } from '../../model/data/plain-data.ts';
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Envelope } from '../../model/node/node.ts';
import type { Deliver, Drop } from '../../model/relation/decision.ts';
import { messageLines, wrapLabel } from './picture-labels.ts';
import type { Arrow, Position, Row } from './picture-parts.ts';
import type { TraceLabels } from './trace-labels.ts';

interface SentMessage extends Position {
  readonly envelope: Envelope;
}

export const keyOf = ({ from, to, message }: Envelope): string =>
  `${from} ${to} ${canonical(message)}`;

export class ArrowCollector {
  readonly #arrows: Arrow[] = [];
  readonly #inFlight = new Map<string, SentMessage[]>();
  readonly #lastSent = new Map<string, SentMessage>();
  readonly #rows: readonly Row[];
  readonly #laneOf: (address: string) => number;
  readonly #labelOf: TraceLabels['message'];

  constructor(
    rows: readonly Row[],
    laneOf: (address: string) => number,
    labelOf: TraceLabels['message'],
  ) {
    this.#labelOf = labelOf;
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
    const label = this.#labelOf(envelope.message);
    const lines = label === undefined ? messageLines(envelope.message) : wrapLabel(label);
    const [isLost, sender] = [end === 'lost', nodeOfAddress(envelope.from)];
    const arrivals = this.#rows[row]?.cells[target]?.arrivals ?? [];
    const existing = arrivals.find(
      (arrival) => arrival.isLost === isLost && arrival.lines.join() === lines.join(),
    );
    if (existing === undefined) arrivals.push({ lines, isLost, senders: [sender] });
    else existing.senders.push(sender);
  }
}
