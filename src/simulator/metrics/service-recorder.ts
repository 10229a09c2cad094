/** Records the requests and the load of each service, as the system's meter reports them. */

import type { Instance } from '../../model/system/instance.ts';
import type {
  Backlog,
  Meter,
  MeterFactory,
  MeterOutput,
  OpenRequest,
  RequestOutcome,
} from '../../model/system/meter.ts';
import { endToEnd } from '../../model/system/meter.ts';
import type { RunListener } from '../options.ts';
import { patienceMs, waitingIn } from './backlog.ts';
import { BacklogHistory } from './backlog-incidents.ts';
import type { Histograms } from './durations.ts';
import type { GroupedRequestMetrics, LoadMetrics, Metrics } from './metrics.ts';
import { noResponse, RequestCounter, type RequestObservation } from './requests.ts';

interface RecorderOptions {
  readonly answerWithinMs: number;
  readonly histograms: Histograms | undefined;
  readonly listener: RunListener | undefined;
}

/** The name of the histogram of a scope: `endToEnd`, a service, or one of these with a dot and an operation. */
export const responseTimeOf = (scope: string): string => `response time of ${scope}`;

export class ServiceRecorder implements MeterOutput {
  readonly meter: Meter;
  /** When a message of the load last left a queue. Those that a worker produces forever do not count. */
  drainedAtUs = 0;
  #lastOperationUs = 0;
  readonly #options: RecorderOptions;
  readonly #deadlineUs: number;
  readonly #endToEnd: Requests;
  readonly #services = new Map<string, Requests>();
  readonly #loads = new Map<string, Load>();
  readonly #backlogs = new Map<string, BacklogHistory>();
  readonly #down = new Set<string>();
  #hasArrivals = false;

  constructor(createMeter: MeterFactory, instance: Instance, options: RecorderOptions) {
    this.#options = options;
    this.#deadlineUs = Math.round(options.answerWithinMs * 1000);
    this.#endToEnd = new Requests(endToEnd, options.histograms);
    this.meter = createMeter(instance, this);
    for (const [service, capacity] of Object.entries(this.meter.capacities)) {
      const scope = service === endToEnd ? `the service ${service}` : service;
      this.#services.set(service, new Requests(scope, options.histograms));
      if (capacity !== null) this.#loads.set(service, new Load(capacity));
    }
    for (const [service, backlog] of this.meter.backlogs ?? []) {
      this.#backlogs.set(service, new BacklogHistory());
      this.load(service, 0, 0, 0, backlog);
    }
  }

  /** The time before the first arrival does not count for a service that has had no work in it. */
  operationArrived(atUs: number): void {
    if (!this.#hasArrivals)
      for (const [name, requests] of this.#services)
        if (requests.untilUs === 0 && !this.#loads.get(name)?.wasUsed) requests.fromUs = atUs;
    this.#hasArrivals = true;
    this.measureAllUntil(atUs);
  }

  operationEnded(observation: RequestObservation): void {
    this.#endToEnd.add(observation);
    this.#lastOperationUs = observation.atUs;
  }

  /** Whether a node is neither down nor paused. */
  isUp(node: string, isUp: boolean): void {
    if (isUp) this.#down.delete(node);
    else this.#down.add(node);
  }

  ended(request: OpenRequest, outcome: RequestOutcome, code: string, atUs: number): void {
    const { service, operation, caller, startedUs } = request;
    const isLate = this.#isLate(request, atUs);
    // A caller that has found another way must not hide that the service hangs.
    if (outcome === 'cancelled' && (isLate || this.#down.has(service)))
      return this.ended(request, noResponse.outcome, noResponse.code, atUs);
    if (outcome !== 'cancelled') this.#measureUntil(service, atUs);
    const observation = { service, operation, caller, startedUs, atUs, outcome, code, isLate };
    this.#services.get(service)?.add(observation);
    // A vain wait for anything else, such as a lock, is no sign of health.
    const isEmptyPoll = outcome === 'cancelled' && request.isIdle && this.#backlogs.has(service);
    this.#options.listener?.request?.(isEmptyPoll ? { ...observation, isEmptyPoll } : observation);
  }

  load(service: string, queued: number, busy: number, atUs: number, backlog?: Backlog): void {
    const load = this.#loads.get(service);
    if (load === undefined) return;
    const messages = this.#backlogs.get(service);
    const length = queued + waitingIn(backlog);
    if (load.queued === length && load.busy === busy && messages?.current === backlog) return;
    load.set(length, busy, atUs);
    const { messages: earlier = 0, oldestSinceUs } = messages?.current ?? {};
    const isOfLoad = (oldestSinceUs ?? 0) <= this.#lastOperationUs + 1000 * patienceMs;
    if (backlog !== undefined && backlog.messages < earlier && isOfLoad) this.drainedAtUs = atUs;
    if (backlog !== undefined) messages?.set(backlog, atUs);
    this.#options.listener?.load?.({
      service,
      atUs,
      queued,
      busy,
      capacity: load.capacity,
      ...(backlog && { backlog }),
    });
  }

  /** `isOver`: no event is left, so open requests will never get a response. `pendingUs` has the starts of the clients' open ones. */
  finish(
    atUs: number,
    isOver: boolean,
    pendingUs: readonly number[],
    loadPeriodUs: number,
  ): Pick<Metrics, 'endToEnd' | 'services'> {
    if (!isOver) for (const startedUs of pendingUs) this.#endToEnd.addPending(startedUs);
    if (pendingUs.length > 0) this.measureAllUntil(atUs);
    for (const request of this.meter.openRequests())
      if (this.#isLate(request, atUs) || (isOver && request.isIdle !== true))
        this.ended(request, noResponse.outcome, noResponse.code, atUs);
      else if (request.isIdle !== true) {
        this.#services.get(request.service)?.addPending(request.startedUs);
        this.#measureUntil(request.service, atUs);
      }
    const services = [...this.#services].map(([name, requests]) => {
      const backlog = this.#backlogs.get(name)?.metrics(atUs);
      // Messages that are left are open work, as pending requests are.
      if (backlog !== undefined && backlog.left > 0) this.#measureUntil(name, atUs);
      const load = this.#loads.get(name)?.metrics(requests.fromUs) ?? null;
      const backlogIncidents = this.#backlogs
        .get(name)
        ?.incidents(atUs / 1000, this.#options.answerWithinMs);
      const ofQueue = backlog && { backlog, ...(backlogIncidents?.[0] && { backlogIncidents }) };
      return [name, { ...requests.metrics(), load, ...ofQueue }];
    });
    return {
      endToEnd: this.#endToEnd.metrics(loadPeriodUs),
      services: Object.fromEntries(services),
    };
  }

  /** The messages of all queues. */
  backlog(): number {
    return [...this.#backlogs.values()].reduce((sum, one) => sum + (one.current?.messages ?? 0), 0);
  }

  measureAllUntil(atUs: number): void {
    for (const service of this.#services.keys()) this.#measureUntil(service, atUs);
  }

  /** Rates and means end with the last request, since a monitor or an idle worker keeps a run going until its horizon. */
  #measureUntil(service: string, atUs: number): void {
    const requests = this.#services.get(service);
    if (requests !== undefined) requests.untilUs = atUs;
    this.#loads.get(service)?.measureUntil(atUs);
  }

  #isLate({ startedUs, isIdle }: OpenRequest, atUs: number): boolean {
    return isIdle !== true && atUs - startedUs > this.#deadlineUs;
  }
}

/** The routes of a real program can have names in them. Beyond this many, operations count as `other`. */
const maxOperations = 100;

/** The requests of one scope, in total and by operation. */
class Requests {
  fromUs = 0;
  untilUs = 0;
  #pending = 0;
  #pendingSinceUs = Infinity;
  readonly #scope: string;
  readonly #histograms: Histograms | undefined;
  readonly #total: RequestCounter;
  readonly #operations = new Map<string, RequestCounter>();

  constructor(scope: string, histograms: Histograms | undefined) {
    this.#scope = scope;
    this.#histograms = histograms;
    this.#total = new RequestCounter(histograms?.(responseTimeOf(scope)));
  }

  add(observation: RequestObservation): void {
    const operations = this.#operations;
    const hasPlace = operations.size < maxOperations || operations.has(observation.operation);
    const name = hasPlace ? observation.operation : 'other';
    let counter = operations.get(name);
    if (counter === undefined) {
      counter = new RequestCounter(this.#histograms?.(responseTimeOf(`${this.#scope}.${name}`)));
      operations.set(name, counter);
    }
    counter.add(observation);
    this.#total.add(observation);
  }

  addPending(startedUs: number): void {
    this.#pending++;
    this.#pendingSinceUs = Math.min(this.#pendingSinceUs, startedUs);
  }

  metrics(periodUs = this.untilUs - this.fromUs): GroupedRequestMetrics {
    const operations = [...this.#operations].map(([name, one]) => [name, one.metrics(periodUs)]);
    return {
      ...this.#total.metrics(periodUs),
      pending: this.#pending,
      pendingSinceMs: this.#pending === 0 ? null : this.#pendingSinceUs / 1000,
      operations: Object.fromEntries(operations),
    };
  }
}

/** Integrates the queue length and the busy workers over time. */
class Load {
  readonly capacity: number;
  queued = 0;
  busy = 0;
  wasUsed = false;
  #sinceUs = 0;
  #queuedUs = 0;
  #busyUs = 0;
  #maxQueued = 0;
  #measured = { atUs: 0, queuedUs: 0, busyUs: 0 };

  constructor(capacity: number) {
    this.capacity = capacity;
  }

  set(queued: number, busy: number, atUs: number): void {
    this.#queuedUs += this.queued * (atUs - this.#sinceUs);
    this.#busyUs += this.busy * (atUs - this.#sinceUs);
    this.#maxQueued = Math.max(this.#maxQueued, queued);
    this.#sinceUs = atUs;
    this.queued = queued;
    this.busy = busy;
    this.wasUsed ||= queued + busy > 0;
  }

  measureUntil(atUs: number): void {
    this.set(this.queued, this.busy, atUs);
    this.#measured = { atUs, queuedUs: this.#queuedUs, busyUs: this.#busyUs };
  }

  metrics(fromUs: number): LoadMetrics {
    const { atUs, queuedUs, busyUs } = this.#measured;
    const mean = (us: number) => (atUs === fromUs ? null : us / (atUs - fromUs));
    return {
      capacity: this.capacity,
      measuredMs: (atUs - fromUs) / 1000,
      meanQueueLength: mean(queuedUs),
      maxQueueLength: this.#maxQueued,
      meanBusy: mean(busyUs),
      utilisation: mean(busyUs / this.capacity),
    };
  }
}
