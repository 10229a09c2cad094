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
  /** For each time at which requests have begun, in microseconds and in order: how many have not succeeded. */
  readonly #unserved = new Map<number, number>();
  #slowestMs = 0;
  readonly #outages = new OutageTracker();
  readonly #faultMs: number;
  readonly #ordinaryMs: number;

  constructor(faultMs: number, ordinaryMs: number) {
    this.#faultMs = faultMs;
    this.#ordinaryMs = ordinaryMs;
  }

  get outageMs(): number {
    return this.#outages.metrics().longestOutageMs ?? 0;
  }

  /** Whether requests fail again after a success, or one waits far longer than the gaps between the successes. */
  isIntermittentAt(endMs: number): boolean {
    const lastUs = toMicroseconds(endMs - this.#ordinaryMs);
    const outcomes = [...this.#unserved]
      .filter(([atUs]) => toMicroseconds(this.#faultMs - this.#ordinaryMs) <= atUs && atUs < lastUs)
      .map(([, count]) => count > 0);
    const episodes = outcomes.filter((hasFailed, at) => hasFailed && !outcomes[at - 1]).length;
    return episodes > 1 || this.#slowestMs > 2 * Math.max(this.outageMs, this.#ordinaryMs);
  }

  #count(askedMs: number, change: number): void {
    const atUs = toMicroseconds(askedMs);
    this.#unserved.set(atUs, (this.#unserved.get(atUs) ?? 0) + change);
  }

  asked(atMs: number, idleSinceMs = atMs): void {
    this.#count(atMs, 1);
    if (this.sinceMs !== undefined) this.openIdleMs += atMs - idleSinceMs;
    this.#outages.arrived(toMicroseconds(atMs));
    this.sinceMs ??= Math.max(0, atMs - this.#faultMs);
  }

  succeeded(askedMs: number, atMs: number): void {
    const { outageMs } = this;
    this.#count(askedMs, -1);
    this.#slowestMs = Math.max(this.#slowestMs, atMs - askedMs);
    this.#outages.succeeded({ arrivedAt: toMicroseconds(askedMs) }, toMicroseconds(atMs));
    if (this.outageMs > outageMs) {
      this.needsNewRequest = Math.abs(this.outageMs - (atMs - askedMs)) > 0.002;
      this.idleMs = this.openIdleMs;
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
