/** What the requests of a run under load use: messages between sites, fsyncs, and the time of the busiest disk. */
import { nodeOfAddress } from '../../model/machine/effects.ts';
import type { Executed } from '../../model/node/node.ts';
import { Timeline } from '../../simulator/kernel/timeline.ts';
import { hostsOf, type Testbed } from './testbed.ts';

export interface Usage {
  /** Per request, with heartbeats and retransmissions. */
  readonly messages: number;
  readonly fsyncs: number;
  /** The share of the time in which the busiest disk writes. */
  readonly diskUtilisation: number;
  /** The time that this disk spends on a request. */
  readonly diskMs: number;
  /** The types of all requests of the run. */
  readonly types: readonly string[];
}

/** The timeline of a run, which sees each fsync with its duration. It counts from `fromMs` on. */
export class UsageMeter extends Timeline {
  readonly #fromUs: number;
  readonly #hosts: ReadonlyMap<string, number>;
  readonly #disks = new Map<number, { firstUs: number; lastUs: number; busyUs: number }>();
  #messages = 0;
  #fsyncs = 0;

  constructor(testbed: Testbed, fromMs: number) {
    super();
    this.#fromUs = 1000 * fromMs;
    this.#hosts = new Map(hostsOf(testbed).flatMap((host, at) => host.map((node) => [node, at])));
  }

  override writeEnd(node: number, durationUs: number): number {
    const lastUs = super.writeEnd(node, durationUs);
    if (this.now < this.#fromUs) return lastUs;
    const { firstUs = this.now, busyUs = 0 } = this.#disks.get(node) ?? {};
    this.#disks.set(node, { firstUs, lastUs, busyUs: busyUs + durationUs });
    this.#fsyncs++;
    return lastUs;
  }

  observe(effect: Executed): void {
    if (effect.type !== 'send' || this.now < this.#fromUs) return;
    const { from, to } = effect.envelope;
    if (this.#hosts.get(nodeOfAddress(from)) !== this.#hosts.get(nodeOfAddress(to)))
      this.#messages++;
  }

  /** `spanMs` is the time in which the requests have arrived. A disk with a backlog works for longer. */
  usage(types: readonly string[], spanMs: number): Usage {
    const shares = [...this.#disks.values()].map(
      ({ firstUs, lastUs, busyUs }) => busyUs / Math.max(1000 * spanMs, lastUs - firstUs),
    );
    return {
      messages: this.#messages / types.length,
      fsyncs: this.#fsyncs / types.length,
      diskUtilisation: Math.max(0, ...shares),
      diskMs:
        Math.max(0, ...[...this.#disks.values()].map(({ busyUs }) => busyUs)) / 1000 / types.length,
      types,
    };
  }
}
