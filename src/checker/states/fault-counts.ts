/** Interns fault counts: each combination that occurs gets a small id, and 0 means no faults. */
import { type FaultCount, noFaults } from '../../model/system/state.ts';
import { Interner } from '../rows/interner.ts';

export class FaultCounts {
  readonly #counts = new Interner<FaultCount>();
  readonly #incrementCache: Partial<Record<keyof FaultCount, number>>[] = [];

  constructor() {
    this.numberOf(noFaults);
  }

  /** The id of the fault counts after one more fault of that kind. */
  increment(id: number, kind: keyof FaultCount): number {
    const successors = this.#incrementCache[id] ?? {};
    this.#incrementCache[id] = successors;
    successors[kind] ??= this.numberOf({ ...this.count(id), [kind]: this.of(id, kind) + 1 });
    return successors[kind];
  }

  /** The number of faults of a kind. */
  of(id: number, kind: keyof FaultCount): number {
    return this.count(id)[kind];
  }

  count(id: number): FaultCount {
    return this.#counts.all[id] as FaultCount;
  }

  numberOf(count: FaultCount): number {
    return this.#counts.of(Object.values(count).join(), count);
  }
}
