/** The status of a property with a deadline during a run. */
import { type DeadlineProperty, openObligations } from '../../model/system/deadlines.ts';
import { isExercisedIn, type PropertyVerdict } from '../../model/system/property.ts';
import type { View } from '../../model/system/view.ts';
import { toMicroseconds } from '../kernel/sampling.ts';

/** The virtual time in microseconds, and whether nothing will happen any more. */
export interface RunClock {
  readonly now: number;
  readonly isDrained: boolean;
}

export class DeadlineMonitor {
  readonly #property: DeadlineProperty<View>;
  readonly #clock: RunClock;
  /** When each open obligation is due. */
  #due: ReadonlyMap<string, number> | undefined;
  /** When the first missed obligation was due. */
  #missed: number | undefined;
  #isExercised = false;

  constructor(property: DeadlineProperty<View>, clock: RunClock) {
    this.#property = property;
    this.#clock = clock;
  }

  /** Takes the next state. Returns false once the deadline is missed. */
  update(view: View): boolean {
    const [property, due] = [this.#property, this.#due];
    this.#missed ??= this.#dueBefore(this.#clock.now);
    this.#isExercised ||= isExercisedIn(property, view);
    const next = property.isSuspended?.(view)
      ? Infinity
      : this.#clock.now + toMicroseconds(property.withinMs);
    const open = openObligations(property, due && [...due.keys()], view);
    this.#due = new Map(open.map((name) => [name, Math.min(due?.get(name) ?? next, next)]));
    return this.#missed === undefined;
  }

  /** `unknown` while an obligation is open that can still be met. */
  get verdict(): PropertyVerdict {
    const { name, kind } = this.#property;
    const { now, isDrained } = this.#clock;
    const exercised = this.#isExercised;
    const missed = this.#missed ?? this.#dueBefore(isDrained ? Infinity : now);
    if (missed !== undefined)
      return { name, kind, verdict: 'violated', exercised, dueAtMs: missed / 1000 };
    return { name, kind, verdict: this.#due?.size ? 'unknown' : 'holds', exercised };
  }

  /** The earliest time at which an open obligation is due, if that is before this one. */
  #dueBefore(time: number): number | undefined {
    let earliest = time;
    for (const due of this.#due?.values() ?? []) earliest = Math.min(earliest, due);
    return earliest < time ? earliest : undefined;
  }
}
