/**
 * The transition table of a machine, filled on demand. For each configuration (active states and history) it holds the
 * transitions that an event type can enable, and for each set of enabled transitions the actions to run and the next
 * configuration. XState computes each entry once (microstep-recorder.ts); {@link Interpreter} executes them.
 */
import type {
  AnyMachineSnapshot,
  AnyStateMachine,
  AnyStateNode,
  AnyTransitionDefinition,
  StateValue,
} from 'xstate';
import { deepFreeze } from '../data/plain-data.ts';
import type { ContextProfile, ContextShape, ContextUpdater } from './context-update.ts';
import { type Guard, Implementations, type Instruction } from './instructions.ts';
import {
  MicrostepRecorder,
  type RecordedMicrostep,
  translateSnapshot,
} from './microstep-recorder.ts';

/** A transition that is enabled if its guard passes. */
export interface Candidate {
  readonly transition: AnyTransitionDefinition;
  readonly guard: Guard | undefined;
  /** The cached microstep for the case that this is the only enabled transition. */
  microstep: Microstep | undefined;
}

/** The transitions of an active state for one event type. They are tried only if no descendant has an enabled one. */
export interface Selector {
  readonly children: readonly Selector[];
  readonly candidates: readonly Candidate[];
}

export interface Microstep {
  readonly instructions: readonly Instruction[];
  /** The transitions that remain after conflicts are resolved. */
  readonly taken: readonly AnyTransitionDefinition[];
  readonly next: Configuration;
  /** Whether XState makes a new snapshot even without an `assign`. */
  readonly changesSnapshot: boolean;
}

/** A cache of the microsteps that take several transitions at once, as a trie keyed by transition. */
interface MicrostepTrie {
  microstep?: Microstep;
  readonly children: Map<AnyTransitionDefinition, MicrostepTrie>;
}

/** The size at which a machine's transition table is cleared. Parallel regions multiply its configurations. */
const maxEntries = 20_000;
const tableCache = new WeakMap<AnyStateMachine, TransitionTable>();

export function tableOf(machine: AnyStateMachine): TransitionTable {
  let table = tableCache.get(machine);
  if (table === undefined) {
    table = new TransitionTable(machine);
    tableCache.set(machine, table);
  }
  return table;
}

export class TransitionTable {
  readonly machine: AnyStateMachine;
  readonly implementations: Implementations;
  readonly recorder: MicrostepRecorder;
  readonly contexts: ContextProfile = { lastShape: undefined, isIdentityVisible: false };
  readonly #configurations = new Map<string, Configuration>();
  #entryCount = 0;
  #start: { readonly from: Configuration; readonly microstep: Microstep } | undefined;

  constructor(machine: AnyStateMachine) {
    this.machine = machine;
    this.implementations = new Implementations(machine);
    this.recorder = new MicrostepRecorder(machine);
  }

  /** The microstep that enters the initial states, and the configuration before it. */
  get start(): { readonly from: Configuration; readonly microstep: Microstep } {
    if (this.#start === undefined) {
      const recorded = this.recorder.start();
      const from = this.configurationOf(recorded.before);
      this.#start = { from, microstep: this.compile(recorded, from) };
    }
    return this.#start;
  }

  configurationOf(snapshot: AnyMachineSnapshot): Configuration {
    const attached = Snapshot.configurationOf(snapshot);
    if (attached?.table === this) return attached;
    const paths = (nodes: readonly AnyStateNode[]) => nodes.map(({ path }) => path);
    const history = Object.entries(snapshot.historyValue as Record<string, AnyStateNode[]>);
    // The order of entry is part of a configuration: see active-states.ts.
    const key = JSON.stringify([
      snapshot.status,
      paths(snapshot._nodes),
      history.map(([id, nodes]) => [id, paths(nodes)]),
    ]);
    let configuration = this.#configurations.get(key);
    if (configuration === undefined) {
      configuration = new Configuration(this, translateSnapshot(snapshot, this.machine));
      this.#configurations.set(key, configuration);
    }
    return configuration;
  }

  compile({ parts, taken, after }: RecordedMicrostep, from: Configuration): Microstep {
    if (++this.#entryCount > maxEntries) {
      for (const configuration of this.#configurations.values()) configuration.clear();
      from.clear();
      this.#configurations.clear();
      this.#entryCount = 0;
    }
    return {
      instructions: parts.flatMap((part) => this.implementations.instructionsOf(part)),
      taken,
      next: after === undefined ? from : this.configurationOf(after),
      changesSnapshot: after !== undefined,
    };
  }
}

/** A snapshot without its context: one row of the table. */
export class Configuration {
  readonly table: TransitionTable;
  /** The fields shared by all snapshots of this configuration. */
  readonly template: AnyMachineSnapshot;
  readonly isActive: boolean;
  /**
   * One list per active leaf state: the `always` transitions of the leaf and its ancestors. Empty lists are omitted.
   */
  eventless: readonly (readonly Candidate[])[];
  readonly #selectors = new Map<string, Selector | null>();
  readonly #combined: MicrostepTrie = { children: new Map() };

  constructor(table: TransitionTable, template: AnyMachineSnapshot) {
    this.table = table;
    this.template = template;
    this.isActive = template.status === 'active';
    // The value is frozen, because all runs share it and traces expose it to callers.
    deepFreeze(template.value);
    this.eventless = this.#eventless();
  }

  /** The candidate transitions for an event type; null if no active state has one. */
  selector(type: string): Selector | null {
    let selector = this.#selectors.get(type);
    if (selector === undefined) {
      selector = this.#selectorOf(this.table.machine.root, this.template.value, type);
      this.#selectors.set(type, selector);
    }
    return selector;
  }

  /** The microstep that takes these enabled transitions, of which there is at least one. */
  microstep(enabled: readonly Candidate[]): Microstep {
    if (enabled.length === 1) {
      const only = enabled[0] as Candidate;
      only.microstep ??= this.#record(enabled);
      return only.microstep;
    }
    let entry = this.#combined;
    for (const { transition } of enabled) {
      const next = entry.children.get(transition) ?? { children: new Map() };
      entry.children.set(transition, next);
      entry = next;
    }
    entry.microstep ??= this.#record(enabled);
    return entry.microstep;
  }

  /** Drops the entries of this row. They are computed again on demand. */
  clear(): void {
    this.#selectors.clear();
    this.#combined.children.clear();
    this.eventless = this.#eventless();
  }

  #record(enabled: readonly Candidate[]): Microstep {
    const transitions = enabled.map(({ transition }) => transition);
    return this.table.compile(this.table.recorder.microstep(this.template, transitions), this);
  }

  #selectorOf(node: AnyStateNode, value: StateValue, type: string): Selector | null {
    const active = typeof value === 'string' ? [[value, {}] as const] : Object.entries(value);
    const children = active.flatMap(
      ([key, childValue = {}]) =>
        this.#selectorOf(node.states[key] as AnyStateNode, childValue, type) ?? [],
    );
    const candidates = this.table.recorder
      .candidates(node, type)
      .map((transition) => this.#candidate(transition));
    if (candidates.length === 0 && children.length <= 1) return children[0] ?? null;
    return { children, candidates };
  }

  #eventless(): readonly (readonly Candidate[])[] {
    const inheritedTransitions = (
      node: AnyStateNode | undefined,
    ): readonly AnyTransitionDefinition[] =>
      node === undefined ? [] : [...(node.always ?? []), ...inheritedTransitions(node.parent)];
    return (this.template._nodes as readonly AnyStateNode[])
      .filter(({ type }) => type === 'atomic' || type === 'final')
      .map((leaf) => inheritedTransitions(leaf).map((transition) => this.#candidate(transition)))
      .filter((candidates) => candidates.length > 0);
  }

  #candidate(transition: AnyTransitionDefinition): Candidate {
    const { guard } = transition;
    return {
      transition,
      guard: guard ? this.table.implementations.guard(guard) : undefined,
      microstep: undefined,
    };
  }
}

/** An XState snapshot with a reference to its entry in the transition table. A spread copy is a valid snapshot too. */
export class Snapshot {
  readonly status: string;
  readonly output: unknown;
  readonly error: unknown;
  readonly machine: unknown;
  readonly context: unknown;
  readonly _nodes: unknown;
  readonly value: unknown;
  readonly tags: unknown;
  readonly children: unknown;
  readonly historyValue: unknown;
  readonly matches: unknown;
  readonly hasTag: unknown;
  readonly can: unknown;
  readonly getMeta: unknown;
  readonly toJSON: unknown;
  readonly #configuration: Configuration;
  readonly #shape: ContextShape | undefined;

  private constructor(
    configuration: Configuration,
    { context, shape }: ContextUpdater,
    output: unknown,
  ) {
    const { template } = configuration;
    this.status = template.status;
    this.output = output;
    this.machine = template.machine;
    this.context = context;
    this._nodes = template._nodes;
    this.value = template.value;
    this.tags = template.tags;
    this.children = template.children;
    this.historyValue = template.historyValue;
    this.matches = template.matches;
    this.hasTag = template.hasTag;
    this.can = template.can;
    this.getMeta = template.getMeta;
    this.toJSON = template.toJSON;
    this.#configuration = configuration;
    this.#shape = shape;
  }

  /** The snapshot with the updater's current context. */
  static of(
    configuration: Configuration,
    updater: ContextUpdater,
    output: unknown,
  ): AnyMachineSnapshot {
    return new Snapshot(configuration, updater, output) as unknown as AnyMachineSnapshot;
  }

  static shapeOf(snapshot: object): ContextShape | undefined {
    return #shape in snapshot ? snapshot.#shape : undefined;
  }

  static configurationOf(snapshot: object): Configuration | undefined {
    return #configuration in snapshot ? snapshot.#configuration : undefined;
  }
}
