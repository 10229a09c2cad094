/** Virtual time and the queue of scheduled events, shared by all parts of a simulation. */
import type { Choice } from '../../model/machine/process.ts';
import { EventQueue } from './event-queue.ts';
import type { PendingEvent } from './pending.ts';

export class Timeline {
  /** Virtual time in whole microseconds. */
  now = 0;
  /** The number of scheduled fault events. */
  faults = 0;
  /** The time of the last event of a fault that was taken. */
  lastFaultAt = 0;
  /** Whether clients of real services are still preparing, so that no fault may begin. */
  isPreparing: (() => boolean) | undefined;
  readonly #queue = new EventQueue<PendingEvent>();

  /** The number of events that are scheduled. */
  get size(): number {
    return this.#queue.size;
  }

  /** The scheduled events, the earliest first and the others in no order. */
  get events(): readonly PendingEvent[] {
    return this.#queue.events;
  }

  /** The time at which a forced write that begins now is durable. Runs that share their disks override it. */
  writeEnd(_node: number, durationUs: number): number {
    return this.now + durationUs;
  }

  schedule(event: PendingEvent): void {
    if (event.kind === 'fault') this.faults++;
    this.#queue.push(event);
  }

  /** A timeline that steers a run may decide an immediate choice, which is otherwise drawn. */
  decide?(node: number, enabled: readonly Choice[]): Choice | undefined;

  /** Gives scheduled events other times. A timer is known by its identity, so they change in place. */
  postpone(times: ReadonlyMap<PendingEvent, number>): void {
    const all = Array.from({ length: this.#queue.size }, () => this.#queue.pop() as PendingEvent);
    for (const [event, at] of times) Object.assign(event, { at });
    for (const event of all) this.#queue.push(event);
  }

  /** Takes the earliest event; of events at the same time, the one that was scheduled first. */
  takeNext(): PendingEvent | undefined {
    const event = this.#queue.pop();
    if (event?.kind === 'fault') this.faults--;
    if (event?.kind === 'fault' || event?.kind === 'signal') this.lastFaultAt = event.at;
    return event;
  }
}
