/** The counts of one group of operations, and the rates that follow from them. */
import { DurationRecorder, type Histograms } from './durations.ts';
import type { OperationMetrics } from './metrics.ts';

export class OperationGroup {
  arrived = 0;
  invoked = 0;
  returned = 0;
  inTime = 0;
  degraded = 0;
  attempts = 0;
  errors = 0;
  aborted = 0;
  abortedInTime = 0;
  unanswered = 0;
  /** The number of operations that ended without a response, or with a late one. */
  failed = 0;
  readonly latency: DurationRecorder;
  /** Records queueing times. Present only for open-loop workloads, since otherwise no operation is queued. */
  #wait: DurationRecorder | undefined;
  readonly #histograms: Histograms | undefined;
  readonly #name: string;

  constructor(histograms: Histograms | undefined, histogramName: string) {
    this.#histograms = histograms;
    this.#name = histogramName;
    this.latency = new DurationRecorder(histograms?.(`latency${histogramName}`));
  }

  recordWait(us: number): void {
    this.#wait ??= new DurationRecorder(this.#histograms?.(`wait${this.#name}`));
    this.#wait.record(us);
  }

  /** `loadUs` is the part of the period in which loops generated the operations, or 0 if none did. */
  metrics(periodUs: number, loadUs: number): OperationMetrics {
    const { arrived, invoked, returned, inTime, degraded, attempts, errors, failed } = this;
    const decidedCount = inTime + failed;
    const perSecond = (count: number): number | null => {
      if (count === 0) return 0;
      return periodUs === 0 ? null : count / (periodUs / 1e6);
    };
    return {
      arrived,
      invoked,
      returned,
      inTime,
      degraded,
      attempts,
      errors,
      aborted: this.aborted,
      unanswered: this.unanswered,
      measuredMs: periodUs / 1000,
      offeredPerSecond: loadUs === 0 ? null : arrived / (loadUs / 1e6),
      throughputPerSecond: perSecond(returned),
      goodputPerSecond: perSecond(inTime - this.abortedInTime),
      latency: this.latency.durations(),
      wait: this.#wait?.durations() ?? null,
      availability: decidedCount === 0 ? null : inTime / decidedCount,
    };
  }
}
