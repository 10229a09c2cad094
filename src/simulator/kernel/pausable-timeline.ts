/** A timeline that can stop before a given time, and cancel the events that an intervention has made obsolete. */
import type { Envelope } from '../../model/node/node.ts';
import { sameEnvelope } from '../../model/system/network.ts';
import type { PendingEvent } from './pending.ts';
import { Timeline } from './timeline.ts';

export class PausableTimeline extends Timeline {
  /** Events at this time or later are not returned. */
  limitUs = Number.POSITIVE_INFINITY;
  /**
   * Events that were already removed from the queue when the timeline paused, in order. They come before queued events
   * with the same time.
   */
  readonly #lookahead: PendingEvent[] = [];
  readonly #cancelled: Envelope[] = [];
  readonly #cancelledRestarts = new Set<PendingEvent>();

  /** Whether an event other than a monitor's is pending outside the queue. */
  get hasLookahead(): boolean {
    return this.#lookahead.some(({ kind }) => kind !== 'evaluation');
  }

  /** Cancels the earliest scheduled arrival of a message equal to `envelope`. */
  cancelArrival(envelope: Envelope): void {
    this.#cancelled.push(envelope);
  }

  /** Cancels the restart that would end the node's current crash. */
  cancelRestart(node: string): void {
    for (const event of [...this.#lookahead, ...this.events]) {
      if (event.kind !== 'fault' || event.moment !== 'end') continue;
      const { fault } = event.occurrence;
      if (fault.fault === 'crash' && fault.node === node) this.#cancelledRestarts.add(event);
    }
  }

  override takeNext(): PendingEvent | undefined {
    for (;;) {
      const event = this.#takeEarliest();
      if (event !== undefined && this.#cancelledRestarts.delete(event)) continue;
      if (event?.kind !== 'arrival') return event;
      const index = this.#cancelled.findIndex((cancelled) =>
        sameEnvelope(cancelled, event.envelope),
      );
      if (index < 0) return event;
      this.#cancelled.splice(index, 1);
    }
  }

  #takeEarliest(): PendingEvent | undefined {
    const lookahead = this.#lookahead;
    const queued = super.takeNext();
    if (queued !== undefined)
      lookahead.splice(lookahead.findLastIndex(({ at }) => at <= queued.at) + 1, 0, queued);
    return lookahead[0] !== undefined && lookahead[0].at < this.limitUs
      ? lookahead.shift()
      : undefined;
  }
}
