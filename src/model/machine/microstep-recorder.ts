/**
 * Records what XState does in a microstep, so that {@link TransitionTable} can replay it. XState runs on a stub of the
 * machine, whose guards, actions and outputs only log that they were reached. XState therefore still decides the
 * statechart semantics (conflicts, exit and entry order, history, final states), and no user code runs here.
 */
import type {
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
  EventObject,
} from 'xstate';
import { type ActorScope, actorScope } from './actor-scope.ts';

/** One part of a microstep, in the order of execution. */
export type RecordedPart =
  | { readonly kind: 'actions'; readonly actions: readonly unknown[] }
  /** Evaluates the output of a final state, for the next done event. */
  | { readonly kind: 'output'; readonly mapper: unknown }
  | { readonly kind: 'done event'; readonly type: string; readonly hasOutput: boolean }
  /** Evaluates the output of the machine, on a done event. */
  | {
      readonly kind: 'machine output';
      readonly mapper: unknown;
      readonly type: string;
      readonly hasOutput: boolean;
    };

export interface RecordedMicrostep {
  readonly parts: readonly RecordedPart[];
  /** The transitions that remained after conflicts were resolved. */
  readonly taken: readonly AnyTransitionDefinition[];
  /** The snapshot that the microstep's actions see, without a context. */
  readonly before: AnyMachineSnapshot;
  /** The resulting snapshot, without a context; undefined if neither active states nor history changed. */
  readonly after: AnyMachineSnapshot | undefined;
}

interface DoneEvent extends EventObject {
  readonly output?: unknown;
}

/** The method by which a state node tries its guards. XState's types omit it. */
interface TransitionSelector {
  next(snapshot: AnyMachineSnapshot, event: EventObject): unknown;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };
type History = Readonly<Record<string, readonly AnyStateNode[]>>;

export class MicrostepRecorder {
  readonly #machine: AnyStateMachine;
  readonly #stub: AnyStateMachine;
  readonly #scope: ActorScope = actorScope('recorder');
  #selected: AnyTransitionDefinition[] | undefined;
  #parts: RecordedPart[] = [];
  #taken: AnyTransitionDefinition[] = [];
  #before: AnyMachineSnapshot | undefined;

  constructor(machine: AnyStateMachine) {
    this.#machine = machine;
    // `provide` builds new state nodes, which can be changed without affecting the machine.
    const stub = machine.provide({}) as Mutable<AnyStateMachine>;
    stub.config = { ...stub.config, context: undefined };
    stub.options = { maxIterations: Number.POSITIVE_INFINITY };
    // XState selects transitions first for the given event, then for each done event that is still queued.
    stub.getTransitionData = (_: unknown, event: DoneEvent) => {
      const selected = this.#selected;
      this.#selected = undefined;
      if (selected === undefined) this.#recordDone(event);
      return selected ?? [];
    };
    this.#stub = stub as AnyStateMachine;
    this.#replaceUserCode(stub.root, machine.root);
  }

  /** The transitions of a state that match the event type, in the order in which XState tries their guards. */
  candidates(node: AnyStateNode, type: string): readonly AnyTransitionDefinition[] {
    this.#taken = [];
    const snapshot = { machine: this.#stub } as AnyMachineSnapshot;
    (correspondingState(node, this.#stub) as unknown as TransitionSelector).next(snapshot, {
      type,
    });
    return this.#taken;
  }

  /** The microstep that enters the initial states. */
  start(): RecordedMicrostep {
    return this.#record(undefined, () => this.#stub.getInitialSnapshot(this.#scope, undefined));
  }

  /** The microstep that takes these enabled transitions. */
  microstep(
    from: AnyMachineSnapshot,
    transitions: readonly AnyTransitionDefinition[],
  ): RecordedMicrostep {
    const stub = this.#stub;
    const before = translateSnapshot(from, stub);
    return this.#record(before, () => {
      this.#selected = transitions.map((transition) => ({
        ...transition,
        source: correspondingState(transition.source, stub),
        target: transition.target?.map((node) => correspondingState(node, stub)),
        actions: [this.#recordingAction(transition.actions, transition)],
      }));
      return stub.transition(before, { type: 'recorded' }, this.#scope);
    });
  }

  #record(
    before: AnyMachineSnapshot | undefined,
    run: () => AnyMachineSnapshot,
  ): RecordedMicrostep {
    this.#parts = [];
    this.#taken = [];
    this.#before = before;
    const after = run();
    // An error during the start does not throw: XState stores it in the snapshot.
    if (after.status === 'error') throw after.error;
    return {
      parts: this.#parts,
      taken: this.#taken,
      before: translateSnapshot(this.#before ?? after, this.#machine),
      after: after === before ? undefined : translateSnapshot(after, this.#machine),
    };
  }

  #replaceUserCode(stub: AnyStateNode, node: AnyStateNode): void {
    stub.entry = [this.#recordingAction(node.entry)];
    stub.exit = [this.#recordingAction(node.exit)];
    stub.initial.actions = [this.#recordingAction(node.initial.actions)];
    stub.always = undefined as never;
    const { output: mapper } = node;
    if (mapper !== undefined)
      stub.output = ({ event }: { readonly event: DoneEvent }) => {
        const hasOutput = event.output !== undefined;
        this.#parts.push(
          node.parent === undefined
            ? { kind: 'machine output', mapper, type: event.type, hasOutput }
            : { kind: 'output', mapper },
        );
        return true;
      };
    for (const [descriptor, transitions] of node.transitions)
      stub.transitions.set(
        descriptor,
        transitions.map((transition) => ({
          ...transition,
          guard: () => this.#taken.push(transition) < 0,
        })),
      );
    for (const [key, child] of Object.entries(node.states))
      this.#replaceUserCode(stub.states[key] as AnyStateNode, child);
  }

  /**
   * A stub action that records that `actions` would run. It imitates a built-in action, since only those can see
   * XState's internal event queue.
   */
  #recordingAction(actions: readonly unknown[], transition?: AnyTransitionDefinition): never {
    const resolve = (...args: readonly unknown[]) => {
      const snapshot = args[1] as AnyMachineSnapshot;
      const { internalQueue } = args[5] as { readonly internalQueue: DoneEvent[] };
      this.#before ??= snapshot;
      for (const event of internalQueue.splice(0)) this.#recordDone(event);
      if (actions.length > 0) this.#parts.push({ kind: 'actions', actions });
      if (transition !== undefined) this.#taken.push(transition);
      return [snapshot];
    };
    return Object.assign(() => {}, { resolve }) as never;
  }

  #recordDone({ type, output }: DoneEvent): void {
    this.#parts.push({ kind: 'done event', type, hasOutput: output !== undefined });
  }
}

/** The state with the same path in a copy of the machine. */
function correspondingState({ path }: AnyStateNode, machine: AnyStateMachine): AnyStateNode {
  let node: AnyStateNode = machine.root;
  for (const key of path) node = node.states[key] as AnyStateNode;
  return node;
}

/** Converts a snapshot for use with a copy of its machine, and drops its context. */
export function translateSnapshot(
  snapshot: AnyMachineSnapshot,
  machine: AnyStateMachine,
): AnyMachineSnapshot {
  const translateNodes = (stateNodes: readonly AnyStateNode[]) =>
    stateNodes.map((node) => correspondingState(node, machine));
  const history = Object.entries(snapshot.historyValue as History);
  const { status, value, tags, children, matches, hasTag, can, getMeta, toJSON } = snapshot;
  // Uses an explicit object literal, because spread copies get different V8 hidden classes and are slow to read.
  return {
    status,
    machine,
    context: {},
    _nodes: translateNodes(snapshot._nodes),
    value,
    tags,
    children,
    historyValue: Object.fromEntries(history.map(([id, states]) => [id, translateNodes(states)])),
    matches,
    hasTag,
    can,
    getMeta,
    toJSON,
  } as AnyMachineSnapshot;
}
