/** Finds the incidents of a message queue, whose requests can all succeed while its messages pile up. */

import { groupBy } from '../../model/data/group-by.ts';
import type { Backlog } from '../../model/system/meter.ts';
import { type BacklogMetrics, BacklogRecorder } from '../../simulator/metrics/backlog.ts';
import type { LoadObservation, RequestObservation } from '../../simulator/metrics/requests.ts';
import type { Period } from './recording.ts';

/** A period in which messages wait for a consumer without a break. */
export interface BacklogIncident extends Period {
  readonly kind: 'growing' | 'stalled';
  readonly metrics: BacklogMetrics;
  readonly recoveredMs: number | undefined;
}

/** Fewer messages than this queue up by chance. */
export const minGrowth = 5;

interface Sample {
  readonly backlog: Backlog;
  readonly atUs: number;
  readonly waiting: number;
}

/** The largest first. A backlog is no incident if it only shrinks, or if consumers take each message within `lateMs`. */
export function backlogIncidents(
  loads: readonly LoadObservation[],
  requests: readonly RequestObservation[],
  endMs: number,
  lateMs: number,
): readonly BacklogIncident[] {
  const receives = requests.filter(({ operation }) => operation === 'receive');
  const consumers = consumersOf(loads, receives);
  const incidents: BacklogIncident[] = [];
  let samples: Sample[] = [];
  for (const { backlog, atUs } of loads) {
    if (backlog === undefined) continue;
    // A consumer that fails on every message leaves them all in flight, so only one for each counts as being worked on.
    const waiting = backlog.messages - Math.min(backlog.inFlight, consumers);
    if (waiting > 0) samples.push({ backlog, atUs, waiting });
    else {
      incidents.push(...incidentIn(samples, atUs / 1000, true, lateMs));
      samples = [];
    }
  }
  incidents.push(...incidentIn(samples, endMs, false, lateMs));
  if (incidents.every(({ recoveredMs }) => recoveredMs !== undefined))
    incidents.push(...poisonIncident(loads, receives, endMs, lateMs));
  return incidents.sort((a, b) => b.metrics.peak - a.metrics.peak);
}

/** How many messages can be worked on at once. One node can have parallel branches, or take a batch. */
function consumersOf(loads: readonly LoadObservation[], receives: readonly RequestObservation[]) {
  const handled = loads.flatMap(({ backlog, atUs }, at) =>
    backlog === undefined || backlog === loads[at - 1]?.backlog
      ? []
      : backlog.handledSinceUs.map((startedUs) => ({ startedUs, atUs })),
  );
  const byNode = [...groupBy(receives, ({ caller }) => caller).values()];
  const polling = byNode.reduce((sum, own) => sum + Math.max(1, mostAtOnce(own)), 0);
  return Math.max(polling, mostAtOnce(handled));
}

function mostAtOnce(spans: readonly Pick<RequestObservation, 'startedUs' | 'atUs'>[]): number {
  const edges = spans
    .flatMap(({ startedUs, atUs }) => [
      { atUs: startedUs, change: 1 },
      { atUs, change: -1 },
    ])
    .sort((a, b) => a.atUs - b.atUs || a.change - b.change);
  let [open, most] = [0, 0];
  for (const { change } of edges) {
    open += change;
    most = Math.max(most, open);
  }
  return most;
}

/** A message that fails again and again never waits, since an idle consumer takes it at once. */
function poisonIncident(
  loads: readonly LoadObservation[],
  receives: readonly RequestObservation[],
  toMs: number,
  lateMs: number,
): readonly BacklogIncident[] {
  const last = loads.at(-1)?.backlog;
  const sinceUs = last?.oldestSinceUs ?? Infinity;
  const during = loads.filter(({ atUs }) => atUs >= sinceUs);
  const first = during[0]?.backlog;
  if (!first || !last || toMs - sinceUs / 1000 <= lateMs) return [];
  const deliveries = receives.filter(({ code, atUs }) => code === 'ok' && atUs >= sinceUs).length;
  // One repeated delivery is what a crash of a consumer costs.
  if (deliveries < first.messages + last.sent - first.sent + 2) return [];
  const recorder = new BacklogRecorder();
  for (const { backlog = last, atUs } of during) recorder.set(backlog, atUs);
  const metrics = recorder.metrics(1000 * toMs);
  return [{ kind: 'stalled', fromMs: sinceUs / 1000, toMs, metrics, recoveredMs: undefined }];
}

function incidentIn(
  samples: readonly Sample[],
  toMs: number,
  isDrained: boolean,
  lateMs: number,
): readonly BacklogIncident[] {
  if (samples[0] === undefined) return [];
  const fromMs = samples[0].atUs / 1000;
  const recorder = new BacklogRecorder();
  let [fewest, growth, shrunkMs, longestGapMs] = [Infinity, 0, fromMs, 0];
  for (const [index, { backlog, atUs, waiting }] of samples.entries()) {
    if (waiting < (samples[index - 1]?.waiting ?? 0)) {
      longestGapMs = Math.max(longestGapMs, atUs / 1000 - shrunkMs);
      shrunkMs = atUs / 1000;
    }
    fewest = Math.min(fewest, waiting);
    growth = Math.max(growth, waiting - fewest);
    recorder.set(backlog, atUs);
  }
  const metrics = recorder.metrics(1000 * toMs);
  const period = { fromMs, toMs, metrics, recoveredMs: isDrained ? toMs : undefined };
  const isLate = Math.min(metrics.peakAgeMs, toMs - fromMs) > lateMs;
  // Without a consumer, a run can end before any message is late.
  const hasOnlyGrown = !isDrained && shrunkMs === fromMs && recorder.current?.inFlight === 0;
  if (growth >= minGrowth && (isLate || hasOnlyGrown)) return [{ ...period, kind: 'growing' }];
  // A slow consumer has not stalled just because the run ends between two of its messages.
  const isStalled = !isDrained && toMs - shrunkMs > Math.max(lateMs, 2 * longestGapMs);
  return isStalled ? [{ ...period, kind: 'stalled', fromMs: shrunkMs }] : [];
}
