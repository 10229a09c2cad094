/**
 * Recognises idle polling, which gets no disturbances. A burst is the work from one quiescent point
 * to the next. It is idle if the same burst, apart from times and the ids that no store has returned,
 * has occurred since the last one that was new.
 */

import { withoutTimesAndIds } from '../journal/write-digest.ts';
import { isFromStore, nameOfPoint } from './names.ts';
import type { Point, QuiescentPoint, Step } from './plan.ts';

/** A poll that carries a counter always differs. After so many variants of the same steps, the others count as one. */
const maxVariants = 8;

/** Dates, the length fields of PostgreSQL's protocol, which vary with them, and numbers that may be times. */
const times = /\d{4}-\d\d-\d\d[ T][\d:.]+|\0\0..|(\d{10,})(?:\.\d+)?/gs;
const yearMs = 366 * 86_400_000;

export class Bursts {
  /** For each point of a burst that has ended. */
  readonly isIdle: boolean[] = [];
  /** For each of their steps: the data by which it is compared. */
  readonly data: string[] = [];
  /** When the last burst with messages ended that was not idle. */
  activeAtMs = 0;
  /** The waits for new work that no single timer explains, as for a deadline in the data. */
  readonly silencesMs: number[] = [];
  /** The data of the bursts so far, by their steps. */
  readonly #variants = new Map<string, Set<string>>();
  readonly #recent = new Set<string>();
  /** The data of the steps that timers have caused since the last operation or disturbance. */
  readonly #polled = new Map<string, Set<string>>();
  readonly #epochMs: number;

  constructor(epochMs: number) {
    this.#epochMs = epochMs;
  }

  /** A number is a time if, in some unit, it is within a year of the clock. */
  withoutTimes(data: string): string {
    const isTime = (value: number) =>
      [1000, 1, 1e-3, 1e-6].some((unitMs) => Math.abs(value * unitMs - this.#epochMs) < yearMs);
    return data.replaceAll(times, (text, digits) => (digits && !isTime(+digits) ? text : ' '));
  }

  /** Takes in the bursts that have ended since the last call. */
  read(points: readonly Point[]): this {
    for (let end = this.isIdle.length; end < points.length; end++) {
      const last = points[end] as Point;
      if (last.kind !== 'quiescent') continue;
      const steps = (points.slice(this.isIdle.length, end) as (Step & Point)[]).map((step) => ({
        ...step,
        data: isFromStore(step) ? this.withoutTimes(step.data) : withoutTimesAndIds(step.data),
      }));
      for (const { data } of [...steps, { data: '' }]) this.data.push(data);
      const isIdle = this.#add(steps, last);
      while (this.isIdle.length <= end) this.isIdle.push(isIdle);
    }
    return this;
  }

  #add(
    steps: readonly (Step & Point)[],
    { cause, hasTraffic, atMs, isHolding, followsJump }: QuiescentPoint & Point,
  ): boolean {
    const timer = typeof cause === 'string' ? undefined : cause;
    if (timer === undefined) this.#polled.clear();
    // After a jump, the timers of a program fire together, so known polls form unknown bursts.
    else if (!this.#addPolled(steps) && followsJump && !isHolding) return true;
    const isSilent = timer !== undefined && steps.length === 0;
    const shape = isSilent
      ? `${timer.node} ${hasTraffic}`
      : steps.map(({ from, to, name }) => `${from} ${to} ${name}`).join();
    const data = isSilent ? String(timer.timerMs) : steps.map((step) => step.data).join();
    const variants = this.#variants.get(shape) ?? new Set<string>();
    this.#variants.set(shape, variants);
    const variant = variants.has(data) || variants.size < maxVariants ? data : '';
    if (!isSilent && (timer === undefined || !variants.has(variant))) {
      const silenceMs = atMs - this.activeAtMs;
      if (timer !== undefined && silenceMs > 1.5 * timer.timerMs) this.silencesMs.push(silenceMs);
      this.#recent.clear();
    }
    const isIdle = this.#recent.has(shape + variant);
    variants.add(variant);
    this.#recent.add(shape + variant);
    if (!isIdle && !isSilent) this.activeAtMs = atMs;
    return isIdle;
  }

  /** Returns whether any of the steps is new. */
  #addPolled(steps: readonly (Step & Point)[]): boolean {
    let isNew = false;
    for (const [at, { from, data }] of steps.entries()) {
      const name = `${from} ${nameOfPoint(steps, at)}`;
      const variants = this.#polled.get(name) ?? new Set<string>();
      const { size } = variants;
      if (size < maxVariants) this.#polled.set(name, variants.add(data));
      isNew ||= variants.size > size;
    }
    return isNew;
  }
}
