/** Remembers when and why each property of a run became false. */
import type { Observed } from '../conditions.ts';
import type { Change, ChangeLog } from '../journal/change-log.ts';
import { PurgeLog } from './purges.ts';

export interface Breach {
  readonly property: string;
  readonly isInvariant: boolean;
  readonly atMs: number;
  /** Undefined if no write has caused it, but an operation, an exit or the clock. */
  readonly change: Change | undefined;
}

export class Breaches {
  /** The invariants that have been violated, and the end conditions that are false now. */
  readonly open = new Map<string, Breach>();
  readonly purges: PurgeLog;
  readonly #changes: ChangeLog;
  readonly #queriesOf: (property: string) => readonly string[];
  #observed: Observed | undefined;

  constructor(
    changes: ChangeLog,
    queriesOf: (property: string) => readonly string[],
    settleWithinMs: number,
  ) {
    this.purges = new PurgeLog(settleWithinMs);
    this.#changes = changes;
    this.#queriesOf = queriesOf;
  }

  noteState(
    atMs: number,
    observed: unknown,
    violated: readonly string[],
    unmet: readonly string[],
  ): void {
    const { open, purges } = this;
    const after = observed as Observed;
    const causeOf = (property: string) =>
      this.#changes.between(this.#observed ?? after, after, this.#queriesOf(property));
    for (const purge of this.#changes.takePurges()) {
      // No work waits for the clean-up that has itself made a property false.
      const isUnsettled = [...open.values()].some(
        ({ change }) => !(change?.removal && change.purges?.includes(purge.text)),
      );
      purges.add(purge, atMs, isUnsettled);
    }
    for (const property of [...violated, ...unmet]) {
      if (open.has(property)) continue;
      const isInvariant = violated.includes(property);
      open.set(property, { property, isInvariant, atMs, change: causeOf(property) });
    }
    for (const { property, isInvariant, atMs: sinceMs } of open.values()) {
      if (isInvariant || unmet.includes(property)) continue;
      open.delete(property);
      for (const purge of causeOf(property)?.purges ?? [])
        purges.addBreach({ property, purge, sinceMs, atMs });
    }
    this.#observed = after;
  }
}
