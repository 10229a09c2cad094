/**
 * Finds the incidents of a message queue, whose requests can all succeed while its messages pile up. A message is in
 * progress from its last delivery until its acknowledgement, and waits at all other times.
 */

import type { Backlog } from '../../model/system/meter.ts';
import { type BacklogMetrics, BacklogRecorder } from '../../simulator/metrics/backlog.ts';
import type { LoadObservation } from '../../simulator/metrics/requests.ts';
import type { Period } from './recording.ts';

/** A period in which messages wait without a break. */
export interface BacklogIncident extends Period {
  readonly kind: 'growing' | 'stalled';
  readonly metrics: BacklogMetrics;
  readonly recoveredMs: number | undefined;
}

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

/** The largest first. */
export function backlogIncidents(
  loads: readonly LoadObservation[],
  endMs: number,
  lateMs: number,
): readonly BacklogIncident[] {
  const samples = loads
    .flatMap(({ backlog, atUs }, at) =>
      backlog === undefined || backlog === loads[at - 1]?.backlog
        ? []
        : { backlog, fromMs: atUs / 1000 },
    )
    .map((sample, at, all) => ({ ...sample, toMs: all[at + 1]?.fromMs ?? endMs }));
  const stallMs = Math.max(lateMs, 2 * medianIntervalMs(samples));
  const waits = waitsOf(samples, lateMs);
  return streaksOf(waits, ({ waiting }) => waiting > 0)
    .flatMap((streak) => incidentIn(streak, streak.at(-1) !== waits.at(-1), lateMs, stallMs) ?? [])
    .sort((a, b) => b.metrics.peak - a.metrics.peak);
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
  const incident = { fromMs, toMs, metrics, recoveredMs: isDrained ? toMs : undefined };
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
