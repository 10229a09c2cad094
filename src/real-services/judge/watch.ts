/** Answers the questions about a run that is under way, from its journal. All times are those of the run. */
import type { RunWatch } from '../../model/system/opaque-execution.ts';
import type { Simulation } from '../../simulator/events/simulation.ts';
import type { Journal } from '../journal/journal.ts';
import type { LastWrite } from '../journal/last-writes.ts';
import { Breaches } from './breaches.ts';

export interface Limits {
  readonly startWithinMs: number;
  readonly settleWithinMs: number;
  readonly timersUpToMs: number;
}

interface WatchOptions extends Limits {
  /** Clients wait until these are open. */
  readonly ports: readonly string[];
  readonly timeOfDayMs: number;
  readonly queriesOf: (property: string) => readonly string[];
}

/** A timer that is armed so soon after an operation may still be its doing. */
const aftermathMs = 1000;

export const watchOf = ({ watch }: Simulation): Watch => watch as Watch;

export const lastWriteOf = (simulation: Simulation): LastWrite =>
  watchOf(simulation).journal.lastWrites.before(
    simulation.isDrained ? Infinity : simulation.now / 1000,
  );

export class Watch implements RunWatch {
  readonly journal: Journal;
  readonly breaches: Breaches;
  readonly startWithinMs: number;
  /** The time of day at which the run starts. */
  readonly clockOffsetMs: number;
  readonly #options: WatchOptions;

  constructor(journal: Journal, options: WatchOptions) {
    this.journal = journal;
    this.breaches = new Breaches(journal.changes, options.queriesOf, options.settleWithinMs);
    this.startWithinMs = options.startWithinMs;
    this.clockOffsetMs = options.timeOfDayMs + journal.startMs;
    this.#options = options;
  }

  readonly unprepared = () => [...this.journal.unprepared.keys()];

  readonly hasStarted = (nowMs: number) =>
    nowMs >= this.startWithinMs ||
    this.#options.ports.every((port) => this.journal.ports.has(port));

  readonly isReady = (nowMs: number) =>
    this.journal.unprepared.size === 0 && this.hasStarted(nowMs);

  readonly terminationsEndAtMs = () => this.journal.timers.faultsEndAt - this.journal.startMs;

  readonly noteState: RunWatch['noteState'] = (...state) => this.breaches.noteState(...state);

  awaitsTimer(nowMs: number, disturbedUntilMs: number): boolean {
    const { startMs, operatedAt, unprepared, timers } = this.journal;
    const [now, busyUntil] = [startMs + nowMs, operatedAt + aftermathMs];
    if (unprepared.size > 0 || now < busyUntil) return true;
    const armedUntil = Math.max(startMs + disturbedUntilMs, busyUntil);
    return timers.awaits(now, armedUntil, this.#options.timersUpToMs);
  }

  /** Like `awaitsTimer`, without the timers that close idle connections. */
  awaitsWork(nowMs: number, disturbedUntilMs: number): boolean {
    const { startMs, timers } = this.journal;
    const armedUntil = startMs + disturbedUntilMs + aftermathMs;
    return timers.awaits(startMs + nowMs, armedUntil, this.#options.timersUpToMs, true);
  }

  timersUnfiredSince(sinceMs: number, armedMs: number) {
    const { startMs, timers } = this.journal;
    return timers
      .unfiredSince(startMs + sinceMs, startMs + armedMs)
      .map(({ key, dueAt }) => ({ key, dueAtMs: dueAt - startMs }));
  }
}
