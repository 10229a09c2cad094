/**
 * Runs the macrosteps of a machine from its {@link TransitionTable}: it evaluates guards, executes actions and follows
 * `always` transitions and raised events, as XState's `transition()` does. The tests in test/contract compare this
 * interpreter with `transition()` on random machines, and with a real actor.
 */

import type {
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
  EventObject,
} from 'xstate';
import { UserError } from '../data/errors.ts';
import { mergeFields } from '../data/merge-fields.ts';
import { type ActorScope, actorScope, rejectSpawn } from './actor-scope.ts';
import { type Context, type ContextShape, ContextUpdater } from './context-update.ts';
import { type GuardScope, type Instruction, instruction, paramsOf } from './instructions.ts';
import { useHostHint } from './purity.ts';
import {
  type Candidate,
  type Configuration,
  type Microstep,
  type Selector,
  Snapshot,
  type TransitionTable,
  tableOf,
} from './transition-table.ts';

/** Receives the side effects of a macrostep: emitted effects, and timers that are armed or cancelled. */
export interface StepListener {
  emitted(effect: unknown): void;
  delayed(event: EventObject, id: string | undefined, delay: number): void;
  cancelled(id: string): void;
  /** Collects the transitions taken and the states visited; set only while coverage is measured. */
  readonly coverage:
    | { readonly transitions: AnyTransitionDefinition[]; readonly nodes: AnyStateNode[] }
    | undefined;
}

type UserFunction = (args: object, params: unknown) => unknown;

/**
 * The limit on microsteps per event. XState has none by default, so a cycle of `always` transitions would never end.
 */
const defaultMaxMicrosteps = 10_000;
const noCandidates: readonly Candidate[] = [];

/** Executes the steps of a machine. It is not reentrant: use one interpreter for each process. */
export class Interpreter implements GuardScope {
  readonly #machine: AnyStateMachine;
  readonly #scope: ActorScope;
  readonly #listener: StepListener;
  readonly #maxMicrosteps: number;
  #table: TransitionTable | undefined;
  #configuration!: Configuration;
  #updater!: ContextUpdater;
  #event!: EventObject;
  /** For a process with a clock: its reading, which the events that arise within the step carry too. */
  #now: number | undefined;
  /** A counter of the changes for which XState would create a new snapshot. */
  #changeCount = 0;
  /** `#stateOutput` is the most recently evaluated output of a final state; `#output` is the output of the machine. */
  #stateOutput: unknown;
  #output: unknown;
  #internalQueue: EventObject[] = [];
  /** The actions that the current `enqueueActions` has collected. */
  #enqueued: Instruction[] = [];
  /** The number of `enqueueActions` in progress. */
  #enqueueDepth = 0;
  readonly #enqueue = this.#createEnqueue();
  readonly #check = (guard: unknown): unknown =>
    this.#configuration.table.implementations.guard(guard)(this, this.#event);

  constructor(machine: AnyStateMachine, address: string, listener: StepListener) {
    this.#machine = machine;
    this.#scope = actorScope(address);
    this.#listener = listener;
    const limit = machine.options?.maxIterations ?? Number.POSITIVE_INFINITY;
    this.#maxMicrosteps = Number.isFinite(limit) ? limit : defaultMaxMicrosteps;
  }

  get context(): Context {
    return this.#updater.context;
  }

  /** The initial snapshot. */
  start(input: unknown, now?: number): AnyMachineSnapshot {
    this.#now = now;
    this.#table ??= tableOf(this.#machine);
    const { from, microstep } = this.#table.start;
    const { context } = this.#machine.config;
    const event = this.#timed({ type: 'xstate.init', input } as EventObject);
    const initial =
      typeof context === 'function'
        ? Object.assign({}, context({ spawn: rejectSpawn, input, self: this.#scope.self } as never))
        : context || {};
    this.#begin(from, initial, undefined, event);
    this.#take(microstep);
    this.#runToCompletion();
    return this.snapshot();
  }

  /** The snapshot after the event; the same object if nothing changed. */
  transition(snapshot: AnyMachineSnapshot, event: EventObject, now?: number): AnyMachineSnapshot {
    this.#now = now;
    this.#load(snapshot, event);
    if (event.type === 'xstate.stop')
      return { ...snapshot, status: 'stopped' } as AnyMachineSnapshot;
    if (event.type !== 'xstate.init') {
      const enabled = this.#select();
      if (enabled.length === 0 && event.type.startsWith('xstate.error.actor'))
        throw (event as { readonly error?: unknown }).error;
      this.#microstep(enabled, false);
    }
    this.#runToCompletion();
    return this.#changeCount === 0 ? snapshot : this.snapshot();
  }

  /** Whether an active state has a transition for the event type, ignoring guards. */
  mayHandle(snapshot: AnyMachineSnapshot, type: string): boolean {
    return this.#configurationOf(snapshot).selector(type) !== null;
  }

  /** The transitions that the event enables. */
  enabled(snapshot: AnyMachineSnapshot, event: EventObject): readonly Candidate[] {
    this.#load(snapshot, event);
    return this.#select();
  }

  snapshot(): AnyMachineSnapshot {
    return Snapshot.of(this.#configuration, this.#updater, this.#output);
  }

  #configurationOf(snapshot: AnyMachineSnapshot): Configuration {
    this.#table ??= tableOf(this.#machine);
    return this.#table.configurationOf(snapshot);
  }

  #load(snapshot: AnyMachineSnapshot, event: EventObject): void {
    this.#begin(
      this.#configurationOf(snapshot),
      snapshot.context,
      Snapshot.shapeOf(snapshot),
      event,
    );
  }

  #begin(
    configuration: Configuration,
    context: Context,
    shape: ContextShape | undefined,
    event: EventObject,
  ): void {
    this.#configuration = configuration;
    this.#updater ??= new ContextUpdater(configuration.table.contexts);
    this.#updater.load(context, shape);
    this.#enqueueDepth = 0;
    this.#event = event;
    this.#changeCount = 0;
    this.#output = undefined;
    if (this.#internalQueue.length > 0) this.#internalQueue = [];
  }

  /** Takes `always` transitions and raised events until there are none. */
  #runToCompletion(): void {
    let mayTakeEventless = true;
    for (let count = 1; this.#configuration.isActive; count++) {
      if (count > this.#maxMicrosteps)
        throw new Error(
          `Infinite loop detected: the machine has processed more than ${this.#maxMicrosteps} microsteps without reaching a stable state. This usually happens when there's a cycle of transitions (e.g., eventless transitions or raised events causing state A -> B -> C -> A).`,
        );
      const eventless: readonly Candidate[] = mayTakeEventless
        ? this.#selectEventless()
        : noCandidates;
      if (eventless.length > 0) {
        const changesBefore = this.#changeCount;
        this.#microstep(eventless, true);
        // Stop taking `always` transitions once one of them changes nothing.
        mayTakeEventless = this.#changeCount !== changesBefore;
      } else {
        if (this.#internalQueue.length === 0) return;
        this.#event = this.#timed(this.#internalQueue.shift() as EventObject);
        this.#microstep(this.#select(), false);
        mayTakeEventless = true;
      }
    }
  }

  #select(): readonly Candidate[] {
    const selector = this.#configuration.selector(this.#event.type);
    return selector === null ? noCandidates : this.#selectWithin(selector);
  }

  #selectWithin({ children, candidates }: Selector): readonly Candidate[] {
    let enabled = noCandidates;
    for (const child of children) {
      const childEnabled = this.#selectWithin(child);
      if (childEnabled.length > 0)
        enabled = enabled.length === 0 ? childEnabled : [...enabled, ...childEnabled];
    }
    if (enabled.length > 0) return enabled;
    for (const candidate of candidates) if (this.#passes(candidate)) return [candidate];
    return noCandidates;
  }

  #passes({ guard, transition }: Candidate): unknown {
    try {
      return guard === undefined || guard(this, this.#event);
    } catch (error) {
      const guardReference = transition.guard as string | { readonly type?: string };
      const name =
        typeof guardReference === 'string'
          ? guardReference
          : typeof guardReference === 'object' && guardReference.type;
      throw new Error(
        `Unable to evaluate guard ${name ? `'${name}' ` : ''}in transition for event '${this.#event.type}' in state node '${transition.source.id}':\n${(error as Error).message}`,
      );
    }
  }

  #selectEventless(): readonly Candidate[] {
    let enabled = noCandidates;
    for (const candidates of this.#configuration.eventless)
      for (const candidate of candidates) {
        const { guard, transition } = candidate;
        if (guard !== undefined && !guard(this, this.#event)) continue;
        // Parallel regions can select the same transition of a common ancestor.
        if (!enabled.some((selected) => selected.transition === transition))
          enabled = [...enabled, candidate];
        break;
      }
    return enabled;
  }

  #microstep(enabled: readonly Candidate[], isEventless: boolean): void {
    const microstep = enabled.length === 0 ? undefined : this.#configuration.microstep(enabled);
    if (microstep !== undefined) this.#take(microstep);
    const { coverage } = this.#listener;
    if (coverage === undefined) return;
    const taken = isEventless ? microstep?.taken : undefined;
    coverage.transitions.push(...(taken ?? enabled.map(({ transition }) => transition)));
    coverage.nodes.push(...(this.#configuration.template._nodes as readonly AnyStateNode[]));
  }

  #take({ instructions, next, changesSnapshot }: Microstep): void {
    for (const action of instructions) this.#execute(action);
    this.#configuration = next;
    if (changesSnapshot) this.#changeCount++;
  }

  #execute(action: Instruction): void {
    const { operand, name, option } = action;
    const params = paramsOf(action.params, this.context, this.#event);
    switch (action.kind) {
      case 'assign':
        return this.#assign(operand, params);
      case 'emit':
        return this.#listener.emitted(this.#resolve(operand, params));
      case 'raise':
        return this.#raise(action, params);
      case 'cancel':
        return this.#listener.cancelled(this.#resolve(operand, params) as string);
      case 'enqueue':
        return this.#enqueueActions(operand as UserFunction, params);
      case 'output':
        this.#stateOutput = this.#resolveOutput(operand, this.#event);
        this.#updater.noteRaised(this.#stateOutput);
        return;
      case 'done event':
        this.#internalQueue.push(this.#doneEvent(name, option));
        return;
      case 'machine output':
        this.#output = this.#resolveOutput(operand, this.#timed(this.#doneEvent(name, option)));
        return;
      case 'unsupported':
        throw new UserError(
          unsupportedAction(String(name)) + (name === 'xstate.sendTo' ? '' : useHostHint),
          'invalid-machine',
        );
    }
  }

  /** The value of an operand that may be a function of the context and the event. */
  #resolve(operand: unknown, params: unknown): unknown {
    if (typeof operand !== 'function') return operand;
    const { self, system } = this.#scope;
    return operand({ context: this.context, event: this.#event, self, system }, params);
  }

  #assign(assignment: unknown, params: unknown): void {
    const { context } = this;
    const { self, system } = this.#scope;
    const args = { context, event: this.#event, spawn: rejectSpawn, self, system };
    const updater = this.#updater;
    if (typeof assignment === 'function') updater.setAll(assignment(args, params));
    else
      for (const key of Object.keys(assignment as Context)) {
        const value = (assignment as Context)[key];
        updater.set(key, typeof value === 'function' ? value(args, params) : value);
      }
    // Within `enqueueActions`, always create a new context object: a later action may raise an event that carries the
    // old context, which makes its identity observable.
    updater.commit(this.#enqueueDepth === 0);
    this.#changeCount++;
  }

  #raise({ operand, name: id, option: delayReference }: Instruction, params: unknown): void {
    if (typeof operand === 'string')
      throw new Error(
        `Only event objects may be used with raise; use raise({ type: "${operand}" }) instead`,
      );
    const event = this.#resolve(operand, params) as EventObject;
    this.#updater.noteRaised(event);
    const implementation =
      typeof delayReference === 'string'
        ? this.#machine.implementations.delays[delayReference]
        : delayReference;
    const delay = this.#resolve(implementation, params);
    if (typeof delay !== 'number') this.#internalQueue.push(event);
    if (delay !== undefined) this.#listener.delayed(event, id, delay as number);
  }

  #enqueueActions(collect: UserFunction, params: unknown): void {
    const outerEnqueued = this.#enqueued;
    const enqueued: Instruction[] = [];
    const { self, system } = this.#scope;
    const { context } = this;
    this.#enqueued = enqueued;
    const enqueue = this.#enqueue;
    collect({ context, event: this.#event, enqueue, check: this.#check, self, system }, params);
    this.#enqueueDepth++;
    for (const action of enqueued) this.#execute(action);
    this.#enqueueDepth--;
    this.#enqueued = outerEnqueued;
  }

  #createEnqueue(): unknown {
    const add = (action: Instruction): void => {
      this.#enqueued.push(action);
    };
    const unsupported = (type: string) => () =>
      add(instruction('unsupported', undefined, undefined, `xstate.${type}`));
    return Object.assign(
      (action: unknown) => add(this.#configuration.table.implementations.action(action)),
      {
        assign: (assignment: unknown) => add(instruction('assign', assignment)),
        emit: (event: unknown) => add(instruction('emit', event)),
        cancel: (id: unknown) => add(instruction('cancel', id)),
        raise: (event: unknown, options?: { readonly id?: string; readonly delay?: unknown }) =>
          add(instruction('raise', event, undefined, options?.id, options?.delay)),
        sendTo: unsupported('sendTo'),
        sendParent: unsupported('sendTo'),
        spawnChild: rejectSpawn,
        stopChild: unsupported('stopChild'),
      },
    );
  }

  #timed(event: EventObject): EventObject {
    return this.#now === undefined ? event : mergeFields(event, { now: this.#now });
  }

  #doneEvent(type: string | undefined, hasOutput: unknown): EventObject {
    return { type, output: hasOutput ? this.#stateOutput : undefined } as EventObject;
  }

  #resolveOutput(mapper: unknown, event: EventObject): unknown {
    if (typeof mapper !== 'function') return mapper;
    return mapper({ context: this.context, event, self: this.#scope.self });
  }
}

function unsupportedAction(type: string): string {
  if (type === 'xstate.spawnChild') return rejectSpawn();
  if (type === 'xstate.log') return 'it used log; use emit(mark(name, data)) instead';
  if (type.startsWith('xstate.'))
    return `it used ${type.replace('xstate.', '')}, which reaches outside the machine; emit(...) effects instead`;
  return `it ran the plain function "${type}" as an action, which a pure step never runs; use assign(...) or emit(...)`;
}
