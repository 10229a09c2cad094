/**
 * Executes decisions: applies each to the state, with any crash planned within it, and schedules the resulting
 * events. Also crashes and restarts nodes.
 */
import type { Digest } from '../../model/data/digest.ts';
import { mergeFields } from '../../model/data/merge-fields.ts';
import {
  type Executed,
  findProcess,
  isNodeBlocked,
  type NodeState,
  type RunningProcess,
} from '../../model/node/node.ts';
import { tailLength } from '../../model/node/storage.ts';
import {
  enabledChoices,
  immediateChoices,
  validateChoiceCount,
} from '../../model/relation/choices.ts';
import {
  type ActingDecision,
  atReading,
  type Decision,
  isWriteResult,
} from '../../model/relation/decision.ts';
import { apply, type Step } from '../../model/relation/relation.ts';
import type { TraceEntry, TraceLevel } from '../../model/relation/trace.ts';
import type { Instance } from '../../model/system/instance.ts';
import type { State } from '../../model/system/state.ts';
import type { ActiveFaults } from '../faults/active-faults.ts';
import { type DueCrash, type FatalFault, firstCrashIn } from '../faults/crash-points.ts';
import type { Injector } from '../faults/injector.ts';
import { digestEffect } from '../kernel/digest-effects.ts';
import type { PendingEvent } from '../kernel/pending.ts';
import type { Streams } from '../kernel/random.ts';
import { toMicroseconds } from '../kernel/sampling.ts';
import type { Timeline } from '../kernel/timeline.ts';
import type { MetricsRecorder } from '../metrics/recorder.ts';
import type { PreparedSystem } from '../prepared.ts';
import type { WorkloadDriver } from '../workload/workload-driver.ts';
import { drawByWeight } from './choices.ts';
import { clearAfterCrash, type NodeSchedule, newSchedule, readingOf } from './node-schedule.ts';
import type { Scheduler } from './scheduler.ts';

/** The parts of a simulation that an execution uses. */
export interface ExecutionParts {
  readonly digest: Digest;
  readonly streams: Streams;
  readonly timeline: Timeline;
  readonly faults: ActiveFaults;
  readonly scheduler: Scheduler;
  readonly recorder: MetricsRecorder;
  readonly injector: Injector;
  /** The workload driver. Present only in a run with a workload. */
  readonly driver: WorkloadDriver | undefined;
  readonly traceLevel: TraceLevel;
}

export class Execution {
  readonly trace: TraceEntry[] = [];
  state: State;
  /** Virtual time of the last decision, in microseconds. */
  decidedAt = 0;
  /** If set, it receives each further decision instead of the trace. `before` is the state in which it was taken. */
  observer: ((decision: Decision, step: Step, before: State) => void) | undefined;
  readonly schedules: readonly NodeSchedule[];
  /**
   * The events that nodes were processing when they crashed. Their messages were dropped at the crash, so these events
   * are ignored when they are dequeued.
   */
  readonly abandoned = new Set<PendingEvent>();
  readonly #instance: Instance;
  readonly #parts: ExecutionParts;
  /** The number of consecutive immediate choices in the current step. */
  #immediateCount = 0;

  constructor({ instance, first, nodes }: PreparedSystem, parts: ExecutionParts) {
    this.#instance = instance;
    this.#parts = parts;
    this.state = first.state;
    this.schedules = Array.from(nodes, newSchedule);
  }

  node(index: number): NodeState {
    const node = this.state.nodes[index];
    if (node === undefined) throw new Error(`invariant broken: there is no node ${index}`);
    return node;
  }

  scheduleOf(index: number): NodeSchedule {
    const schedule = this.schedules[index];
    if (schedule === undefined) throw new Error(`invariant broken: there is no node ${index}`);
    return schedule;
  }

  readonly readingOf = (node: number): number | undefined =>
    readingOf(this.scheduleOf(node), this.#parts.timeline.now);

  isPaused({ definition }: NodeSchedule): boolean {
    return this.#parts.faults.at(definition.index).paused;
  }

  /** Applies a decision and records it. It does not schedule what follows: see {@link act}. */
  apply(decision: Decision): Step {
    return this.#commit(decision, apply(this.#instance, this.state, decision));
  }

  /** Commits a computed step to the run: updates the current state, the metrics, the digest and the trace. */
  #commit(decision: Decision, step: Step): Step {
    const { digest, recorder, timeline, traceLevel } = this.#parts;
    const { now } = timeline;
    const before = this.state;
    this.state = step.state;
    this.decidedAt = now;
    recorder.decided(decision, step.state, now);
    if (this.observer !== undefined) {
      this.observer(decision, step, before);
      return step;
    }
    digest.number(now);
    digest.text(decision.type);
    for (const effect of step.effects) digestEffect(digest, effect);
    if (traceLevel !== 'off') {
      const effects = traceLevel === 'full' ? step.effects : [];
      this.trace.push({ atUs: now, decision, effects });
    }
    return step;
  }

  /**
   * Applies a decision in which a node takes a step, including any crash planned within that step. Returns false if the
   * node crashed before the step, so that it did not happen.
   */
  act(node: number, decision: ActingDecision): boolean {
    const schedule = this.scheduleOf(node);
    const timed = atReading(decision, this.readingOf(node));
    const step = apply(this.#instance, this.state, timed);
    const due = schedule.crashes.length === 0 ? undefined : this.#dueCrash(node, timed, step);
    if (due !== undefined) return this.#actAndCrash(node, timed, step, due);
    this.scheduleEffects(node, this.#commit(timed, step).effects);
    if (!this.node(node).up && isWriteResult(decision)) this.#stopOnDiskFailure(node);
    return true;
  }

  /**
   * Applies a decision in which a planned crash is due. `step` is the result of the decision without the crash. Returns
   * false if the node crashes before the step.
   */
  #actAndCrash(node: number, decision: ActingDecision, step: Step, due: DueCrash): boolean {
    const { position, fault } = due;
    if (position.when === 'within') {
      const { effects } = this.apply(mergeFields(decision, { crashAfter: position.crashAfter }));
      this.scheduleEffects(node, effects);
      this.#afterCrash(node, fault);
      return true;
    }
    const isStepApplied = position.when === 'afterStep';
    if (isStepApplied) this.scheduleEffects(node, this.#commit(decision, step).effects);
    // A failed write in this step may already have stopped the node.
    if (this.node(node).up) this.crash(fault);
    else this.#afterCrash(node, fault);
    return isStepApplied;
  }

  /** Schedules the events that result from a node's step. */
  scheduleEffects(node: number, effects: readonly Executed[]): void {
    const { driver, injector, scheduler, recorder, timeline } = this.#parts;
    const schedule = this.scheduleOf(node);
    const sharesFsyncs = scheduler.sharesFsyncs(schedule);
    for (const effect of effects) {
      if (effect.type === 'mark') {
        driver?.onMark(effect.name, effect.data);
        injector.onMark(effect.name);
      }
      recorder.effect(effect, node, timeline.now, sharesFsyncs);
    }
    scheduler.effects(node, schedule, effects);
    const state = this.node(node);
    if (!state.up) return;
    if (scheduler.write(node, schedule, state) && sharesFsyncs) recorder.sharedFsync(node);
    if (driver !== undefined)
      recorder.isWriting(node, schedule.writing !== undefined, timeline.now);
    if (isNodeBlocked(state)) return;
    const immediate = schedule.hasImmediate
      ? immediateChoices(schedule.definition, state).at(0)
      : undefined;
    if (immediate !== undefined) {
      this.#chooseImmediate(node, findProcess(state, immediate.process) as RunningProcess);
      return;
    }
    if (schedule.waiting.length > 0) scheduler.release(schedule);
    scheduler.scheduleChoices(node, schedule, state);
  }

  crash(fault: FatalFault): void {
    const { id, index } = this.#instance.node(fault.node);
    if (!this.node(index).up) return;
    this.apply({ type: 'crash', node: id });
    this.#afterCrash(index, fault);
  }

  restart(id: string): void {
    const { index } = this.#instance.node(id);
    const node = this.node(index);
    if (node.up) return;
    const schedule = this.scheduleOf(index);
    schedule.awaitsDisk = this.#parts.faults.node(id).unreadable;
    if (schedule.awaitsDisk) return this.#parts.faults.inert.touchNode('read-error', index);
    const tail = this.#drawSurvivingTail(schedule, tailLength(node.disk));
    this.#parts.recorder.restarted(index);
    this.act(index, { type: 'restart', node: id, tail });
  }

  /** Records in the metrics whether a node is available: neither down nor paused. */
  recordStatus(index: number): void {
    const isUp = this.node(index).up && !this.isPaused(this.scheduleOf(index));
    this.#parts.recorder.isUp(index, isUp, this.#parts.timeline.now);
  }

  /** Finds the first planned crash whose crash point lies in this step, if any. */
  #dueCrash(node: number, decision: ActingDecision, step: Step): DueCrash | undefined {
    const schedule = this.scheduleOf(node);
    const dryRun = (crashAfter: number | undefined) =>
      crashAfter === undefined
        ? step
        : apply(this.#instance, this.state, mergeFields(decision, { crashAfter }));
    const { due, left } = firstCrashIn(schedule.crashes, dryRun, {
      received: decision.type === 'deliver' ? decision.message.type : undefined,
      isDecision: decision.type !== 'restart',
      isImmediate: this.#immediateCount > 0,
      writesInProgress: this.node(node).disk.writes.length,
    });
    if (due !== undefined && this.#parts.timeline.isPreparing?.()) return undefined;
    schedule.crashes = left;
    return due;
  }

  /** Takes one of the enabled immediate choices of a process, drawn by weight. */
  #chooseImmediate(node: number, runningProcess: RunningProcess): void {
    const { definition } = this.scheduleOf(node);
    const { address: process } = runningProcess;
    const enabled = enabledChoices(definition, runningProcess, this.readingOf(node)).filter(
      ({ immediate }) => immediate === true,
    );
    const { timeline, streams, injector } = this.#parts;
    const { event } =
      timeline.decide?.(node, enabled) ??
      injector.processes.forcedChoice(definition.id, enabled) ??
      drawByWeight(process, enabled, streams);
    const choice: ActingDecision = { type: 'choose', process, event };
    validateChoiceCount(++this.#immediateCount, choice);
    this.act(node, choice);
    this.#immediateCount--;
  }

  /**
   * Draws how much of the unforced (not fsynced) log tail survived the crash. This happens at the restart, since
   * nothing depends on it earlier.
   */
  #drawSurvivingTail({ definition, tail }: NodeSchedule, length: number): number {
    if (tail === 'lost') return 0;
    if (tail === 'kept') return length;
    // A torn record is lost, so at least one record is missing.
    const tailChoices = tail === 'torn' ? Math.max(length, 1) : length + 1;
    return Math.floor(this.#parts.streams.draw('tail', definition.id) * tailChoices);
  }

  #afterCrash(node: number, fault: FatalFault): void {
    const schedule = this.scheduleOf(node);
    this.#invalidateEvents(node);
    const { timeline, faults } = this.#parts;
    faults.inert.touch(fault);
    schedule.tail = fault.fault === 'crash' ? fault.tail : 'kept';
    if (fault.fault === 'kill')
      timeline.schedule({ at: timeline.now, kind: 'fault', occurrence: { fault }, moment: 'turn' });
    else if (fault.loseDisk === true) this.apply({ type: 'loseDisk', node: fault.node });
    if (fault.forMs !== undefined)
      timeline.schedule({
        at: timeline.now + toMicroseconds(fault.forMs),
        kind: 'fault',
        occurrence: { fault },
        moment: 'end',
      });
  }

  /** A failed write has stopped the node. It restarts when its disk works again. */
  #stopOnDiskFailure(node: number): void {
    const schedule = this.scheduleOf(node);
    this.#invalidateEvents(node);
    schedule.tail = undefined;
    schedule.awaitsDisk = true;
  }

  /** Invalidates the events that were scheduled for the node before its crash. */
  #invalidateEvents(node: number): void {
    const { driver, faults, scheduler, recorder, timeline } = this.#parts;
    const schedule = this.scheduleOf(node);
    recorder.crashed(node, timeline.now);
    driver?.crashed(node);
    const handling = clearAfterCrash(schedule);
    if (handling !== undefined) this.abandoned.add(handling);
    faults.endWithProcesses(schedule.definition.id);
    this.recordStatus(node);
    scheduler.release(schedule);
  }
}
