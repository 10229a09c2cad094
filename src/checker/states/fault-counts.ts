/** Interns fault counts, with the number of timeouts if the scope bounds it. Each combination gets a small id; 0 is none. */
import { type FaultCount, noFaults } from '../../model/system/state.ts';
import { Interner } from '../rows/interner.ts';

type Counter = keyof FaultCount | 'timeouts';

export class FaultCounts {
  readonly #counts = new Interner<FaultCount>();
  /** Kept apart, since predicates see only the faults. */
  readonly #timeouts: number[] = [];
  readonly #incrementCache: Partial<Record<Counter, number>>[] = [];

  constructor() {
    this.numberOf(noFaults);
  }

  /** The id of the fault counts after one more fault of that kind. */
  increment(id: number, kind: Counter): number {
    const successors = this.#incrementCache[id] ?? {};
    this.#incrementCache[id] = successors;
    successors[kind] ??=
      kind === 'timeouts'
        ? this.numberOf(this.count(id), this.timeouts(id) + 1)
        : this.numberOf({ ...this.count(id), [kind]: this.of(id, kind) + 1 }, this.timeouts(id));
    return successors[kind];
  }

  /** The number of faults of a kind. */
  of(id: number, kind: keyof FaultCount): number {
    return this.count(id)[kind];
  }

  count(id: number): FaultCount {
    return this.#counts.all[id] as FaultCount;
  }

  timeouts(id: number): number {
    return this.#timeouts[id] as number;
  }

  numberOf(count: FaultCount, timeouts = 0): number {
    const id = this.#counts.of(`${Object.values(count)} ${timeouts}`, count);
    this.#timeouts[id] = timeouts;
    return id;
  }
}
