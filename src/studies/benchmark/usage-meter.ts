/** Counts what a run has used so far: messages between sites, fsyncs, and the time of each disk. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import type { PendingEvent } from '../../simulator/kernel/pending.ts';
import { Timeline } from '../../simulator/kernel/timeline.ts';
import { hostsOf, type Testbed } from './testbed.ts';

export interface Reading {
  readonly atMs: number;
  readonly messages: number;
  readonly fsyncs: number;
  /** The time in which each node's disk has written. */
  readonly diskMs: ReadonlyMap<number, number>;
  /** The time since which some timer has been running. */
  readonly oldestTimerMs: number;
}

/** The timeline of a run, which sees each fsync with its duration. It counts from `fromMs` on. */
export class UsageMeter extends Timeline {
  readonly #fromUs: number;
  readonly #hosts: ReadonlyMap<string, number>;
  readonly #diskMs = new Map<number, number>();
  /** The running timers, the oldest first. */
  readonly #timers = new Map<string, { event: PendingEvent; sinceUs: number }>();
  #messages = 0;
  #fsyncs = 0;

  constructor(testbed: Testbed, fromMs: number) {
    super();
    this.#fromUs = 1000 * fromMs;
    this.#hosts = new Map(hostsOf(testbed).flatMap((host, at) => host.map((node) => [node, at])));
  }

  override writeEnd(node: number, durationUs: number): number {
    if (this.now >= this.#fromUs) {
      this.#fsyncs++;
      this.#diskMs.set(node, (this.#diskMs.get(node) ?? 0) + durationUs / 1000);
    }
    return super.writeEnd(node, durationUs);
  }

  override schedule(event: PendingEvent): void {
    super.schedule(event);
    if (event.kind !== 'timer') return;
    const key = `${event.process} ${event.timer.id}`;
    this.#timers.delete(key);
    this.#timers.set(key, { event, sinceUs: this.now });
  }

  override takeNext(): PendingEvent | undefined {
    const event = super.takeNext();
    if (event?.kind !== 'timer') return event;
    const key = `${event.process} ${event.timer.id}`;
    if (this.#timers.get(key)?.event === event) this.#timers.delete(key);
    return event;
  }

  observe(effect: Executed): void {
    if (effect.type === 'cancel') this.#timers.delete(`${effect.process} ${effect.timer}`);
    if (effect.type !== 'send' || this.now < this.#fromUs) return;
    const { from, to } = effect.envelope;
    if (this.#hosts.get(nodeOfAddress(from)) !== this.#hosts.get(nodeOfAddress(to)))
      this.#messages++;
  }

  read(): Reading {
    return {
      atMs: this.now / 1000,
      messages: this.#messages,
      fsyncs: this.#fsyncs,
      diskMs: new Map(this.#diskMs),
      oldestTimerMs: (this.#timers.values().next().value?.sinceUs ?? Infinity) / 1000,
    };
  }
}
