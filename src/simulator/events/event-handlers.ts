/** Handles the events of a simulation: turns each into decisions, or defers it while its node is busy. */
import { mergeFields } from '../../model/data/merge-fields.ts';
import { findProcess, isNodeBlocked } from '../../model/node/node.ts';
import { enabledChoices } from '../../model/relation/choices.ts';
import type { ActingDecision, WriteResult } from '../../model/relation/decision.ts';
import { nextOperation } from '../../model/relation/node-step.ts';
import { viewOf } from '../../model/relation/state-view.ts';
import { type FaultEvent, injectedError } from '../../model/situation/faults.ts';
import type { Instance } from '../../model/system/instance.ts';
import {
  isPreparationEvent,
  type PreparationEvent,
  type RunWatch,
} from '../../model/system/opaque-execution.ts';
import type { ActiveFaults } from '../faults/active-faults.ts';
import { servesCall } from '../faults/brownout.ts';
import type { FaultAction, Injector } from '../faults/injector.ts';
import { type PendingEvent, type PendingFault, rescheduled } from '../kernel/pending.ts';
import type { Streams } from '../kernel/random.ts';
import type { Timeline } from '../kernel/timeline.ts';
import type { MetricsRecorder } from '../metrics/recorder.ts';
import type { WorkloadDriver } from '../workload/workload-driver.ts';
import type { Alerting } from './alerting.ts';
import type { BusyNodes } from './busy-nodes.ts';
import { Deliveries } from './deliveries.ts';
import type { Execution, ExecutionParts } from './execution.ts';
import type { NodeSchedule } from './node-schedule.ts';
import type { Scheduler } from './scheduler.ts';

/** How often a waiting client asks again whether the programs listen. */
const readinessPeriodUs = 50_000;
/** By then, every node has started. */
const firstPreparationUs = 100_000;

export class EventHandlers {
  readonly #instance: Instance;
  readonly #execution: Execution;
  readonly #busy: BusyNodes;
  readonly #deliveries: Deliveries;
  readonly #timeline: Timeline;
  readonly #streams: Streams;
  readonly #faults: ActiveFaults;
  readonly #injector: Injector;
  readonly #scheduler: Scheduler;
  readonly #recorder: MetricsRecorder;
  readonly #driver: WorkloadDriver | undefined;
  readonly #watch: RunWatch | undefined;
  readonly #alerting: Alerting | undefined;
  /** The time of the first fault, while it waits for the end of the preparation. */
  #postponedUntil: number | undefined;

  constructor(
    instance: Instance,
    execution: Execution,
    busy: BusyNodes,
    parts: ExecutionParts,
    watch: RunWatch | undefined,
    alerting: Alerting | undefined,
  ) {
    this.#alerting = alerting;
    this.#watch = watch;
    this.#instance = instance;
    this.#execution = execution;
    this.#busy = busy;
    this.#deliveries = new Deliveries(instance, execution, busy, parts);
    this.#timeline = parts.timeline;
    this.#streams = parts.streams;
    this.#faults = parts.faults;
    this.#injector = parts.injector;
    this.#scheduler = parts.scheduler;
    this.#recorder = parts.recorder;
    this.#driver = parts.driver;
  }

  schedulePreparations(): void {
    const watch = this.#watch;
    if (watch === undefined) return;
    this.#timeline.isPreparing = () => watch.unprepared().length > 0;
    const event = { type: 'client.prepare', withinMs: watch.startWithinMs } as const;
    for (const client of watch.unprepared()) {
      const node = this.#instance.node(client).index;
      this.#timeline.schedule({ at: firstPreparationUs, kind: 'signal', node, event });
    }
  }

  /** Whether a crash, a cancellation or a newer timer has invalidated the event. */
  isObsolete(pending: PendingEvent): boolean {
    switch (pending.kind) {
      case 'fault':
      case 'signal':
      case 'evaluation':
      case 'alert':
        return false;
      case 'ask':
        return this.#driver?.isObsolete(pending) === true;
      case 'arrival':
        return this.#execution.abandoned.size > 0 && this.#execution.abandoned.delete(pending);
      case 'timer': {
        const { timers } = this.#execution.scheduleOf(pending.node);
        return timers.get(pending.process)?.get(pending.timer.id) !== pending;
      }
      case 'choice':
        return !this.#execution.scheduleOf(pending.node).choices.has(pending.choice);
      case 'durable':
        return this.#execution.scheduleOf(pending.node).writing !== pending;
      case 'operation':
        return pending.incarnation !== this.#execution.scheduleOf(pending.node).incarnation;
    }
  }

  handle(pending: PendingEvent): void {
    const execution = this.#execution;
    switch (pending.kind) {
      case 'arrival':
        return this.#deliveries.arrive(pending, pending.envelope);
      case 'timer': {
        const { node, process, timer, armedAt } = pending;
        const schedule = execution.scheduleOf(node);
        if (this.#busy.mustWait(node, pending)) return;
        schedule.timers.get(process)?.delete(timer.id);
        this.#recorder.timerFired(node);
        if (this.#failsCall(node, process)) {
          this.#faults.inert.touchNode('error', node);
          execution.act(node, { type: 'choose', process, event: injectedError });
          return;
        }
        const elapsed = (schedule.clock?.elapsed ?? this.#timeline.now) - armedAt;
        const fire = { type: 'fire', process, timer: timer.id } as const;
        execution.act(
          node,
          schedule.hasClock ? mergeFields(fire, { waitedMs: elapsed / 1000 }) : fire,
        );
        return;
      }
      case 'durable': {
        const schedule = execution.scheduleOf(pending.node);
        if (execution.isPaused(schedule)) {
          this.#faults.inert.touchNode('pause', pending.node);
          schedule.waiting.push(pending);
          return;
        }
        schedule.writing = undefined;
        const { id } = schedule.definition;
        const type = this.#writeResult(id);
        if (type === 'failWrite') this.#faults.inert.touchNode('failed-write', pending.node);
        if (type === 'loseForce') this.#faults.inert.touchNode('lost-force', pending.node);
        execution.act(pending.node, { type, node: id });
        return;
      }
      case 'choice': {
        const { node } = pending;
        const schedule = execution.scheduleOf(node);
        const { definition, choices } = schedule;
        if (this.#busy.mustWait(node, pending)) return;
        const { process, event } = pending.choice;
        choices.remove(pending.choice);
        const running = findProcess(execution.node(node), process);
        const now = execution.readingOf(node);
        const enabled = running === undefined ? [] : enabledChoices(definition, running, now);
        if (enabled.some((choice) => choice.event === event))
          execution.act(node, { type: 'choose', process, event });
        else this.#scheduler.scheduleChoices(node, schedule, execution.node(node));
        return;
      }
      case 'signal':
        if (isPreparationEvent(pending.event) && !this.#mayPrepare(pending.node))
          return this.#timeline.schedule(rescheduled(pending, pending.at + readinessPeriodUs));
        if (!this.#busy.mustWait(pending.node, pending)) this.#signal(pending.node, pending.event);
        return;
      case 'evaluation':
        return this.#alerting?.evaluate(pending.process, execution);
      case 'alert':
        if (!this.#busy.mustWait(pending.node, pending))
          this.#alerting?.notify(pending.process, pending.change, execution);
        return;
      case 'operation': {
        const schedule = execution.scheduleOf(pending.node);
        if (this.#watch?.isReady(pending.at / 1000) === false)
          return this.#timeline.schedule(rescheduled(pending, pending.at + readinessPeriodUs));
        if (this.#postponedUntil !== undefined)
          return this.#beginFaultsBefore(pending, this.#postponedUntil);
        if (this.#busy.mustWait(pending.node, pending)) return;
        schedule.operating.delete(pending.position);
        return this.#invoke(pending.node, pending.position);
      }
      case 'ask': {
        const client = this.#driver?.handleEvent(pending);
        if (client !== undefined) this.#scheduleChoicesIfFree(client.node);
        return;
      }
      case 'fault': {
        const isNew = pending.moment === 'begin' && pending.occurrence.fault.fault !== 'heal';
        if (isNew && this.#timeline.isPreparing?.()) return this.#postponeFaults(pending);
        this.#postponedUntil = undefined;
        const view = () => viewOf(this.#instance, execution.state);
        for (const action of this.#injector.handle(pending, view)) this.#execute(action);
        for (const [index, { waiting }] of execution.schedules.entries()) {
          execution.recordStatus(index);
          // A pause reorders the events that wait already, and alert rules see that the node is not up.
          if (waiting.length > 0 || this.#alerting) this.#faults.inert.touchNode('pause', index);
        }
        return;
      }
    }
  }

  #mayPrepare(node: number): boolean {
    const { hasStarted, unprepared } = this.#watch as RunWatch;
    const { id } = this.#execution.scheduleOf(node).definition;
    return hasStarted(this.#timeline.now / 1000) && unprepared().indexOf(id) <= 0;
  }

  /** The later faults move too, so that all keep their order and lengths. */
  #postponeFaults(first: PendingFault): void {
    this.#postponedUntil = first.at + readinessPeriodUs;
    const times = this.#faultTimes(readinessPeriodUs);
    // Queued in the past, it stays ahead of the faults that have the same time.
    const again = rescheduled(first, first.at - 1);
    this.#timeline.schedule(again);
    this.#timeline.postpone(times.set(again, this.#postponedUntil));
  }

  /** The preparation has ended between two polls of the postponed faults. */
  #beginFaultsBefore(operation: PendingEvent, postponedUntil: number): void {
    const { now } = this.#timeline;
    const times = this.#faultTimes(now - postponedUntil);
    // A continuation discards the crashes that have not begun.
    this.#postponedUntil = [...times.values()].includes(now) ? now : undefined;
    if (this.#postponedUntil !== undefined) this.#timeline.postpone(times);
    this.#timeline.schedule(rescheduled(operation, now));
  }

  #faultTimes(shiftUs: number): Map<PendingEvent, number> {
    const faults = this.#timeline.events.filter(({ kind }) => kind === 'fault');
    return new Map(faults.map((event) => [event, event.at + shiftUs]));
  }

  /** Gives the event to the real process of a node, unless it is down or has no use for it. */
  #signal(node: number, event: FaultEvent | PreparationEvent): void {
    const execution = this.#execution;
    for (const { address, process, stepper } of execution.scheduleOf(node).definition.processes) {
      const running = findProcess(execution.node(node), address);
      if (
        process.isExternal &&
        running !== undefined &&
        stepper.handles(running.state, event, execution.readingOf(node))
      )
        execution.act(node, { type: 'choose', process: address, event });
    }
  }

  /** Executes an action of the fault injector. */
  #execute(action: FaultAction): void {
    const execution = this.#execution;
    switch (action.type) {
      case 'apply':
        execution.apply(action.decision);
        return;
      case 'crash':
        return execution.crash(action.fault);
      case 'restart':
        return execution.restart(action.node);
      case 'repair': {
        const { failedWrite, unreadable } = this.#faults.node(action.node);
        const { awaitsDisk, definition } = this.#scheduleOf(action.node);
        if (!awaitsDisk) return;
        if (failedWrite === 0 && !unreadable) return execution.restart(action.node);
        for (const kind of ['failed-write', 'read-error'] as const)
          this.#faults.inert.touchNode(kind, definition.index);
        return;
      }
      case 'resume':
        return this.#busy.resume(this.#scheduleOf(action.node));
      case 'release':
        return this.#deliveries.release();
      case 'repace':
        return this.#scheduler.rescaleWrite(this.#scheduleOf(action.node), action.factor);
      case 'setClock':
        return this.#scheduler.setClock(this.#scheduleOf(action.node), action.set);
      case 'forgetCrashes':
        for (const schedule of execution.schedules) schedule.crashes = [];
    }
  }

  /** The result of the forced write that is completing. */
  #writeResult(id: string): WriteResult['type'] {
    const { failedWrite, lostForce } = this.#faults.node(id);
    const occurs = (fault: string, probability: number): boolean =>
      probability > 0 && (probability >= 1 || this.#streams.draw(fault, id) < probability);
    if (occurs('failed write', failedWrite)) return 'failWrite';
    return occurs('lost force', lostForce) ? 'loseForce' : 'durable';
  }

  /** Whether a brownout strikes the process whose timer is due. */
  #failsCall(node: number, process: string): boolean {
    const { errorRate } = this.#faults.at(node);
    if (errorRate === 0) return false;
    const { definition } = this.#execution.scheduleOf(node);
    return (
      servesCall(definition, this.#execution.node(node), process) &&
      this.#streams.draw('error', definition.id) < errorRate
    );
  }

  /**
   * Schedules a node's enabled choices and its next operations. Does nothing while the node is down or writing to disk:
   * they are scheduled when the node is free again.
   */
  #scheduleChoicesIfFree(index: number): void {
    const node = this.#execution.node(index);
    if (node.up && !isNodeBlocked(node))
      this.#scheduler.scheduleChoices(index, this.#execution.scheduleOf(index), node);
  }

  /** Starts the next operation of a client. */
  #invoke(node: number, position: number): void {
    const execution = this.#execution;
    const { definition } = execution.scheduleOf(node);
    const process = definition.processes[position];
    if (process === undefined) return;
    const { address, stepper } = process;
    const driver = this.#driver?.drives(address) ? this.#driver : undefined;
    const operation = driver
      ? driver.first(address)
      : nextOperation(definition, execution.node(node), position);
    if (operation === undefined) return;
    const running = findProcess(execution.node(node), address);
    // The machine may have changed state since the operation was scheduled, and no longer accept it. The operation is
    // then scheduled again once the machine does.
    if (
      running === undefined ||
      !stepper.handles(running.state, operation, execution.readingOf(node))
    )
      return;
    const decision: ActingDecision = { type: 'invoke', process: address, operation };
    const begun = driver?.begin(address);
    if (driver === undefined || begun === undefined) {
      execution.act(node, decision);
      return;
    }
    this.#recorder.starting(begun.queued.isRetry ? undefined : address);
    const isStarted = execution.act(node, decision);
    this.#recorder.starting(undefined);
    driver.finishStart(address, begun, isStarted);
  }

  #scheduleOf(id: string): NodeSchedule {
    return this.#execution.scheduleOf(this.#instance.node(id).index);
  }
}
