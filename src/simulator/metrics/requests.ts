/** The outcomes of requests, and the metrics that are counted from them. Runs, sweeps and alerts share them. */
import type { NodeId } from '../../model/machine/effects.ts';
import type { Backlog, RequestOutcome } from '../../model/system/meter.ts';
import { DurationRecorder, type Durations, type Histogram } from './durations.ts';

export interface RequestResult {
  readonly outcome: RequestOutcome;
  /** `ok`, `degraded`, or the error. */
  readonly code: string;
}

/** A request that has ended. Times are virtual, in microseconds. */
export interface RequestObservation extends RequestResult {
  /** Undefined for an operation of a client, which is measured end to end. */
  readonly service: string | undefined;
  readonly operation: string;
  readonly caller: NodeId;
  readonly startedUs: number;
  readonly atUs: number;
  /** Whether it took longer than `answerWithinMs`. */
  readonly isLate: boolean;
  /** @internal Whether it was cancelled while it waited for a message of a queue. */
  readonly isEmptyPoll?: true;
}

/** The queue and the workers of a service, from `atUs` on. */
export interface LoadObservation {
  readonly service: string;
  readonly atUs: number;
  readonly queued: number;
  readonly busy: number;
  readonly capacity: number;
  /** Only for a message queue. */
  readonly backlog?: Backlog;
}

/** Metrics of a group of requests. A rejection is a response, so it is no error and no downtime. */
export interface RequestMetrics {
  /** The sum of the four outcomes. */
  readonly requests: number;
  readonly succeeded: number;
  readonly degraded: number;
  readonly rejected: number;
  readonly failed: number;
  /** Requests that their caller no longer needed. They count in nothing else. */
  readonly cancelled: number;
  /** Responses that came after `answerWithinMs`. */
  readonly late: number;
  /** The rejected and the failed requests by code. */
  readonly rejections: Readonly<Record<string, number>>;
  readonly failures: Readonly<Record<string, number>>;
  readonly perSecond: number | null;
  /** `failed / requests` */
  readonly errorRate: number | null;
  /** `(requests - failed - late) / requests` */
  readonly availability: number | null;
  /** The response time of all requests that did not fail. */
  readonly latency: Durations;
}

/** The result of an operation, from the mark `returned` or `failed` that ends it. */
export function resultOfMark(name: string, data: unknown): RequestResult {
  const { degraded, rejected, error } = Object(data) as Readonly<Record<string, unknown>>;
  if (name === 'returned') return degraded === true ? degradedResult : success;
  const code = typeof error === 'string' ? error : 'error';
  return { outcome: rejected === true ? 'rejected' : 'failed', code };
}

/**
 * Whether the data of a mark `returned` reports an abort: `aborted: true`, or else the `decision` of an atomic commit
 * protocol.
 */
export function isAbort(data: unknown): boolean {
  const { aborted, decision } = Object(data) as Readonly<Record<string, unknown>>;
  return aborted === undefined ? decision === 'abort' : aborted === true;
}

const success: RequestResult = { outcome: 'succeeded', code: 'ok' };
const degradedResult: RequestResult = { outcome: 'degraded', code: 'degraded' };
export const noResponse: RequestResult = { outcome: 'failed', code: 'no-response' };

/** A code can be a message with an id in it. Beyond this many, codes count as `other`. */
const maxCodes = 20;

export class RequestCounter {
  readonly #counts = { succeeded: 0, degraded: 0, rejected: 0, failed: 0, cancelled: 0 };
  readonly #codes = { rejected: new Map<string, number>(), failed: new Map<string, number>() };
  readonly #latency: DurationRecorder;
  #late = 0;

  constructor(histogram?: Histogram) {
    this.#latency = new DurationRecorder(histogram);
  }

  add({ outcome, code, startedUs, atUs, isLate }: RequestObservation): void {
    this.#counts[outcome]++;
    if (outcome === 'rejected' || outcome === 'failed') {
      const codes = this.#codes[outcome];
      const key = codes.size < maxCodes || codes.has(code) ? code : 'other';
      codes.set(key, (codes.get(key) ?? 0) + 1);
    }
    if (outcome === 'failed' || outcome === 'cancelled') return;
    if (isLate) this.#late++;
    this.#latency.record(atUs - startedUs);
  }

  /** `durationUs` is the time in which the requests were counted. */
  metrics(durationUs: number): RequestMetrics {
    const { succeeded, degraded, rejected, failed } = this.#counts;
    const requests = succeeded + degraded + rejected + failed;
    return {
      requests,
      ...this.#counts,
      late: this.#late,
      rejections: Object.fromEntries(this.#codes.rejected),
      failures: Object.fromEntries(this.#codes.failed),
      perSecond: durationUs === 0 ? null : requests / (durationUs / 1e6),
      errorRate: requests === 0 ? null : failed / requests,
      availability: requests === 0 ? null : (requests - failed - this.#late) / requests,
      latency: this.#latency.durations(),
    };
  }
}
