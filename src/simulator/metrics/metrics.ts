/**
 * The metrics of a run. `docs/metrics.md` explains the main ones. Ratios lie between 0 and 1, and are
 * null if the denominator is 0.
 */

import type { Address, NodeId } from '../../model/machine/effects.ts';
import type { DropCause } from '../../model/relation/decision.ts';
import type { Schedule } from '../../model/situation/faults.ts';
import type { AlertMetrics } from './alerts.ts';
import type { BacklogMetrics } from './backlog.ts';
import type { BacklogIncident } from './backlog-incidents.ts';
import type { DiskMetrics } from './disks.ts';
import type { Durations } from './durations.ts';
import type { Incident } from './incidents.ts';
import type { RequestMetrics } from './requests.ts';

/**
 * Counts of messages between nodes. Sends within a node are not counted.
 *
 * `sent + duplicated = delivered + dropped + in flight`, unless the network keeps messages.
 */
export interface MessageCounts {
  sent: number;
  delivered: number;
  duplicated: number;
  dropped: number;
  /** Bytes sent: the size that `messageBytes` declares, or else that of the message's canonical JSON in UTF-8. */
  bytes: number;
}

export interface WriteCounts {
  forced: number;
  unforced: number;
}

/** Metrics of one node. Sent messages count at the sender; delivered, duplicated and dropped ones at the receiver. */
export interface NodeMetrics {
  readonly messages: Readonly<MessageCounts>;
  readonly writes: Readonly<WriteCounts>;
  readonly timersFired: number;
  /** The number of crashes, including those caused by a failed write. */
  readonly crashes: number;
  readonly restarts: number;
  /** Forced writes that failed, and those that the disk acknowledged without persisting them. */
  readonly failedWrites: number;
  readonly lostForces: number;
  /** Virtual time in which the node was neither down nor paused, and that time as a fraction of the run. */
  readonly upMs: number;
  readonly availability: number | null;
}

/** Metrics of a group of operations: all of them, one type, or one client. */
export interface OperationMetrics {
  /** Requested operations, including those that are still queued at their client. */
  readonly arrived: number;
  /** Operations that were started. */
  readonly invoked: number;
  readonly returned: number;
  /** Operations that returned within `answerWithinMs`. */
  readonly inTime: number;
  /** Operations that returned a fallback response (`degraded` in the mark). */
  readonly degraded: number;
  /**
   * The number of attempts: one per operation, plus one for each `retried` mark of a waiting client and for each retry
   * by the workload.
   */
  readonly attempts: number;
  /** Operations that ended with the mark `failed`. */
  readonly errors: number;
  /** Operations that returned an abort (`aborted: true` or `decision: 'abort'` in the mark). */
  readonly aborted: number;
  /** Operations without a response that were abandoned, are overdue, or can no longer get one. */
  readonly unanswered: number;
  /** The period of the rates: from the run's first arrival to the end of the load or the last response, if later. */
  readonly measuredMs: number;
  /** Arrivals per second while the load lasts. Null for a fixed list of operations or a single one, whose rates say nothing about load. */
  readonly offeredPerSecond: number | null;
  /** Returned operations per second. */
  readonly throughputPerSecond: number | null;
  /** Operations per second that returned in time and did not abort. */
  readonly goodputPerSecond: number | null;
  /** From the arrival of an operation to its response, including the time that it was queued at its client. */
  readonly latency: Durations;
  /** Queueing time, from arrival to start. Null unless operations arrive independently of responses. */
  readonly wait: Durations | null;
  /**
   * The fraction of operations that returned in time. Operations that were still pending, and could still return in
   * time, at the end of the run are excluded.
   */
  readonly availability: number | null;
}

export interface ClientMetrics extends OperationMetrics {
  /** The fraction of the time in which no operation of the client was overdue. */
  readonly availabilityInTime: number | null;
}

/** Durations of the spans with one name. Spans that are still open count until the end of the run. */
export interface SpanMetrics extends Durations {
  /** The number of spans that never ended. */
  readonly open: number;
  readonly byProcess: Readonly<Record<Address, Durations & { readonly open: number }>>;
}

export interface Availability {
  /** The deadline for a response. */
  readonly answerWithinMs: number;
  /** {@link OperationMetrics.availability} over all operations. */
  readonly inRequests: number | null;
  /** The fraction of the time in which no client had an overdue operation, without idle time around the load. */
  readonly everyClient: number | null;
  /** The fraction of that time in which at least one client had no overdue operation. */
  readonly someClient: number | null;
  /** The longest time in which clients asked and no operation succeeded. */
  readonly longestOutageMs: number | null;
  /** Whether the last operations had no success, so that `longestOutageMs` is a lower bound. */
  readonly endsInOutage: boolean;
}

/** Requests in total, and by operation, route or workflow. */
export interface GroupedRequestMetrics extends RequestMetrics {
  /** Requests that are open at the end of the run, and not late yet. They count in nothing else. */
  readonly pending: number;
  /** When the oldest of them began. */
  readonly pendingSinceMs: number | null;
  readonly operations: Readonly<Record<string, RequestMetrics>>;
}

/** The queue and the workers of a service. */
export interface LoadMetrics {
  /** The number of workers. */
  readonly capacity: number;
  /** The means are over this time, which covers its requests and the arrivals and responses of clients. */
  readonly measuredMs: number;
  readonly meanQueueLength: number | null;
  readonly maxQueueLength: number;
  readonly meanBusy: number | null;
  /** `meanBusy / capacity` */
  readonly utilisation: number | null;
}

/** The requests of one service, as its callers see them. Each attempt is a request. */
export interface ServiceMetrics extends GroupedRequestMetrics {
  /** Null for a real program. */
  readonly load: LoadMetrics | null;
  /** Only for a message queue. */
  readonly backlog?: BacklogMetrics;
  /** The periods in which its backlog grew or stalled, the largest first. Absent if it had none. */
  readonly backlogIncidents?: readonly BacklogIncident[];
}

export interface Metrics {
  /** The number of decisions applied. */
  readonly events: number;
  readonly messages: Readonly<MessageCounts>;
  readonly messagesByType: Readonly<Record<string, Readonly<MessageCounts>>>;
  readonly drops: Readonly<Record<DropCause, number>>;
  readonly writes: Readonly<WriteCounts>;
  readonly crashes: number;
  readonly restarts: number;
  readonly failedWrites: number;
  readonly lostForces: number;
  readonly timersFired: number;
  readonly operations: OperationMetrics;
  readonly operationsByType: Readonly<Record<string, OperationMetrics>>;
  readonly availability: Availability;
  /** For designs and real services: the operations of clients by outcome, and the requests of each service. */
  readonly endToEnd?: GroupedRequestMetrics;
  readonly services?: Readonly<Record<string, ServiceMetrics>>;
  /**
   * Under a workload: the periods in which the operations of clients failed, were late or were degraded.
   *
   * A request counts at its arrival. Many runs have the figures `incident.fromMs`, `incident.recoveredMs` (of the last
   * incident), `incident.backlogLeft` and `incident.unrecovered`, which includes the runs of `incident.undecided`.
   * Only runs with such periods have times under `incident.lateWithoutFault`, `incident.errors` (among requests that
   * are late throughout) and `incident.backlogs.QUEUE`.
   */
  readonly incidents?: readonly Incident[];
  /** Under a workload: the disks that have made forced writes, by node. */
  readonly disks?: Readonly<Record<NodeId, DiskMetrics>>;
  /** For a design: the calls that were sent again after `resendAfter`, by receiving node. Absent if none was. */
  readonly resends?: Readonly<Record<NodeId, number>>;
  readonly clients: Readonly<Record<Address, ClientMetrics>>;
  readonly nodes: Readonly<Record<NodeId, NodeMetrics>>;
  /** The alerts that a design declares, by name. Absent if it has none. */
  readonly alerts?: Readonly<Record<string, AlertMetrics>>;
  /** How often each mark was emitted. Marks that the run never emitted are absent. */
  readonly marks: Readonly<Record<string, number>>;
  /** Spans by the name that the system gives them. */
  readonly spans: Readonly<Record<string, SpanMetrics>>;
  /** Ratios by the name that the system gives them; null if the denominator is 0. */
  readonly ratios: Readonly<Record<string, number | null>>;
}

export const noMessages = (): MessageCounts => ({
  sent: 0,
  delivered: 0,
  duplicated: 0,
  dropped: 0,
  bytes: 0,
});

/** The queues whose oldest message is late at the end of the run. A healthy queue can have younger ones. */
export const lateBacklogs = ({ services = {}, availability }: Metrics) =>
  Object.entries(services).flatMap(([name, { backlog }]) =>
    backlog && backlog.oldestAgeMs > availability.answerWithinMs ? { name, ...backlog } : [],
  );

/** The incident of requests that were late throughout, if the first was late before any fault could begin. */
export const lateWithoutFault = ({ incidents, availability }: Metrics, faults: Schedule) =>
  incidents?.find(
    ({ isLateThroughout, fromMs }) =>
      isLateThroughout &&
      faults.every(({ atMs = 0 }) => atMs > fromMs + availability.answerWithinMs),
  );
