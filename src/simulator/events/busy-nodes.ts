/**
 * Defers a node's events while the node is writing to its disk, is paused, or is still processing another event because
 * of a `slow` fault.
 */
import { isNodeBlocked } from '../../model/node/node.ts';
import type { ActiveFaults } from '../faults/active-faults.ts';
import { nodeOf, type PendingEvent } from '../kernel/pending.ts';
import type { Streams } from '../kernel/random.ts';
import { toMicroseconds } from '../kernel/sampling.ts';
import type { Timeline } from '../kernel/timeline.ts';
import type { Execution } from './execution.ts';
import type { NodeSchedule } from './node-schedule.ts';
import type { Scheduler } from './scheduler.ts';

export class BusyNodes {
  readonly #execution: Execution;
  readonly #scheduler: Scheduler;
  readonly #faults: ActiveFaults;
  readonly #streams: Streams;
  readonly #timeline: Timeline;
  /** Whether a slow node has already deferred the current event by its processing time. */
  #isProcessed = false;
  /** The slow node that has finished processing the current event. */
  #freedNode: NodeSchedule | undefined;

  constructor(
    execution: Execution,
    scheduler: Scheduler,
    faults: ActiveFaults,
    streams: Streams,
    timeline: Timeline,
  ) {
    this.#execution = execution;
    this.#scheduler = scheduler;
    this.#faults = faults;
    this.#streams = streams;
    this.#timeline = timeline;
  }

  /** Call this first for each event. If a slow node was processing the event, the node becomes free. */
  beginEvent(pending: PendingEvent): void {
    this.#isProcessed = this.#endsProcessing(pending);
  }

  /**
   * Defers the event and returns true if the node is writing to its disk, paused or busy. On a slow node, an event is
   * first deferred by its processing time.
   */
  mustWait(node: number, pending: PendingEvent): boolean {
    const execution = this.#execution;
    const schedule = execution.scheduleOf(node);
    const isBusy = schedule.handling !== undefined || isNodeBlocked(execution.node(node));
    if (isBusy || execution.isPaused(schedule)) {
      this.#faults.inert.touchNode('pause', node);
      schedule.waiting.push(pending);
      return true;
    }
    const { handlingMs } = this.#faults.at(node);
    if (handlingMs === 0 || this.#isProcessed) return false;
    this.#faults.inert.touchNode('slow', node);
    const end = this.#timeline.now + toMicroseconds(handlingMs);
    schedule.handling = this.#scheduler.reschedule(schedule, pending, end);
    return true;
  }

  /** If a slow node was processing this event, frees the node and returns true. */
  #endsProcessing(pending: PendingEvent): boolean {
    if (pending.kind === 'fault' || pending.kind === 'ask') return false;
    const schedule = this.#execution.scheduleOf(nodeOf(pending));
    if (schedule.handling !== pending) return false;
    schedule.handling = undefined;
    this.#freedNode = schedule;
    return true;
  }

  /**
   * Call this after each event. Releases the events that were deferred while the node was busy; they are deferred
   * again if it still is.
   */
  releaseDeferred(): void {
    const schedule = this.#freedNode;
    this.#freedNode = undefined;
    if (schedule !== undefined && schedule.waiting.length > 0) this.#scheduler.release(schedule);
  }

  /** After a pause, delivers deferred messages and overdue timers. Which group comes first is random. */
  resume(schedule: NodeSchedule): void {
    const timers = schedule.waiting.filter(({ kind }) => kind === 'timer');
    const otherEvents = schedule.waiting.filter(({ kind }) => kind !== 'timer');
    const { id } = schedule.definition;
    const timersFirst =
      timers.length > 0 && otherEvents.length > 0 && this.#streams.draw('resume', id) < 0.5;
    this.#scheduler.release(
      schedule,
      timersFirst ? [...timers, ...otherEvents] : [...otherEvents, ...timers],
    );
  }
}
