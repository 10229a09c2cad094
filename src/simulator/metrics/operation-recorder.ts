/** Records the metrics of operations: counts and latencies by type and by client, and availability. */

import { type Address, nodeOfAddress } from '../../model/machine/effects.ts';
import { callOf } from '../../model/situation/loops.ts';
import type { RunListener } from '../options.ts';
import { Fifo } from '../workload/fifo.ts';
import { AvailabilityTracker, type OpenOperation } from './availability.ts';
import type { Histograms } from './durations.ts';
import { IncidentRecorder } from './incidents.ts';
import type { Availability, ClientMetrics } from './metrics.ts';
import { OperationGroup } from './operation-group.ts';
import { OutageTracker } from './outages.ts';
import {
  isAbort,
  noResponse,
  type RequestObservation,
  type RequestResult,
  resultOfMark,
} from './requests.ts';
import type { ServiceRecorder } from './service-recorder.ts';

export class OperationRecorder {
  /** The process that is about to start its oldest queued operation. */
  starting: Address | undefined;
  readonly #histograms: Histograms | undefined;
  readonly #answerWithinMs: number;
  readonly #availability: AvailabilityTracker;
  readonly #outages = new OutageTracker();
  readonly #total: OperationGroup;
  readonly #byType = new Map<string, OperationGroup>();
  readonly #byClient = new Map<Address, OperationGroup>();
  /** The queued operations of each process. */
  readonly #arrived = new Map<Address, Fifo<OpenOperation>>();
  /** Operations in progress, by call name, or by process if they have none. */
  readonly #started = new Map<string, OpenOperation>();
  /** The calls that will be retried, so that their next failure does not count as their end. */
  readonly #retrying = new Set<string>();
  readonly #services: ServiceRecorder | undefined;
  readonly #listener: RunListener | undefined;
  /** Only under a workload. */
  #incidents: IncidentRecorder | undefined;
  #firstArrivalUs: number | undefined;
  #lastArrivalUs = 0;
  #lastResponseUs = 0;
  #lastAbandonedUs = 0;

  constructor(
    answerWithinMs: number,
    histograms: Histograms | undefined,
    services: ServiceRecorder | undefined,
    listener: RunListener | undefined,
  ) {
    this.#services = services;
    this.#listener = listener;
    this.#histograms = histograms;
    this.#answerWithinMs = answerWithinMs;
    this.#availability = new AvailabilityTracker(Math.round(answerWithinMs * 1000));
    this.#total = new OperationGroup(histograms, '');
  }

  arrived(process: Address, data: unknown, atUs: number, closedLoop?: string): void {
    this.#incidents ??= new IncidentRecorder();
    let queue = this.#arrived.get(process);
    if (queue === undefined) {
      queue = new Fifo();
      this.#arrived.set(process, queue);
    }
    const operation = this.#recordArrival(process, data, atUs);
    this.#incidents.arrived(operation.name, closedLoop);
    queue.add(operation);
  }

  invoked(process: Address, data: unknown, atUs: number): void {
    const call = callOf(data);
    const inProgress = this.#started.get(call ?? process);
    if (inProgress !== undefined && call !== undefined) return this.retried(process, data);
    // A process has at most one unnamed operation in progress: starting another abandons the previous operation.
    if (inProgress !== undefined) this.#abandon(inProgress, atUs);
    const arrived = this.starting === process ? this.#arrived.get(process)?.dequeue() : undefined;
    const operation = arrived ?? this.#recordArrival(process, data, atUs);
    this.#started.set(call ?? process, operation);
    for (const group of this.#groupsOf(operation)) {
      group.invoked++;
      group.attempts++;
      if (arrived !== undefined) group.recordWait(atUs - arrived.arrivedAt);
    }
  }

  retried(process: Address, data: unknown): void {
    const operation = this.#started.get(callOf(data) ?? process);
    if (operation !== undefined) for (const group of this.#groupsOf(operation)) group.attempts++;
  }

  returned(process: Address, data: unknown, atUs: number): void {
    const operation = this.#takeStarted(process, data);
    if (operation === undefined) return;
    const inTime = this.#availability.ended(operation, atUs);
    const result = resultOfMark('returned', data);
    this.#report(operation, result, atUs, !inTime);
    const isAborted = isAbort(data);
    this.#lastResponseUs = atUs;
    this.#services?.measureAllUntil(atUs);
    if (isAborted) this.#outages.unserved(operation, atUs);
    else this.#outages.succeeded(operation, atUs);
    for (const group of this.#groupsOf(operation)) {
      group.returned++;
      if (isAborted) group.aborted++;
      if (isAborted && inTime) group.abortedInTime++;
      if (result.outcome === 'degraded') group.degraded++;
      if (inTime) group.inTime++;
      else group.failed++;
      group.latency.record(atUs - operation.arrivedAt);
    }
  }

  failed(process: Address, data: unknown, atUs: number): void {
    if (this.#retrying.delete(callOf(data) ?? '')) return;
    const operation = this.#takeStarted(process, data);
    if (operation === undefined) return;
    this.#lastResponseUs = atUs;
    this.#services?.measureAllUntil(atUs);
    this.#endUnreturned(operation, atUs, resultOfMark('failed', data));
    for (const group of this.#groupsOf(operation)) group.errors++;
  }

  willRetry(call: string): void {
    this.#retrying.add(call);
  }

  abandoned(call: string, atUs: number): void {
    const operation = this.#takeStarted(call, { call });
    if (operation !== undefined) this.#abandon(operation, atUs);
  }

  open() {
    const { arrived, returned, errors, unanswered } = this.#total;
    return {
      requests: arrived - returned - errors - unanswered,
      changedAtUs: Math.max(this.#lastArrivalUs, this.#lastResponseUs),
    };
  }

  /** The arrival times of the operations that are open, and not late yet. */
  pendingSince(atUs: number): readonly number[] {
    const open = this.#availability.openOperations(atUs);
    return open.flatMap(({ late, arrivedAt }) => (late ? [] : arrivedAt));
  }

  /**
   * Returns the final operation metrics. `isOver`: no event is left, so pending operations will never get a response.
   * `loadEndUs` is undefined for a run without loops.
   */
  finish(atUs: number, isOver: boolean, loadEndUs: number | undefined) {
    const open = this.#availability.openOperations(atUs);
    for (const operation of open) {
      const isUnanswered = operation.late || isOver;
      this.#outages.unserved(operation, atUs, isUnanswered);
      if (!isUnanswered) continue;
      this.#report(operation, noResponse, atUs, operation.late);
      for (const group of this.#groupsOf(operation)) {
        group.failed++;
        group.unanswered++;
      }
    }
    // A run without further events has seen the rest of its load. One that was stopped has not.
    const seenUntilUs = Math.min(loadEndUs ?? 0, isOver ? Infinity : atUs);
    const loadUntilUs = Math.max(this.#lastArrivalUs, seenUntilUs);
    const untilUs = Math.max(this.#lastResponseUs, loadUntilUs);
    const fromUs = this.#firstArrivalUs ?? untilUs;
    const hasLoops = loadEndUs !== undefined && this.#total.arrived > 1;
    const loadUs = hasLoops ? loadUntilUs - fromUs : 0;
    const metricsOf = (group: OperationGroup) => group.metrics(untilUs - fromUs, loadUs);
    // The time in which a client still waits is not idle.
    const waitedUs = Math.max(untilUs, open.length > 0 ? atUs : this.#lastAbandonedUs) - fromUs;
    const nowUs = Math.max(atUs, untilUs);
    const shares = this.#availability.shares(nowUs, waitedUs);
    const operations = metricsOf(this.#total);
    const availability: Availability = {
      answerWithinMs: this.#answerWithinMs,
      inRequests: operations.availability,
      everyClient: shares?.everyClient ?? null,
      someClient: shares?.someClient ?? null,
      ...this.#outages.metrics(),
    };
    const clients: Record<Address, ClientMetrics> = {};
    for (const [client, group] of this.#byClient)
      clients[client] = {
        ...metricsOf(group),
        availabilityInTime: this.#availability.shareOf(client, nowUs, waitedUs),
      };
    const operationsByType = Object.fromEntries(
      [...this.#byType].map(([type, group]) => [type, metricsOf(group)]),
    );
    const pendingSinceUs = isOver ? undefined : open.find(({ late }) => !late)?.arrivedAt;
    const incidents = this.#incidents?.incidents(
      (pendingSinceUs ?? Infinity) / 1000,
      loadUntilUs / 1000,
    );
    return { operations, operationsByType, availability, ...(incidents && { incidents }), clients };
  }

  #recordArrival(process: Address, data: unknown, atUs: number): OpenOperation {
    const type = operationType(data);
    const { service } = Object(data) as { readonly service?: unknown };
    const name = typeof service === 'string' ? service : type;
    const operation = this.#availability.addOperation(metricsAddress(process), type, atUs, name);
    for (const group of this.#groupsOf(operation)) group.arrived++;
    this.#firstArrivalUs ??= atUs;
    this.#lastArrivalUs = atUs;
    this.#services?.operationArrived(atUs);
    this.#outages.arrived(atUs);
    return operation;
  }

  #takeStarted(process: Address, data: unknown): OpenOperation | undefined {
    const name = callOf(data) ?? process;
    const operation = this.#started.get(name);
    this.#started.delete(name);
    return operation;
  }

  #abandon(operation: OpenOperation, atUs: number): void {
    this.#lastAbandonedUs = atUs;
    this.#services?.measureAllUntil(atUs);
    this.#endUnreturned(operation, atUs, noResponse);
    for (const group of this.#groupsOf(operation)) group.unanswered++;
  }

  #endUnreturned(operation: OpenOperation, atUs: number, result: RequestResult): void {
    if (result.outcome === 'rejected') this.#outages.succeeded(operation, atUs);
    else this.#outages.unserved(operation, atUs);
    const inTime = this.#availability.ended(operation, atUs);
    this.#report(operation, result, atUs, !inTime);
    for (const group of this.#groupsOf(operation)) group.failed++;
  }

  #report(operation: OpenOperation, result: RequestResult, atUs: number, isLate: boolean): void {
    this.#incidents?.add(operation.name, operation.arrivedAt, atUs, result, isLate);
    if (!this.#services && !this.#listener?.request) return;
    const observation: RequestObservation = {
      service: undefined,
      operation: operation.name,
      caller: nodeOfAddress(operation.client),
      startedUs: operation.arrivedAt,
      atUs,
      outcome: result.outcome,
      code: result.code,
      isLate,
    };
    this.#services?.operationEnded(observation);
    this.#listener?.request?.(observation);
  }

  #groupsOf({ type, client }: OpenOperation): readonly OperationGroup[] {
    return [
      this.#total,
      this.#group(this.#byType, type, ' of'),
      this.#group(this.#byClient, client, ' at'),
    ];
  }

  #group(groups: Map<string, OperationGroup>, name: string, histogramName: string): OperationGroup {
    let group = groups.get(name);
    if (group === undefined) {
      group = new OperationGroup(this.#histograms, `${histogramName} ${name}`);
      groups.set(name, group);
    }
    return group;
  }
}

/** The type of an operation, such as `BEGIN` or `write`. */
function operationType(data: unknown): string {
  if (typeof data === 'string') return data;
  if (typeof data === 'object' && data !== null && 'type' in data && typeof data.type === 'string')
    return data.type;
  return 'operation';
}

/**
 * The address under which metrics are kept. Instances of a family (`node/family/key`) share the family's address, so
 * that memory does not grow with the run.
 */
export function metricsAddress(process: Address): Address {
  const firstSlash = process.indexOf('/');
  const secondSlash = firstSlash < 0 ? -1 : process.indexOf('/', firstSlash + 1);
  return secondSlash < 0 ? process : process.slice(0, secondSlash);
}
