/** Outages as clients see them: the times in which they ask, and no operation succeeds. */
import type { OpenOperation } from './availability.ts';
import type { Availability } from './metrics.ts';

/**
 * An outage begins with the first arrival after a success, and ends with the next success. An older operation counts
 * only once it succeeds: one that is lost would otherwise turn all later idle time into an outage.
 */
export class OutageTracker {
  #lastSuccessUs = 0;
  /** The first arrival since the last success. */
  #sinceUs = Infinity;
  #hasFailed = false;
  #longestUs: number | undefined;
  /** The gaps between successes that are longer than every later one. */
  readonly #gaps: { readonly fromUs: number; readonly us: number }[] = [];

  arrived(atUs: number): void {
    this.#sinceUs = Math.min(this.#sinceUs, atUs);
  }

  succeeded({ arrivedAt }: Pick<OpenOperation, 'arrivedAt'>, atUs: number): void {
    const gaps = this.#gaps;
    const us = atUs - this.#lastSuccessUs;
    while ((gaps.at(-1)?.us ?? Infinity) <= us) gaps.pop();
    gaps.push({ fromUs: this.#lastSuccessUs, us });
    // The longest gap through which the operation has waited.
    this.#record(gaps[gaps.findLastIndex(({ fromUs }) => fromUs < arrivedAt) + 1]?.us ?? 0);
    this.#record(atUs - this.#sinceUs);
    this.#lastSuccessUs = atUs;
    this.#sinceUs = Infinity;
    this.#hasFailed = false;
  }

  /** The operation has had no success until now. `isFinal` is false if it could still succeed in time. */
  unserved({ arrivedAt }: OpenOperation, atUs: number, isFinal = true): void {
    if (arrivedAt < this.#sinceUs) return;
    this.#record(atUs - this.#sinceUs);
    this.#hasFailed ||= isFinal;
  }

  metrics(): Pick<Availability, 'longestOutageMs' | 'endsInOutage'> {
    return {
      longestOutageMs: this.#longestUs === undefined ? null : this.#longestUs / 1000,
      endsInOutage: this.#hasFailed,
    };
  }

  #record(us: number): void {
    this.#longestUs = Math.max(this.#longestUs ?? 0, us);
  }
}
