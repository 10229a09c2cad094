/** The earliest pending timer of each length, which tells the simulator how long runs and faults must last. */
import type { PendingTimer } from '../node/protocol.ts';

/** Ordinary latencies and faults exceed a shorter timer anyway. */
const shortestMs = 100;

interface Armed {
  readonly at: number;
  readonly run: (() => void) | undefined;
  readonly isKeepAlive?: () => boolean;
}

export class PendingTimers {
  /** Timers of one length fall due in the order in which they were armed. */
  readonly #byLength = new Map<number, Set<Armed>>();

  add(ms: number, timer: Armed): void {
    if (ms >= shortestMs) this.#byLength.set(ms, (this.#byLength.get(ms) ?? new Set()).add(timer));
  }

  list(): PendingTimer[] {
    return [...this.#byLength].flatMap(([ms, timers]) => {
      for (const timer of timers) {
        if (timer.run !== undefined)
          return { ms, dueAt: timer.at, ...(areKeepAlive(timers) && { isKeepAlive: true }) };
        timers.delete(timer);
      }
      this.#byLength.delete(ms);
      return [];
    });
  }
}

function areKeepAlive(timers: Iterable<Armed>): boolean {
  for (const { run, isKeepAlive } of timers)
    if (run !== undefined && isKeepAlive?.() !== true) return false;
  return true;
}
