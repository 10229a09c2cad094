/** Groups timers into time scales, so that faults can be drawn for each and a long timer does not hide a short one. */

export interface TimeScale {
  /** The longest timer of the group. */
  readonly timeoutMs: number;
  /** Its relative share of the runs, at most 1. */
  readonly weight: number;
}

/** Shorter faults would hardly outlast a few messages. */
const minTimeoutMs = 150;
/** The faults of one scale vary enough for timers that are this many times shorter. */
const scaleRatio = 10;
/** Up to this length, a scale gets its full share whatever it costs. */
const affordableMs = 15_000;
/** By the events during one timeout, a longer scale gets fewer runs, or none: one run would take the whole budget of `fuzz`. */
const maxEvents = { fullShare: 1000, anyShare: 50_000 };

/** At least one scale, the longest first. `eventsPerMs` simulates, so it is called only for long timers. */
export function timeScalesOf(
  timersMs: readonly number[],
  eventsPerMs: (horizonMs: number) => number,
): readonly TimeScale[] {
  const lengthsMs = timersMs
    .map((ms) => Math.max(minTimeoutMs, Math.ceil(20 * ms) / 20))
    .sort((a, b) => b - a);
  const [longestMs = 0] = lengthsMs;
  const rate = longestMs > affordableMs ? eventsPerMs(longestMs) : 0;
  const scales: TimeScale[] = [];
  for (const timeoutMs of lengthsMs) {
    const events = timeoutMs > affordableMs ? timeoutMs * rate : 0;
    const last = scales.at(-1);
    // A scale with few runs does not stand in for a timer that can have many.
    const weight = Math.min(1, maxEvents.fullShare / events);
    const isCovered = last && timeoutMs * scaleRatio >= last.timeoutMs && weight <= 2 * last.weight;
    if (!isCovered && events <= maxEvents.anyShare) scales.push({ timeoutMs, weight });
  }
  return scales.length > 0 ? scales : [{ timeoutMs: minTimeoutMs, weight: 1 }];
}

/** Beyond this many events during one timeout, a single run would take minutes. */
const maxCostlyEvents = 250_000;

/** An ordinary fault lasts up to this many timeouts, since one may follow another, as when a suspect is declared dead. */
const timeoutsInSeries = 4;

/** The long timers, and the times that a few runs of their own must outlast, because ordinary runs hardly do. */
export function longTimersOf(
  timersMs: readonly number[],
  eventsPerMs: (horizonMs: number) => number,
) {
  const longMs = [...new Set(timersMs)].filter((ms) => ms > affordableMs).sort((a, b) => a - b);
  const eventsOf = (ms: number) => ms * eventsPerMs(longMs.at(-1) as number);
  const costlyMs: number[] = [];
  for (const ms of longMs.toReversed()) {
    const isCostly = eventsOf(ms) > 10 * maxEvents.fullShare && eventsOf(ms) <= maxCostlyEvents;
    // A computed timer can have hundreds of similar lengths, which share their runs.
    if (isCostly && 1.5 * ms <= (costlyMs[0] ?? Infinity)) costlyMs.unshift(ms);
  }
  const seriesMs = costlyMs.slice(-1).flatMap((ms) => {
    const count = Math.min(timeoutsInSeries, Math.floor(maxCostlyEvents / eventsOf(ms)));
    return count > 1 ? [count * ms] : [];
  });
  return { lengthsMs: longMs, costlyMs: [...costlyMs, ...seriesMs] };
}
