/** How busy the disks are. A disk makes one forced write at a time, so it can be a bottleneck as workers can. */
import type { NodeId } from '../../model/machine/effects.ts';

export interface DiskMetrics {
  /** The share of the measured time in which it was writing. */
  readonly utilisation: number;
  /** The longest time in which it wrote without a break. */
  readonly longestBusyMs: number;
}

/** A disk matters if one that is ten times slower would be saturated, or if a burst has queued up before it. */
const busy = { utilisation: 0.1, forMs: 100 };

export const busyDisks = ({ disks = {} }: { disks?: Readonly<Record<NodeId, DiskMetrics>> }) =>
  Object.entries(disks).filter(
    ([, disk]) => disk.utilisation >= busy.utilisation || disk.longestBusyMs >= busy.forMs,
  );

export class DiskRecorder {
  #isBusy = false;
  #firstUs: number | undefined;
  #changedUs = -1;
  #busySinceUs = 0;
  #busyUs = 0;
  #longestUs = 0;

  set(isBusy: boolean, atUs: number): void {
    if (isBusy === this.#isBusy) return;
    this.#firstUs ??= atUs;
    if (!isBusy) {
      this.#busyUs += atUs - this.#changedUs;
      this.#longestUs = Math.max(this.#longestUs, atUs - this.#busySinceUs);
    } else if (atUs > this.#changedUs) this.#busySinceUs = atUs;
    this.#isBusy = isBusy;
    this.#changedUs = atUs;
  }

  /** Over the period of the load, or that of the writes if it is longer. Undefined if no write took any time. */
  finish(atUs: number, periodUs: number): DiskMetrics | undefined {
    this.set(false, atUs);
    if (this.#busyUs <= 0) return undefined;
    return {
      utilisation: this.#busyUs / Math.max(periodUs, this.#changedUs - (this.#firstUs ?? 0)),
      longestBusyMs: this.#longestUs / 1000,
    };
  }
}
