/** The metrics of a message queue. Runs, sweeps, alerts and the dashboard share them. */
import type { Backlog } from '../../model/system/meter.ts';

/**
 * A message counts until it is acknowledged or becomes a dead letter.
 *
 * Its age counts from when it was stored, also across redeliveries and crashes, and at most until the run ends.
 */
export interface BacklogMetrics {
  /** With the messages at the start, and without dropped duplicates. */
  readonly sent: number;
  readonly deadLetters: number;
  /** The messages at the end of the run, and the age of the oldest, or 0. */
  readonly left: number;
  readonly oldestAgeMs: number;
  /** The most messages at one time, and the highest age that one has reached. */
  readonly peak: number;
  readonly peakAgeMs: number;
}

/** By default, a run waits this long after its load for the next response, or for a message to leave a queue. */
export const patienceMs = 60_000;

/** The messages that wait for a consumer. They are part of the queue length. */
export const waitingIn = (backlog: Backlog | undefined): number =>
  backlog === undefined ? 0 : backlog.messages - backlog.inFlight;

export const oldestAgeMs = (backlog: Backlog | undefined, atUs: number): number =>
  Math.max(0, atUs - (backlog?.oldestSinceUs ?? atUs)) / 1000;

export class BacklogRecorder {
  current: Backlog | undefined;
  #peak = 0;
  #peakAgeMs = 0;

  set(backlog: Backlog, atUs: number): void {
    this.#peak = Math.max(this.#peak, backlog.messages);
    this.#peakAgeMs = Math.max(this.#peakAgeMs, oldestAgeMs(this.current, atUs));
    this.current = backlog;
  }

  metrics(atUs: number): BacklogMetrics {
    const { sent = 0, deadLetters = 0, messages: left = 0 } = this.current ?? {};
    const ageMs = oldestAgeMs(this.current, atUs);
    const peakAgeMs = Math.max(this.#peakAgeMs, ageMs);
    return { sent, deadLetters, left, oldestAgeMs: ageMs, peak: this.#peak, peakAgeMs };
  }
}
