/** Finds the incidents of a message queue, whose requests can all succeed while its messages pile up. */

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
  const consumers = new Set(
    requests.flatMap(({ operation, caller }) => (operation === 'receive' ? caller : [])),
  ).size;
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
  return incidents.sort((a, b) => b.metrics.peak - a.metrics.peak);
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
  const hasOnlyGrown = !isDrained && shrunkMs === fromMs;
  if (growth >= minGrowth && (isLate || hasOnlyGrown)) return [{ ...period, kind: 'growing' }];
  // A slow consumer has not stalled just because the run ends between two of its messages.
  const isStalled = !isDrained && toMs - shrunkMs > Math.max(lateMs, 2 * longestGapMs);
  return isStalled ? [{ ...period, kind: 'stalled', fromMs: shrunkMs }] : [];
}
