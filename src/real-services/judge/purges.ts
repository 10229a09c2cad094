/**
 * A purge removes data: by a deletion, an expiry or a soft delete. It is routine if a run without
 * faults makes it late, and no end condition waits for it. A routine purge is no recovery, since it
 * removes unfinished work along with the finished. Any overwrite may be a soft delete, unless it
 * hides no row late, and is also part of the early work or goes on all day, as a reconciliation does.
 */
import { formatMeasured } from '../../model/data/format-duration.ts';
import type { Purge } from '../journal/writes.ts';

/** For each routine purge and its family: the earliest time at which it may be due. */
export type RoutinePurges = Readonly<Record<string, number>>;

/** A further entry, which says that the run has shown how the keys of this origin end. */
const known = (origin: string): string => `known ${origin}`;

/** A further entry, for any late overwrite that has made no end condition hold. */
const unneeded = (text: string): string => `unneeded ${text}`;

/** An end condition that was false from `sinceMs` until a purge at `atMs`. */
export interface PurgedBreach {
  readonly property: string;
  readonly purge: string;
  /** What a message calls it. */
  readonly text: string;
  /** Its family decides about a key whose origin the run without faults lacks. */
  readonly ofKey?: Purge['ofKey'];
  readonly sinceMs: number;
  readonly atMs: number;
  /** Whether it began late and ended with an overwrite, as when a scheduled job is delayed. */
  readonly isLateWork?: boolean;
}

/** The latencies of two runs differ, and so do the times of their work. */
const slackMs = 1000;

export class PurgeLog {
  readonly #settleWithinMs: number;
  readonly #seen = new Map<string, Purge & { firstMs: number; lastMs: number }>();
  readonly #firstLateMs = new Map<string, number>();
  readonly #lateRemovals = new Set<string>();
  readonly #awaited = new Set<string>();
  readonly #origins = new Set<string>();
  readonly #breaches: PurgedBreach[] = [];

  constructor(settleWithinMs: number) {
    this.#settleWithinMs = settleWithinMs;
  }

  add(purge: Purge, atMs: number, isUnsettled: boolean): void {
    if (purge.isOverwrite && isUnsettled) this.#awaited.add(purge.text);
    if ((purge.hides || !purge.isOverwrite) && atMs > this.#settleWithinMs)
      this.#lateRemovals.add(purge.text);
    if (atMs > this.#settleWithinMs && !this.#firstLateMs.has(purge.text))
      this.#firstLateMs.set(purge.text, atMs);
    const { firstMs = atMs } = this.#seen.get(purge.text) ?? {};
    this.#seen.set(purge.text, { ...purge, firstMs, lastMs: atMs });
    if (purge.ofKey) this.#origins.add(purge.ofKey.origin);
    // This key has outlived the work, even if the work waits for the removal of similar keys.
    if (purge.ofKey && !isUnsettled)
      this.add({ text: purge.ofKey.text, isOverwrite: false }, atMs, false);
  }

  addBreach(breach: Omit<PurgedBreach, 'text'>): void {
    const { isOverwrite = false, ofKey } = this.#seen.get(breach.purge) ?? {};
    const isLateWork = breach.sinceMs > this.#settleWithinMs && isOverwrite;
    this.#awaited.add(breach.purge);
    if (ofKey) this.#awaited.add(ofKey.text);
    // The condition may have waited for several keys, of which this is only the last.
    for (const other of ofKey ? this.#seen.values() : [])
      if (other.ofKey?.family === ofKey?.family && other.firstMs >= breach.sinceMs)
        this.#awaited.add(other.text);
    this.#breaches.push({ ...breach, text: ofKey?.text ?? breach.purge, isLateWork, ofKey });
  }

  /** The routine purges, if this run has no faults. */
  routine(lookAheadMs: number, jumps: readonly { readonly fromMs: number }[]): RoutinePurges {
    const earliest = (ms: number) => jumps.findLast(({ fromMs }) => fromMs < ms)?.fromMs ?? ms;
    const lateSpanMs = (text: string) =>
      (this.#seen.get(text)?.lastMs ?? 0) - (this.#firstLateMs.get(text) ?? 0);
    const routine = [...this.#seen.values()]
      .filter(
        ({ text, firstMs, variantOf = text }) =>
          this.#lateRemovals.has(text) ||
          (firstMs > this.#settleWithinMs && lateSpanMs(variantOf) < lookAheadMs / 4),
      )
      .filter(({ text }) => !this.#awaited.has(text));
    const needed = new Set(this.#breaches.map(({ purge }) => purge));
    return Object.fromEntries([
      ...[...this.#seen.values()]
        .filter(
          ({ text, isOverwrite, variantOf }) =>
            isOverwrite && !variantOf && this.#firstLateMs.has(text) && !needed.has(text),
        )
        .map(({ text }) => [unneeded(text), 0]),
      ...[...this.#origins].map((origin) => [known(origin), 0]),
      ...routine.flatMap(({ text, ofKey, firstMs }) =>
        [text, ofKey?.family ?? text]
          .filter((each) => !this.#awaited.has(each))
          .map((each) => [each, earliest(firstMs)]),
      ),
    ]);
  }

  /** The breaches that had outlasted the time to settle. */
  overdue(disturbedUntilMs: number): PurgedBreach[] {
    return this.#breaches.filter(
      ({ sinceMs, atMs }) => atMs > Math.max(sinceMs, disturbedUntilMs) + this.#settleWithinMs,
    );
  }
}

/** A reconciliation and a job that archives stuck work both write late without any fault, and look the same. */
export const mayBePurged = ({ purge, ofKey }: PurgedBreach, routine: RoutinePurges = {}): boolean =>
  (ofKey?.family ?? unneeded(purge)) in routine;

export function whyPurged(
  overdue: readonly PurgedBreach[],
  routine: RoutinePurges = {},
): string | undefined {
  const breach = overdue.find(({ purge, text, ofKey, sinceMs, isLateWork }) => {
    const site = ofKey && !(known(ofKey.origin) in routine) ? ofKey.family : purge;
    const dueMs = routine[site] ?? routine[text];
    // A write that was due when the breach began is the delayed work itself.
    return dueMs !== undefined && !(isLateWork && dueMs <= sinceMs + slackMs);
  });
  return (
    breach &&
    `"${breach.property}" is false until a clean-up removes data after ${formatMeasured(breach.atMs)} (${breach.text}); set a shorter settleWithinMs to see that run, or a longer one if the clean-up is the intended recovery`
  );
}
