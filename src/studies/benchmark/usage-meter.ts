/** Counts what a run has used so far: messages between sites, fsyncs, and the time of each disk. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import { Timeline } from '../../simulator/kernel/timeline.ts';
import { windDownMs } from '../protocols/sample-requests.ts';
import { hostsOf, readyMsOf, type Testbed } from './testbed.ts';

export interface Reading {
  readonly atMs: number;
  readonly messages: number;
  readonly fsyncs: number;
  /** The time in which each node's disk has written. */
  readonly diskMs: ReadonlyMap<number, number>;
}

/** The timeline of a run, which sees each fsync with its duration. It counts from the end of the warm-up. */
export class UsageMeter extends Timeline {
  readonly start: Reading;
  /** How long a run under load goes on after its last response, while nodes outside the quorum still work. */
  readonly drainMs: number;
  readonly #hosts: ReadonlyMap<string, number>;
  readonly #diskMs = new Map<number, number>();
  readonly #fsyncsAtUs: number[] = [];
  #messages = 0;
  #writesUntilUs = 0;

  constructor(testbed: Testbed, extraDrainMs = 0) {
    super();
    this.start = { atMs: readyMsOf(testbed), messages: 0, fsyncs: 0, diskMs: new Map() };
    this.drainMs = windDownMs(testbed.deployment) + extraDrainMs;
    this.#hosts = new Map(hostsOf(testbed).flatMap((host, at) => host.map((node) => [node, at])));
  }

  override writeEnd(node: number, durationUs: number): number {
    if (this.now >= 1000 * this.start.atMs) {
      this.#fsyncsAtUs.push(this.now);
      this.#diskMs.set(node, (this.#diskMs.get(node) ?? 0) + durationUs / 1000);
    }
    this.#writesUntilUs = Math.max(this.#writesUntilUs, this.now + durationUs);
    return super.writeEnd(node, durationUs);
  }

  observe(effect: Executed): void {
    if (effect.type !== 'send' || this.now < 1000 * this.start.atMs) return;
    const { from, to } = effect.envelope;
    if (this.#hosts.get(nodeOfAddress(from)) !== this.#hosts.get(nodeOfAddress(to)))
      this.#messages++;
  }

  read(): Reading {
    return {
      atMs: this.now / 1000,
      messages: this.#messages,
      fsyncs: this.#fsyncsAtUs.length,
      diskMs: new Map(this.#diskMs),
    };
  }

  fsyncsBetween(fromMs: number, toMs: number): number {
    const [fromUs, toUs] = [Math.round(1000 * fromMs), Math.round(1000 * toMs)];
    return this.#fsyncsAtUs.filter((atUs) => fromUs <= atUs && atUs < toUs).length;
  }

  /** Whether all disks rest in the second half of the drain. */
  isDrained(lastResponseMs: number): boolean {
    return this.#writesUntilUs / 1000 < lastResponseMs + this.drainMs / 2;
  }
}
