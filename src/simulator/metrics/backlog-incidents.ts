/**
 * Finds the incidents of a message queue, whose requests can all succeed while its messages pile up. A message is in
 * progress from its last delivery until its acknowledgement, and waits at all other times.
 */

import type { Backlog } from '../../model/system/meter.ts';
import { BacklogRecorder } from './backlog.ts';

/** A period in which messages wait without a break. */
export interface BacklogIncident {
  readonly kind: 'growing' | 'stalled';
  readonly fromMs: number;
  readonly toMs: number;
  /** The most messages at one time. */
  readonly peak: number;
  /** When no message waited any more. Null if the run ended first. */
  readonly recoveredMs: number | null;
}

type Period = Pick<BacklogIncident, 'fromMs' | 'toMs'>;

/** Fewer messages than this queue up by chance. */
export const minGrowth = 5;

/** One repeated delivery is what a crash of a consumer costs. */
const maxDeliveries = 2;

interface Sample extends Period {
  readonly backlog: Backlog;
}

interface Wait extends Sample {
  readonly waiting: number;
}

/** Also keeps each state of the backlog, since only a later acknowledgement tells whether a message was in progress. */
export class BacklogHistory extends BacklogRecorder {
  readonly #earlier: Sample[] = [];
  #sinceMs = 0;

  override set(backlog: Backlog, atUs: number): void {
    const { current } = this;
    super.set(backlog, atUs);
    if (current === undefined || current === backlog) return;
    // Thousands of messages can be in flight. Of past deliveries, only one that was repeated too often matters.
    const deliveries = current.deliveries.filter(({ count }) => count > maxDeliveries).slice(0, 1);
    const toMs = atUs / 1000;
    this.#earlier.push({ backlog: { ...current, deliveries }, fromMs: this.#sinceMs, toMs });
    this.#sinceMs = toMs;
  }

  /** The largest first. */
  incidents(endMs: number, lateMs: number): readonly BacklogIncident[] {
    if (this.current === undefined) return [];
    const last = { backlog: this.current, fromMs: this.#sinceMs, toMs: endMs };
    return incidentsOf([...this.#earlier, last], lateMs);
  }
}

function incidentsOf(samples: readonly Sample[], lateMs: number): readonly BacklogIncident[] {
  const stallMs = Math.max(lateMs, 2 * medianIntervalMs(samples));
  const waits = waitsOf(samples, lateMs);
  return streaksOf(waits, ({ waiting }) => waiting > 0)
    .flatMap((streak) => incidentIn(streak, streak.at(-1) !== waits.at(-1), lateMs, stallMs) ?? [])
    .sort((a, b) => b.peak - a.peak);
}

function waitsOf(samples: readonly Sample[], lateMs: number): readonly Wait[] {
  const startsUs = [
    ...samples.flatMap(({ backlog }) => backlog.handledSinceUs),
    ...inProgressAtEnd(samples, lateMs),
  ].sort((a, b) => a - b);
  let [started, ended] = [0, 0];
  return samples.map((sample) => {
    while ((startsUs[started] ?? Infinity) / 1000 <= sample.fromMs) started++;
    ended += sample.backlog.handledSinceUs.length;
    return { ...sample, waiting: sample.backlog.messages - (started - ended) };
  });
}

/** The times of the deliveries that may yet succeed. If many take far longer than any before them, they have failed. */
function inProgressAtEnd(samples: readonly Sample[], lateMs: number): readonly number[] {
  const last = samples.at(-1);
  if (last === undefined) return [];
  const open = last.backlog.deliveries
    .filter(({ count }) => count <= maxDeliveries)
    .map(({ atUs }) => atUs);
  const durationsMs = samples.flatMap(({ backlog, fromMs }) =>
    backlog.handledSinceUs.map((sinceUs) => fromMs - sinceUs / 1000),
  );
  const limitMs = durationsMs.reduce((most, ms) => Math.max(most, 2 * ms), lateMs);
  const recent = open.filter((atUs) => last.toMs - atUs / 1000 <= limitMs);
  return durationsMs.length > 0 && open.length - recent.length >= minGrowth ? recent : open;
}

/** The pace of the consumers: how long the queue has messages between two acknowledgements. One interval is no pace. */
function medianIntervalMs(samples: readonly Sample[]): number {
  const intervalsMs: number[] = [];
  let ms = 0;
  for (const { backlog, fromMs, toMs } of samples) {
    if (backlog.handledSinceUs.length > 0) {
      intervalsMs.push(ms);
      ms = 0;
    }
    if (backlog.messages > 0) ms += toMs - fromMs;
  }
  const { length } = intervalsMs.sort((a, b) => a - b);
  return length < 2 ? 0 : (intervalsMs[Math.floor((length - 1) / 2)] as number);
}

function incidentIn(
  waits: readonly Wait[],
  isDrained: boolean,
  lateMs: number,
  stallMs: number,
): BacklogIncident | undefined {
  const { fromMs, toMs } = periodOf(waits);
  const recorder = new BacklogRecorder();
  let [fewest, growth] = [Infinity, 0];
  for (const { backlog, fromMs, waiting } of waits) {
    fewest = Math.min(fewest, waiting);
    growth = Math.max(growth, waiting - fewest);
    recorder.set(backlog, 1000 * fromMs);
  }
  const metrics = recorder.metrics(1000 * toMs);
  const incident = { fromMs, toMs, peak: metrics.peak, recoveredMs: isDrained ? toMs : null };
  const isLate = Math.min(metrics.peakAgeMs, toMs - fromMs) > lateMs;
  // Without a consumer, a run can end before any message is late.
  const hasNoConsumer = !isDrained && waits.at(-1)?.waiting === metrics.sent;
  if (growth >= minGrowth && (isLate || hasNoConsumer)) return { ...incident, kind: 'growing' };
  const isPoisoned = waits.some(({ backlog }) =>
    backlog.deliveries.some(({ count }) => count > maxDeliveries),
  );
  if (isPoisoned && isLate) return { ...incident, kind: 'stalled' };
  const stall = streaksOf(waits, ({ backlog, waiting }) => waiting === backlog.messages)
    .map(periodOf)
    .find(({ fromMs, toMs }) => toMs - fromMs > stallMs);
  return stall && { ...incident, kind: 'stalled', fromMs: stall.fromMs };
}

const periodOf = (parts: readonly Period[]): Period => ({
  fromMs: parts[0]?.fromMs ?? 0,
  toMs: parts.at(-1)?.toMs ?? 0,
});

/** The sequences of consecutive items that match. */
function streaksOf<T>(items: readonly T[], matches: (item: T) => boolean): readonly T[][] {
  const streaks: T[][] = [[]];
  for (const item of items)
    if (matches(item)) streaks.at(-1)?.push(item);
    else streaks.push([]);
  return streaks.filter(({ length }) => length > 0);
}
