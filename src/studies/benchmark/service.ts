/** The outage of one part of the service, and its long waits after a fault. There can be several, as when a client returns to the crashed leader. */
import { toMicroseconds } from '../../simulator/kernel/sampling.ts';
import { OutageTracker } from '../../simulator/metrics/outages.ts';

export class Service {
  readonly stalls: [number, number][] = [];
  isBack = false;
  sinceMs: number | undefined;
  wasLastSlow = false;
  /** Whether the longest wait was ended by a later request, and so is not the latency of one. */
  needsNewRequest = false;
  /** The time in that wait between aborts and the next requests. */
  idleMs = 0;
  /** That time since the last success. */
  openIdleMs = 0;
  /** The end of the last failure, if the outage spans the failures. */
  failedMs = -Infinity;
  /** The time between the failures that other requests take. */
  sparedMs = 0;
  #succeededMs = 0;
  #failingSinceMs: number | undefined;
  #spanMs = 0;
  readonly #spansFailures: boolean;
  readonly #outages = new OutageTracker();
  readonly #faultMs: number;
  readonly #ordinaryMs: number;

  constructor(faultMs: number, ordinaryMs: number, spansFailures: boolean) {
    this.#spansFailures = spansFailures;
    this.#faultMs = faultMs;
    this.#ordinaryMs = ordinaryMs;
  }

  get outageMs(): number {
    return Math.max(this.#spanMs, this.#outages.metrics().longestOutageMs ?? 0);
  }

  asked(atMs: number, idleSinceMs = atMs): void {
    if (this.sinceMs !== undefined) this.openIdleMs += atMs - idleSinceMs;
    this.#outages.arrived(toMicroseconds(atMs));
    this.sinceMs ??= Math.max(0, atMs - this.#faultMs);
  }

  failed(askedMs: number, atMs: number): void {
    if (!this.#spansFailures) return;
    if (this.#succeededMs > this.failedMs && this.failedMs > 0)
      this.sparedMs += this.#succeededMs - this.failedMs;
    this.#failingSinceMs ??= askedMs;
    [this.failedMs, this.isBack] = [atMs, false];
  }

  succeeded(askedMs: number, atMs: number): void {
    const { outageMs } = this;
    this.#outages.succeeded({ arrivedAt: toMicroseconds(askedMs) }, toMicroseconds(atMs));
    if (this.outageMs > outageMs) {
      this.needsNewRequest = Math.abs(this.outageMs - (atMs - askedMs)) > 0.002;
      this.idleMs = this.openIdleMs;
    }
    if (this.#spansFailures) {
      const sinceMs =
        this.failedMs >= this.#succeededMs
          ? Math.min(askedMs, this.#failingSinceMs ?? askedMs)
          : askedMs;
      this.#spanMs = Math.max(this.#spanMs, atMs - sinceMs);
      // Only a close pace shows when the failures begin and end.
      if (this.failedMs > 0) [this.needsNewRequest, this.idleMs] = [true, Infinity];
      this.#succeededMs = atMs;
    }
    this.openIdleMs = 0;
    const untilMs = atMs - this.#faultMs;
    const fromMs = this.sinceMs ?? untilMs;
    this.wasLastSlow = Math.max(untilMs - fromMs, atMs - askedMs) > this.#ordinaryMs;
    // Concurrent requests that waited together are one stall.
    const isNew = this.stalls.length === 0 || untilMs - fromMs > this.#ordinaryMs;
    if (this.wasLastSlow && isNew) this.stalls.push([fromMs, untilMs]);
    this.sinceMs = undefined;
  }
}
