/** Interns fault counts: each combination that occurs gets a small id, and 0 means no faults. */
import { type FaultCount, noFaults } from '../../model/system/state.ts';
import { Interner } from '../rows/interner.ts';

export class FaultCounts {
  readonly #counts = new Interner<FaultCount>();
  readonly #after: Partial<Record<keyof FaultCount, number>>[] = [];

  constructor() {
    this.numberOf(noFaults);
  }

  /** The id of the fault counts after one more fault of that kind. */
  increment(value: number, name: keyof FaultCount): number {
    const after = this.#after[value] ?? {};
    this.#after[value] = after;
    after[name] ??= this.numberOf({ ...this.count(value), [name]: this.of(value, name) + 1 });
    return after[name];
  }

  /** The number of faults of a kind. */
  of(value: number, name: keyof FaultCount): number {
    return this.count(value)[name];
  }

  count(value: number): FaultCount {
    return this.#counts.all[value] as FaultCount;
  }

  numberOf(count: FaultCount): number {
    return this.#counts.of(Object.values(count).join(), count);
  }
}
