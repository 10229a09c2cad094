/**
 * The local step: (snapshot, event) -> (snapshot, effects). {@link Interpreter} computes the transition; this file
 * turns its actions into effects and timers, and enforces purity.
 */
import type {
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
  EventObject,
} from 'xstate';
import { copyForDelivery, deepCopy } from '../data/aliasing.ts';
import { isMutationError } from '../data/differences.ts';
import type { Distribution } from '../data/distribution.ts';
import { validateDistribution } from '../data/distribution.ts';
import { SourceError, StateError } from '../data/state-error.ts';
import { needsClock, withClock } from './clock.ts';
import { validateEffect } from './effect-rules.ts';
import type { Effect } from './effects.ts';
import { Interpreter, type StepListener } from './interpreter.ts';
import type { Delay, Process } from './process.ts';
import { areClocksForbidden, withoutClockOrRandom } from './purity.ts';
import {
  computePureStep,
  mutationMessage,
  type StepHistory,
  sampleStep,
  testPureGuards,
} from './repeated-step.ts';
import { describeInState } from './state-paths.ts';
import { addTimer, findTimer, removeFiredTimer, type Timer, timerToCancel } from './timers.ts';

/** The state of a running process: XState's snapshot and the armed timers, sorted by id. */
export interface ProcessState {
  readonly snapshot: AnyMachineSnapshot;
  readonly timers: readonly Timer[];
}

/**
 * The objects whose identity a step can observe with `===`: the context and the timers' payloads. All other events
 * arrive as copies.
 */
export function comparedObjects({ snapshot, timers }: ProcessState): readonly unknown[] {
  return [snapshot.context, ...timers.flatMap(({ event }) => Object.values(event))];
}

/** The outcome of a local step. */
export interface LocalStep {
  readonly state: ProcessState;
  readonly effects: readonly Effect[];
  /** The timers that the step armed and did not cancel, in the order of arming. */
  readonly armed: readonly Timer[];
  /** The ids of cancelled timers. The step may have armed a new timer with the same id. */
  readonly cancelled: readonly string[];
  /** Transitions and states of the step; only while {@link withCoverage} runs. */
  readonly passed?: StepCoverage;
}

/** The transitions that a step took, microsteps included, and the states that were active after each. */
export interface StepCoverage {
  readonly transitions: readonly AnyTransitionDefinition[];
  readonly nodes: readonly AnyStateNode[];
}

/**
 * The coverage of the current step. Undefined unless coverage is being measured, so that ordinary steps pay only for
 * one comparison.
 */
let currentCoverage: { transitions: AnyTransitionDefinition[]; nodes: AnyStateNode[] } | undefined;

/** Runs `callback` with coverage: each step reports its transitions and states. */
export function withCoverage<T>(callback: () => T): T {
  const outerCoverage = currentCoverage;
  currentCoverage = { transitions: [], nodes: [] };
  try {
    return callback();
  } finally {
    currentCoverage = outerCoverage;
  }
}

/** Computes the local steps of one process. Not reentrant: use one stepper for each process. */
export interface Stepper {
  /** The machine with its delays replaced, for tools that read its structure. */
  readonly machine: AnyStateMachine;
  /** The first state, with the effects of entering it. `now` is the reading of the node's clock, if there is one. */
  start(input: unknown, now?: number): LocalStep;
  /** Takes an event that {@link withClock} has completed. */
  step(state: ProcessState, event: EventObject): LocalStep;
  /** Fires an armed timer and removes it. */
  fire(state: ProcessState, timer: Timer, event: EventObject): LocalStep;
  /**
   * Whether this event enables a transition that has a target or actions, as a choice or an operation requires. A
   * forbidden transition (`EVENT: {}`) does not count. Without a reading, a guard that needs one may be true.
   */
  handles(state: ProcessState, event: EventObject, now: number | undefined): boolean;
  /** Whether the event enables a transition, even one that has no effect. */
  takes(state: ProcessState, event: EventObject, now: number | undefined): boolean;
  /** Whether a guard for this event reads `now`, so that the passing of time can change its result. */
  readsNow(state: ProcessState, event: EventObject, now: number): boolean;
}

const noTimers: readonly Timer[] = [];
const emptyList: readonly never[] = [];

/**
 * A stepper for the process; errors name it by `address`. A step throws a {@link UserError} for errors that the
 * definition of the machine does not show: a plain function enqueued as an action, a spawned actor, an invalid
 * duration, a guard that throws.
 */
export function createStepper(process: Process, address: string): Stepper {
  const { machine, binding } = withDataDelays(process);
  const { delays: processDelays = {}, isExternal = false } = process;
  const outcome = new StepOutcome(binding);
  const interpreter = new Interpreter(machine, address, outcome);

  const begin = (timers: readonly Timer[]): void => {
    if (currentCoverage !== undefined) currentCoverage = { transitions: [], nodes: [] };
    binding.bindings = processDelays;
    outcome.begin(timers);
  };

  const stepError = (from: AnyMachineSnapshot | undefined, type: string, error: unknown) => {
    const failure =
      from === undefined
        ? ' failed to start'
        : `${describeInState(from.value)} could not handle ${type}`;
    const reason = isMutationError(error)
      ? mutationMessage()
      : error instanceof Error
        ? error.message
        : String(error);
    if (error instanceof SourceError) return new StateError(reason, { cause: error });
    if (isExternal) return new StateError(`${address}: ${reason}`, { cause: error });
    return new StateError(`${address} (machine "${machine.id}")${failure}: ${reason}`);
  };

  const runGuarded = <T>(
    from: AnyMachineSnapshot | undefined,
    type: string,
    callback: () => T,
  ): T => {
    try {
      return withoutClockOrRandom(callback);
    } catch (error) {
      throw stepError(from, type, error);
    }
  };

  const compute = (snapshot: AnyMachineSnapshot, timers: readonly Timer[], event: EventObject) => {
    begin(timers);
    const now = process.clock ? (event as { readonly now?: number }).now : undefined;
    return outcome.finish(interpreter.transition(snapshot, event, now));
  };

  /**
   * Computes a step with error handling and, if the step is sampled, the purity check. This is a separate function so
   * that {@link takeStep} allocates no closure on its fast path.
   */
  const computeGuarded = (
    history: StepHistory | undefined,
    snapshot: AnyMachineSnapshot,
    timers: readonly Timer[],
    event: EventObject,
  ): LocalStep => {
    const computeOnce = () => compute(snapshot, timers, event);
    return runGuarded(snapshot, event.type, () =>
      history === undefined
        ? computeOnce()
        : computePureStep(history, snapshot, event, computeOnce),
    );
  };

  const takeStep = (
    state: ProcessState,
    timers: readonly Timer[],
    event: EventObject,
  ): LocalStep => {
    const { snapshot } = state;
    // Like an actor, a machine in a final state ignores events.
    if (snapshot.status !== 'active')
      return { state, effects: emptyList, armed: emptyList, cancelled: emptyList };
    const history = isExternal
      ? undefined
      : sampleStep(snapshot._nodes.at(-1) ?? snapshot, event.type);
    if (history !== undefined || !areClocksForbidden())
      return computeGuarded(history, snapshot, timers, event);
    try {
      return compute(snapshot, timers, event);
    } catch (error) {
      throw stepError(snapshot, event.type, error);
    }
  };

  const start = (input: unknown, now: number | undefined): LocalStep => {
    const computeOnce = (): LocalStep => {
      begin(noTimers);
      return outcome.finish(interpreter.start(input, process.clock ? now : undefined));
    };
    const history = sampleStep(machine, 'start');
    return history === undefined
      ? computeOnce()
      : computePureStep(history, undefined, { type: 'start', input }, computeOnce);
  };

  const enabled = (snapshot: AnyMachineSnapshot, event: EventObject) =>
    interpreter.enabled(snapshot, copyForDelivery(event));
  const checkPureGuard = testPureGuards();
  const readsNow = ({ snapshot }: ProcessState, event: EventObject, now: number): boolean => {
    if (!process.clock || snapshot.status !== 'active') return false;
    let isRead = false;
    const get = (): number => {
      isRead = true;
      return now;
    };
    const probe = Object.defineProperty(deepCopy(event), 'now', { get, enumerable: true });
    runGuarded(snapshot, event.type, () => interpreter.enabled(snapshot, probe));
    return isRead;
  };
  /** The event to test; undefined if its guard needs a reading, and there is none. */
  const eventToTest = (state: ProcessState, event: EventObject, now: number | undefined) => {
    if (now !== undefined || !needsClock(process, state.snapshot, event))
      return withClock(process, state.snapshot, event, now);
    return readsNow(state, event, 0) ? undefined : event;
  };
  return {
    machine,
    start: (input, now) => runGuarded(undefined, 'its start', () => start(input, now)),
    step: (state, event) => takeStep(state, state.timers, copyForDelivery(event)),
    fire: (state, timer, event) => takeStep(state, removeFiredTimer(state.timers, timer), event),
    readsNow,
    handles(state, declared, now) {
      const { snapshot } = state;
      if (snapshot.status !== 'active' || !interpreter.mayHandle(snapshot, declared.type))
        return false;
      const event = eventToTest(state, declared, now);
      if (event === undefined) return true;
      return runGuarded(snapshot, event.type, () =>
        checkPureGuard(() => enabled(snapshot, event).some(hasEffect)),
      );
    },
    takes(state, received, now) {
      const { snapshot } = state;
      if (snapshot.status !== 'active') return false;
      const event = eventToTest(state, received, now);
      if (event === undefined) return true;
      const isTaken = () => enabled(snapshot, event).length > 0;
      if (interpreter.mayHandle(snapshot, event.type) && runGuarded(snapshot, event.type, isTaken))
        return true;
      // Even if no state handles the event, it may enable an `always` transition whose guard reads the event.
      const isEventless = ({ always = [] }: AnyStateNode) => always.length > 0;
      return (
        (snapshot._nodes as readonly AnyStateNode[]).some(isEventless) &&
        takeStep(state, state.timers, copyForDelivery(event)).state.snapshot !== snapshot
      );
    },
  };
}

function hasEffect({ transition }: { readonly transition: AnyTransitionDefinition }): boolean {
  return transition.target !== undefined || transition.actions.length > 0;
}

/** Collects the effects and timers of one step. */
class StepOutcome implements StepListener {
  coverage: typeof currentCoverage;
  readonly #binding: DelayBinding;
  #effects: Effect[] | undefined;
  #timers = noTimers;
  #armed = noTimers;
  #cancelled: string[] | undefined;

  constructor(binding: DelayBinding) {
    this.#binding = binding;
  }

  begin(timers: readonly Timer[]): void {
    this.coverage = currentCoverage;
    this.#effects = undefined;
    this.#timers = timers;
    this.#armed = noTimers;
    this.#cancelled = undefined;
  }

  emitted(value: unknown): void {
    const effect = validateEffect(value);
    if (this.#effects === undefined) this.#effects = [effect];
    else this.#effects.push(effect);
  }

  delayed(event: EventObject, raisedAs: string | undefined, ms: number): void {
    const { delay, distribution } =
      ms === namedDelaySentinel ? this.#binding : constantDelay(ms, event);
    const { timers, timer } = addTimer(this.#timers, { event, raisedAs, delay, distribution });
    this.#timers = timers;
    this.#armed = this.#armed.length === 0 ? [timer] : [...this.#armed, timer];
  }

  cancelled(id: string): void {
    const timer = timerToCancel(this.#timers, id);
    if (timer === undefined) return;
    this.#timers = this.#timers.filter((candidate) => candidate !== timer);
    if (this.#armed.length > 0)
      this.#armed = this.#armed.filter((candidate) => candidate.id !== timer.id);
    if (this.#cancelled === undefined) this.#cancelled = [timer.id];
    else this.#cancelled.push(timer.id);
  }

  finish(snapshot: AnyMachineSnapshot): LocalStep {
    let timers = this.#timers;
    let armed = this.#armed;
    let cancelled: readonly string[] = this.#cancelled ?? emptyList;
    if (snapshot.status !== 'active') {
      cancelled = [...cancelled, ...timers.map(({ id }) => id)];
      timers = noTimers;
      armed = noTimers;
    }
    // Looks the timers up again, because arming a later timer with the same id replaces an earlier one with an
    // uncancellable copy.
    if (armed.length > 1) armed = armed.map(({ id }) => findTimer(timers, id) as Timer);
    const step = {
      state: { snapshot, timers },
      effects: this.#effects ?? emptyList,
      armed,
      cancelled,
    };
    if (currentCoverage === undefined) return step;
    // Add the final active states, since a start without `always` transitions has no microstep that records them.
    currentCoverage.nodes.push(...(snapshot._nodes as readonly AnyStateNode[]));
    return { state: step.state, effects: step.effects, armed, cancelled, passed: currentCoverage };
  }
}

function constantDelay(ms: number, { type }: EventObject): Pick<Timer, 'delay' | 'distribution'> {
  const distribution = validateDistribution({ kind: 'constant', ms }, `the delay of ${type}`);
  return { delay: `${ms} ms`, distribution };
}

/**
 * The sentinel that a named delay's function returns instead of a duration. It is far below zero, so that it differs
 * from a user's negative delay.
 */
const namedDelaySentinel = -(2 ** 40);

/**
 * State shared with the delay functions during a step: the process's delays (input), and the name and distribution of
 * the delay that was evaluated last (output).
 */
interface DelayBinding {
  bindings: NonNullable<Process['delays']>;
  delay: string;
  distribution: Distribution;
}

interface PreparedMachine {
  readonly machine: AnyStateMachine;
  readonly binding: DelayBinding;
}

const preparedMachines = new WeakMap<AnyStateMachine, Map<string, PreparedMachine>>();

/**
 * Returns the machine with each named delay replaced by a function that stores the delay's distribution in the binding,
 * because XState delays can only be numbers. All processes with the same machine share one copy and its transition
 * table; the binding holds the delays of the process that takes the current step.
 */
function withDataDelays({
  machine: original,
  delays: processDelays = {},
}: Process): PreparedMachine {
  const machineDelays = original.implementations.delays as Readonly<Record<string, unknown>>;
  const names = [...new Set([...Object.keys(machineDelays), ...Object.keys(processDelays)])];
  let cache = preparedMachines.get(original);
  if (cache === undefined) {
    cache = new Map();
    preparedMachines.set(original, cache);
  }
  const key = names.join('\n');
  let prepared = cache.get(key);
  if (prepared === undefined) {
    prepared = prepareMachine(original, machineDelays, names);
    cache.set(key, prepared);
  }
  return prepared;
}

function prepareMachine(
  original: AnyStateMachine,
  machineDelays: Readonly<Record<string, unknown>>,
  names: readonly string[],
): PreparedMachine {
  const binding: DelayBinding = {
    bindings: {},
    delay: '',
    distribution: { kind: 'constant', ms: 0 },
  };
  const delays: Record<string, unknown> = {};
  for (const name of names) {
    const evaluate = (args: { readonly context: never }, params: unknown): Distribution => {
      const delay: Delay<AnyStateMachine> | undefined = binding.bindings[name];
      if (typeof delay === 'function') return delay(args, params);
      if (delay !== undefined) return delay;
      const value = machineDelays[name];
      return { kind: 'constant', ms: typeof value === 'function' ? value(args, params) : value };
    };
    let validated: Distribution | undefined;
    delays[name] = (args: { readonly context: never }, params: unknown): number => {
      const distribution = evaluate(args, params);
      if (validated === undefined || distribution !== validated)
        validated = validateDistribution(distribution, `the delay "${name}"`);
      binding.delay = name;
      binding.distribution = validated;
      return namedDelaySentinel;
    };
  }
  const machine = original.provide({ delays } as never) as AnyStateMachine;
  return { machine, binding };
}
