/**
 * Jumps over idle time. A jump postpones the timers that would fall due in it, so each poller runs
 * once and then sees a much later clock. No clock is set, and no timer is lost.
 */

import type { Simulation } from '../../simulator/events/simulation.ts';
import type { PendingEvent } from '../../simulator/kernel/pending.ts';
import { toMicroseconds } from '../../simulator/kernel/sampling.ts';
import { quietMs } from '../../simulator/verdicts/judged-execution.ts';
import { defaultLookAheadMs, type Pace } from './pace.ts';
import type { Watch } from './watch.ts';

export { quietMs };

/** Postponed timers keep their order, and the work of one can end before the next fires. */
const spacingMs = 20;

export const [minuteMs, hourMs] = [60_000, 3_600_000];

/** Jumps end on round times of day, for schedulers that compare the clock with a cron pattern. */
const roundTimesMs = [hourMs, 900_000, 300_000, 60_000, 10_000, 1000];

/** After so many jumps that `Pace.limit` has shortened, the limit is lifted. */
const maxLimitedJumps = 40;
/** A limit of this length is cheap enough to stay. */
const lastingLimitMs = 600_000;

/** Work counts as new only so often, or slow pollers and random paths would prevent all jumps. */
const novelty = { timesPerKind: 2, kinds: 200 };

export interface Stride {
  readonly growth: Pace['growth'];
  /** No jump within the default look-ahead passes a multiple of this time, since work may be confined to one. */
  readonly stopsEveryMs?: number;
}

export class FastForward {
  /** `dueMs` is when the first postponed event should have happened. */
  readonly jumps: { readonly fromMs: number; readonly dueMs: number; readonly ms: number }[] = [];
  /** When there was new work that may have changed data. */
  readonly newWorkMs: number[] = [];
  /** The number of jumps before the last disturbance. */
  jumpsBeforeDisturbance = 0;
  disturbedUntilMs = 0;
  /** When the limit of the pace was lifted. */
  unlimitedFromMs: number | undefined;
  readonly #simulation: Simulation;
  readonly #watch: Watch;
  readonly #pace: Pace;
  #exactUntilMs: number;
  #limitedJumps = 0;
  #lateWorkAtMs = 0;
  /** Since the last disturbance: the kinds of work, and the timers before which a jump has ended. */
  readonly #work = new Map<string, { readonly jumps: number; readonly timesNew: number }>();
  readonly #awaitedTimers = new Set<string>();

  constructor(simulation: Simulation, watch: Watch, pace: Pace) {
    this.#simulation = simulation;
    this.#watch = watch;
    this.#pace = pace;
    this.#exactUntilMs = Math.max(pace.exactUntilMs, quietMs);
  }

  /** The time from the last disturbance to the next jump, if there was one. */
  get everyPollMs(): number | undefined {
    const jump = this.jumps[this.jumpsBeforeDisturbance];
    return jump && Math.max(0, Math.round(jump.dueMs - this.disturbedUntilMs));
  }

  longestJumpMs(beforeMs: number): number {
    return Math.max(0, ...this.jumps.map(({ fromMs, ms }) => (fromMs < beforeMs ? ms : 0)));
  }

  /** Returns whether this is a later disturbance than the known ones. */
  noteDisturbance(untilMs: number): boolean {
    if (untilMs <= this.disturbedUntilMs) return false;
    this.disturbedUntilMs = untilMs;
    this.jumpsBeforeDisturbance = this.jumps.length;
    this.#work.clear();
    this.#awaitedTimers.clear();
    this.stayExactUntil(untilMs + quietMs);
    return true;
  }

  /** Work is new unless it has also occurred just before or after the last jump. */
  noteWork(): void {
    const jumps = this.jumps.length;
    for (const [kind, atMs] of this.#watch.journal.changes.takeWork()) {
      const known = this.#work.get(kind);
      if (known === undefined && this.#work.size >= novelty.kinds) continue;
      const isNew =
        known === undefined || (known.jumps < jumps - 1 && known.timesNew < novelty.timesPerKind);
      this.#work.set(kind, { jumps, timesNew: (known?.timesNew ?? 0) + (isNew ? 1 : 0) });
      if (!isNew) continue;
      this.stayExactUntil(atMs + quietMs);
      if (this.#watch.journal.changes.changedAtMs < atMs) continue;
      this.newWorkMs.push(atMs);
      // The next poll is on time, since it may repeat the work within the same window.
      if (jumps === 0) continue;
      this.#awaitedTimers.clear();
      this.#lateWorkAtMs = atMs;
    }
  }

  stayExactUntil(ms: number): void {
    this.#exactUntilMs = Math.max(this.#exactUntilMs, ms);
  }

  isIdleAt(ms: number): boolean {
    return toMicroseconds(ms) > toMicroseconds(this.#exactUntilMs);
  }

  /** Postpones the events, which are sorted, at most to `latestMs`. Returns whether any has moved. */
  jump(
    pending: readonly PendingEvent[],
    { growth, stopsEveryMs }: Stride,
    latestMs: number,
  ): boolean {
    const nowMs = this.#simulation.now / 1000;
    const leadMs = spacingMs * pending.length;
    const wantedMs = growth * Math.max(quietMs, nowMs - this.disturbedUntilMs);
    const lengthMs = Math.min(wantedMs, this.#limitMs(nowMs));
    const lastStopMs = Math.round(
      nowMs - ((this.#watch.clockOffsetMs + nowMs) % (stopsEveryMs ?? 1)),
    );
    const hasStops = nowMs - this.disturbedUntilMs < defaultLookAheadMs;
    const stopMs = stopsEveryMs && hasStops ? lastStopMs + stopsEveryMs : Infinity;
    let toMs = Math.min(this.#rounded(nowMs + lengthMs, lengthMs), stopMs, latestMs - leadMs);
    // The first timer of each length fires on time, since it may be no poll. So does one from before the last stop.
    const awaited = this.#watch
      .timersUnfiredSince(
        Math.max(this.disturbedUntilMs, this.#lateWorkAtMs),
        stopMs < Infinity ? lastStopMs : -Infinity,
      )
      .filter(({ key, dueAtMs }) => dueAtMs > nowMs && !this.#awaitedTimers.has(key))
      .sort((a, b) => a.dueAtMs - b.dueAtMs)[0];
    if (awaited !== undefined && awaited.dueAtMs - leadMs <= toMs) {
      toMs = awaited.dueAtMs - leadMs;
      this.#awaitedTimers.add(awaited.key);
      this.stayExactUntil(awaited.dueAtMs);
    }
    toMs = Math.floor(toMs);
    if (lengthMs < Math.min(wantedMs, lastingLimitMs)) this.#limitedJumps++;
    const due = pending.filter(({ at }) => at < toMicroseconds(toMs));
    if (due[0] === undefined) return false;
    const dueMs = due[0].at / 1000;
    this.#simulation.postpone(
      new Map(due.map((event, index) => [event, toMicroseconds(toMs + index * spacingMs)])),
    );
    this.stayExactUntil(toMs + (due.length - 1) * spacingMs);
    this.jumps.push({ fromMs: nowMs, dueMs, ms: toMs - nowMs });
    this.#watch.journal.hasJumped = true;
    return true;
  }

  #limitMs(nowMs: number): number {
    const { jumpMs = Infinity } = this.#pace.limit ?? {};
    if (jumpMs === 0 || this.#limitedJumps >= maxLimitedJumps) this.unlimitedFromMs ??= nowMs;
    return this.unlimitedFromMs === undefined ? jumpMs : Infinity;
  }

  #rounded(toMs: number, lengthMs: number): number {
    const unitMs = roundTimesMs.find((ms) => ms <= lengthMs / 2) ?? 1;
    return toMs - ((this.#watch.clockOffsetMs + toMs) % unitMs);
  }
}
