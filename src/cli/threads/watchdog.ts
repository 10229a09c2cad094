/** Decides when to give up on a worker that should stop, but whose heartbeat has ceased. */

export const tickMs = 250;

/**
 * A worker may be silent for half as long as it has worked, within these limits. After a long search, a garbage
 * collection or the flush of a checkpoint takes longer, and more would be lost.
 */
const patienceMs = { least: 5000, most: 60_000 };

/** It counts ticks and reads no clock, so the time for which the process was suspended is no silence. */
export class Watchdog {
  #beats = 0;
  #workedMs = 0;
  #silentMs = 0;

  tick(beats: number): void {
    if (beats === this.#beats) this.#silentMs += tickMs;
    else {
      this.#workedMs += tickMs;
      this.#silentMs = 0;
    }
    this.#beats = beats;
  }

  /** Whether the silence is worth a warning. */
  get isSilent(): boolean {
    return this.#silentMs >= patienceMs.least;
  }

  get hasExpired(): boolean {
    const { least, most } = patienceMs;
    return this.#silentMs >= Math.min(most, Math.max(least, this.#workedMs / 2));
  }

  /** What is known of the silence, which cannot tell an endless step from a slow one. */
  get clause(): string {
    const seconds = Math.floor(this.#silentMs / 1000);
    return seconds === 0
      ? ''
      : `, and no step has returned for ${seconds} s; one may be slow or never return, so look for an endless loop in the code of the system`;
  }
}
