/**
 * Recognises idle polling, without which a run would never end. A burst is the work from one rest to the next. It is idle
 * if the same burst, apart from times and random ids, has occurred since the last one that was new.
 */
import type { Point, Rest, Step } from './plan.ts';

/** A poll that carries a counter always differs. After so many variants of the same steps, the others count as one. */
const maxVariants = 8;

/** Times, long numbers and ids, and the length fields of PostgreSQL's protocol, which vary with them. */
const varying = /\d{4}-\d\d-\d\d[ T][\d:.]+|[\da-f]{8}-[\da-f-]{27}|[\da-f]{16,}|\d{10,}|\0\0../gs;

export class Bursts {
  /** For each point of a burst that has ended. */
  readonly isIdle: boolean[] = [];
  /** When the last burst with messages ended that was not idle, and the last that was new. */
  activeAtMs = 0;
  newAtMs = 0;
  /** The longest wait for new work that no single timer explains, as for a deadline that a poller compares with the clock. */
  longestSilenceMs = 0;
  /** The data of the bursts so far, by their steps. */
  readonly #variants = new Map<string, Set<string>>();
  readonly #recent = new Set<string>();

  /** Takes in the bursts that have ended since the last call. */
  read(points: readonly Point[]): this {
    for (let end = this.isIdle.length; end < points.length; end++) {
      const rest = points[end] as Point;
      if (rest.kind !== 'rest') continue;
      const isIdle = this.#add(points.slice(this.isIdle.length, end) as Step[], rest);
      while (this.isIdle.length <= end) this.isIdle.push(isIdle);
    }
    return this;
  }

  #add(steps: readonly Step[], { cause, hasTraffic, atMs }: Rest & Point): boolean {
    const timer = typeof cause === 'string' ? undefined : cause;
    const isSilent = timer !== undefined && steps.length === 0;
    const shape = isSilent
      ? `${timer.node} ${hasTraffic}`
      : steps.map(({ from, to, name }) => `${from} ${to} ${name}`).join();
    const data = isSilent
      ? String(timer.timerMs)
      : steps.map((step) => step.data.replaceAll(varying, ' ')).join();
    const variants = this.#variants.get(shape) ?? new Set<string>();
    this.#variants.set(shape, variants);
    const variant = variants.has(data) || variants.size < maxVariants ? data : '';
    if (!isSilent && (timer === undefined || !variants.has(variant))) {
      const silenceMs = atMs - this.activeAtMs;
      if (timer !== undefined && silenceMs > 1.5 * timer.timerMs)
        this.longestSilenceMs = Math.max(this.longestSilenceMs, silenceMs);
      this.#recent.clear();
      this.newAtMs = atMs;
    }
    const isIdle = this.#recent.has(shape + variant);
    variants.add(variant);
    this.#recent.add(shape + variant);
    if (!isIdle && !isSilent) this.activeAtMs = atMs;
    return isIdle;
  }
}
