/**
 * The local step: (snapshot, event) -> (snapshot, effects). XState computes the transition; this file turns the
 * actions that XState returns into data.
 *
 * XState's documented `transition()` creates a temporary actor for each call. Reusing one actor scope is ten times
 * faster. test/contract/local-step.integration.test.ts checks that both give the same result.
 */
import type {
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
  EventObject,
} from 'xstate';
import { isChangeInPlace } from '../data/differences.ts';
import type { Distribution } from '../data/distribution.ts';
import { validDistribution } from '../data/distribution.ts';
import { UserMistake } from '../data/errors.ts';
import { arrived } from '../data/sharing.ts';
import { ThrownInState } from '../data/thrown.ts';
import { legalEffect } from './effect-rules.ts';
import type { Effect } from './effects.ts';
import type { Delay, Process } from './process.ts';
import { withoutClockOrChance } from './purity.ts';
import { changedInPlace, repeatable, steadyGuards } from './repeated-step.ts';
import { inState } from './state-paths.ts';
import { cancelledBy, type Raised, type Timer, withoutFired, withRaised } from './timers.ts';

/** The state of a running process: XState's snapshot and the armed timers, sorted by id. */
export interface ProcessState {
  readonly snapshot: AnyMachineSnapshot;
  readonly timers: readonly Timer[];
}

/**
 * What a step of the process may compare by `===`: its context, and what its timers bring back. Other events bring objects
 * of their own.
 */
export function comparedObjects({ snapshot, timers }: ProcessState): readonly unknown[] {
  return [snapshot.context, ...timers.flatMap(({ event }) => Object.values(event))];
}

/** The outcome of a local step. */
export interface LocalStep {
  readonly state: ProcessState;
  readonly effects: readonly Effect[];
  /** The timers that the step armed and did not cancel, in that order. */
  readonly armed: readonly Timer[];
  /** The ids of cancelled timers. The step may have armed a new timer with the same id. */
  readonly cancelled: readonly string[];
  /** Transitions and states of the step; only while {@link withPassageKept} runs. */
  readonly passed?: Passage;
}

/** The transitions that a step took, microsteps included, and the states that were active after each. */
export interface Passage {
  readonly transitions: readonly AnyTransitionDefinition[];
  readonly nodes: readonly AnyStateNode[];
}

/** Set only while coverage is measured, so that other steps pay for one comparison. */
let passage: { transitions: AnyTransitionDefinition[]; nodes: AnyStateNode[] } | undefined;

/** Runs `work` with coverage: each step reports its transitions and states. */
export function withPassageKept<T>(work: () => T): T {
  const before = passage;
  passage = { transitions: [], nodes: [] };
  try {
    return work();
  } finally {
    passage = before;
  }
}

/** The event `@xstate.microstep`, which XState sends to inspectors. */
interface Inspected {
  readonly type: string;
  readonly snapshot?: AnyMachineSnapshot;
  readonly _transitions?: readonly AnyTransitionDefinition[];
}

function inspected({ type, snapshot, _transitions: transitions }: Inspected): void {
  if (passage === undefined || type !== '@xstate.microstep') return;
  passage.transitions.push(...(transitions ?? []));
  passage.nodes.push(...((snapshot?._nodes ?? []) as readonly AnyStateNode[]));
}

interface ExecutableAction {
  readonly type: string;
  readonly params: unknown;
}

interface RaiseParams {
  readonly event: EventObject;
  readonly id: string | undefined;
  readonly delay: number | undefined;
}

/** Computes the local steps of one process. Not reentrant: use one stepper for each process. */
export interface Stepper {
  /** The machine with its delays replaced, for tools that read its structure. */
  readonly machine: AnyStateMachine;
  /** The first state, with the effects of entering it. */
  start(input: unknown): LocalStep;
  step(state: ProcessState, event: EventObject): LocalStep;
  /** Fires an armed timer and removes it. */
  fire(state: ProcessState, timer: Timer, event: EventObject): LocalStep;
  /**
   * Whether a choice or an operation with this event is possible: some enabled transition has a target or actions.
   * With `EVENT: {}` a state forbids the event.
   */
  handles(state: ProcessState, event: EventObject): boolean;
  /** Whether the event causes a transition, if only one that does nothing. */
  takes(state: ProcessState, event: EventObject): boolean;
}

const noTimers: readonly Timer[] = [];
const none: readonly never[] = [];

/**
 * A stepper for the process; errors name it by `address`. A step throws a {@link UserMistake} for mistakes that the
 * definition of the machine does not show: a plain function enqueued as an action, a spawned actor, an invalid
 * duration, a guard that throws.
 */
export function createStepper(process: Process, address: string): Stepper {
  const named: { readonly delay: string; readonly distribution: Distribution }[] = [];
  const executed: ExecutableAction[] = [];
  const { machine, binding } = withDataDelays(process);
  const given = process.delays ?? {};
  const scope = reusedScope(address, (action) => executed.push(action));
  type Scope = Parameters<AnyStateMachine['transition']>[2];
  let stepping: AnyMachineSnapshot | undefined;

  const begin = (snapshot: AnyMachineSnapshot | undefined): void => {
    executed.length = 0;
    named.length = 0;
    if (passage !== undefined) passage = { transitions: [], nodes: [] };
    stepping = snapshot;
    binding.given = given;
    binding.named = named;
  };

  const guarded = <T>(event: EventObject, take: () => T): T => {
    try {
      return withoutClockOrChance(take);
    } catch (error) {
      const state = stepping === undefined ? ' starting' : inState(stepping.value);
      const reason = isChangeInPlace(error)
        ? changedInPlace()
        : error instanceof Error
          ? error.message
          : String(error);
      throw new ThrownInState(
        `${address} (machine "${machine.id}")${state} could not handle ${event.type}: ${reason}`,
      );
    }
  };

  const outcome = (snapshot: AnyMachineSnapshot, before: readonly Timer[]): LocalStep => {
    const step = outcomeOf(snapshot, before);
    if (passage === undefined) return step;
    // XState reports no microstep for a start without `always` transitions.
    passage.nodes.push(...(snapshot._nodes as readonly AnyStateNode[]));
    return { ...step, passed: passage };
  };

  const outcomeOf = (snapshot: AnyMachineSnapshot, before: readonly Timer[]): LocalStep => {
    // An error during the start does not throw: XState stores it in the snapshot.
    if (snapshot.status === 'error') throw snapshot.error;
    if (executed.length === 0 && snapshot.status === 'active')
      return { state: { snapshot, timers: before }, effects: none, armed: none, cancelled: none };
    const effects: Effect[] = [];
    const armed: string[] = [];
    const cancelled: string[] = [];
    let timers = before;
    for (const { type, params } of executed) {
      if (type === 'xstate.emit') {
        effects.push(legalEffect((params as { readonly event: unknown }).event));
      } else if (type === 'xstate.raise') {
        const raised = timerOf(params as RaiseParams, named);
        if (raised === undefined) continue;
        const after = withRaised(timers, raised);
        ({ timers } = after);
        armed.push(after.id);
      } else if (type === 'xstate.cancel') {
        const reached = cancelledBy(timers, (params as { readonly sendId: string }).sendId);
        if (reached === undefined) continue;
        timers = timers.filter((timer) => timer !== reached);
        cancelled.push(reached.id);
        if (armed.includes(reached.id)) armed.splice(armed.indexOf(reached.id), 1);
      } else {
        throw new UserMistake(refusal(type));
      }
    }
    if (snapshot.status !== 'active') {
      for (const { id } of timers) cancelled.push(id);
      timers = noTimers;
      armed.length = 0;
    }
    if (Object.keys(snapshot.children).length > 0)
      throw new UserMistake(
        'it spawned an actor; declare a family on the node and emit(start(family, key, input))',
      );
    const still = armed.map((id) => timers.find((timer) => timer.id === id) as Timer);
    return { state: { snapshot, timers }, effects, armed: still, cancelled };
  };

  const take = (state: ProcessState, timers: readonly Timer[], event: EventObject): LocalStep => {
    // Like an actor, a machine in a final state ignores events.
    if (state.snapshot.status !== 'active')
      return { state, effects: none, armed: none, cancelled: none };
    begin(state.snapshot);
    return guarded(event, () =>
      repeatable(state.snapshot, event, () => {
        begin(state.snapshot);
        return outcome(machine.transition(state.snapshot, event, scope as Scope), timers);
      }),
    );
  };

  const can = steadyGuards();
  // Each choice and operation is tested several times, always with the same event object.
  const answers = new WeakMap<AnyMachineSnapshot, WeakMap<EventObject, boolean>>();
  return {
    machine,
    start(input) {
      begin(undefined);
      return guarded({ type: 'its start' }, () =>
        repeatable(machine, { type: 'start', input }, () => {
          begin(undefined);
          return outcome(machine.getInitialSnapshot(scope as Scope, input as never), noTimers);
        }),
      );
    },
    step: (state, event) => take(state, state.timers, arrived(event)),
    fire: (state, timer, event) => take(state, withoutFired(state.timers, timer), event),
    handles(state, event) {
      const { snapshot } = state;
      if (snapshot.status !== 'active' || !mayHandle(snapshot, event.type)) return false;
      const known = answers.get(snapshot)?.get(event);
      if (known !== undefined) return known;
      stepping = snapshot;
      const answer = guarded(event, () => can(() => snapshot.can(arrived(event))));
      const ofSnapshot = answers.get(snapshot) ?? new WeakMap<EventObject, boolean>();
      answers.set(snapshot, ofSnapshot.set(event, answer));
      return answer;
    },
    takes(state, event) {
      const { snapshot } = state;
      if (snapshot.status !== 'active') return false;
      stepping = snapshot;
      const isTaken = () => machine.getTransitionData(snapshot, arrived(event)).length > 0;
      if (mayHandle(snapshot, event.type) && guarded(event, isTaken)) return true;
      // The guard of an `always` transition may read an event that no state handles.
      const isEventless = ({ always = [] }: AnyStateNode) => always.length > 0;
      return (
        (snapshot._nodes as readonly AnyStateNode[]).some(isEventless) &&
        take(state, state.timers, arrived(event)).state.snapshot !== snapshot
      );
    },
  };
}

/** Undefined for a `raise` without a delay, which XState handled within the step. */
function timerOf(
  { event, id, delay }: RaiseParams,
  named: readonly { readonly delay: string; readonly distribution: Distribution }[],
): Raised | undefined {
  if (delay === undefined) return undefined;
  const raised = id === undefined ? { event } : { event, raisedAs: id };
  const declared = delay <= firstCode ? named[firstCode - delay] : undefined;
  if (declared !== undefined) return { ...raised, ...declared };
  const distribution = validDistribution(
    { kind: 'constant', ms: delay },
    `the delay of ${event.type}`,
  );
  return { ...raised, delay: `${delay} ms`, distribution };
}

/** Codes are far below zero, so that a negative delay, a user's mistake, is not read as a code. */
const firstCode = -(2 ** 40);

/** Input and output of the delay functions during a step: the delays of the process, and those used so far. */
interface DelayBinding {
  given: NonNullable<Process['delays']>;
  named: { readonly delay: string; readonly distribution: Distribution }[];
}

interface Prepared {
  readonly machine: AnyStateMachine;
  readonly binding: DelayBinding;
}

const preparedMachines = new WeakMap<AnyStateMachine, Map<string, Prepared>>();

/**
 * The machine with each named delay replaced by a function. The function stores the distribution in `named` and
 * returns a code for its place there, since XState accepts only a number as a delay. XState analyses a machine on
 * first use, so all processes with the same machine share one copy; the binding holds the delays of the process
 * that takes the current step.
 */
function withDataDelays({ machine: original, delays: given = {} }: Process): Prepared {
  const own = original.implementations.delays as Readonly<Record<string, unknown>>;
  const names = [...new Set([...Object.keys(own), ...Object.keys(given)])];
  let known = preparedMachines.get(original);
  if (known === undefined) {
    known = new Map();
    preparedMachines.set(original, known);
  }
  const key = names.join('\n');
  let prepared = known.get(key);
  if (prepared === undefined) {
    prepared = prepare(original, own, names);
    known.set(key, prepared);
  }
  return prepared;
}

function prepare(
  original: AnyStateMachine,
  own: Readonly<Record<string, unknown>>,
  names: readonly string[],
): Prepared {
  const binding: DelayBinding = { given: {}, named: [] };
  const delays: Record<string, unknown> = {};
  for (const name of names) {
    const evaluate = (args: { readonly context: never }): Distribution => {
      const delay: Delay<AnyStateMachine> | undefined = binding.given[name];
      if (typeof delay === 'function') return delay(args);
      if (delay !== undefined) return delay;
      const value = own[name];
      return { kind: 'constant', ms: typeof value === 'function' ? value(args) : value };
    };
    delays[name] = (args: { readonly context: never }): number => {
      const distribution = validDistribution(evaluate(args), `the delay "${name}"`);
      binding.named.push({ delay: name, distribution });
      return firstCode - (binding.named.length - 1);
    };
  }
  const machine = original.provide({ delays } as never) as AnyStateMachine;
  // By default XState never ends a cycle of `always` transitions.
  const { options } = machine as { options?: { maxIterations?: number } };
  if (options !== undefined && !Number.isFinite(options.maxIterations ?? Infinity))
    options.maxIterations = 10_000;
  return { machine, binding };
}

function refusal(type: string): string {
  if (type === 'xstate.log') return 'it used log; emit(mark(name, data)) leaves a trace';
  if (type.startsWith('xstate.'))
    return `it used ${type.replace('xstate.', '')}, which reaches outside the machine; emit(...) effects instead`;
  return `it ran the plain function "${type}" as an action, which a pure step never runs; use assign(...) or emit(...)`;
}

const eventTypes = new WeakMap<AnyStateNode, ReadonlySet<string> | 'any'>();

/**
 * Whether an active state has a transition for the event type. This test is a hundred times faster than XState's,
 * which evaluates guards, and most events fail it.
 */
function mayHandle({ _nodes: nodes }: AnyMachineSnapshot, type: string): boolean {
  for (const node of nodes as readonly AnyStateNode[]) {
    let named = eventTypes.get(node);
    if (named === undefined) {
      const descriptors = [...node.transitions.keys()];
      named = descriptors.some((one) => one.includes('*')) ? 'any' : new Set(descriptors);
      eventTypes.set(node, named);
    }
    if (named === 'any' || named.has(type)) return true;
  }
  return false;
}

/** The actor scope that XState needs for a step. Calls that reach outside the machine throw. */
function reusedScope(address: string, execute: (action: ExecutableAction) => void): unknown {
  const refuse = (): never => {
    throw new UserMistake('it used `self`; emit(send(address, message)) sends, also to itself');
  };
  const refuseSpawn = (): never => {
    throw new UserMistake(
      'it spawned an actor; declare a family on the node and emit(start(family, key, input))',
    );
  };
  const system = {
    _sendInspectionEvent: inspected,
    _bookId: refuseSpawn,
    _register: refuseSpawn,
    _unregister: () => {},
    _relay: refuse,
    _set: refuseSpawn,
    get: () => undefined,
    inspect: refuse,
  };
  // A spawned actor takes the system of its parent, so `self` has it too.
  const self = {
    id: address,
    sessionId: address,
    system,
    send: refuse,
    subscribe: refuse,
    start: refuse,
  };
  return {
    self,
    id: address,
    sessionId: address,
    logger: () => {},
    defer: () => {},
    emit: () => {},
    stopChild: () => {},
    system,
    actionExecutor: execute,
  };
}
