/** Interns the states of a model, and caches each step from a state. */
import { UserError } from '../../model/data/errors.ts';
import { canonical, deepFreeze } from '../../model/data/plain-data.ts';
import type { Model } from '../model.ts';
import { type Call, callOf, describeOperation, type Operation } from '../operation.ts';
import type { MemoryBudget } from './memory.ts';

/**
 * The maximum number of states whose steps are cached. A model with more, such as a string that only grows, rarely
 * reaches a state twice, so the cache would cost more memory than it saves time. The same is true of many different
 * calls.
 */
const maxCachedStates = 4096;
const maxCachedCalls = 1024;

/** The estimated size of a state's Map entry and list entry, excluding the state's text. */
const bytesOfState = 64;

/** {@link Model.outlook} with each state replaced by its id. */
export interface Outlook {
  readonly needs: number | undefined;
  readonly gives: 'same' | 'new' | 'any' | number;
  readonly hasResponse: boolean;
}

export class StateTable<State> {
  readonly #model: Model<State>;
  readonly #operations: readonly Operation[];
  readonly #memory: MemoryBudget;
  readonly #calls: Call[] = [];
  /** For each operation, the id of its call. Equal calls of different clients share an id. */
  readonly calls: Int32Array;
  /** Maps states that are strings or numbers directly to their ids. */
  readonly #primitiveIds = new Map<unknown, number>();
  readonly #others = new Map<string, number>();
  readonly #states: State[] = [];
  /** The cached successor states, indexed by state id and call id. */
  readonly #steps: (readonly number[] | undefined)[][] = [];
  readonly initial: number;
  /** The model's hints for each call; empty if it gives none. */
  readonly outlooks: readonly Outlook[];

  constructor(model: Model<State>, operations: readonly Operation[], memory: MemoryBudget) {
    this.#model = model;
    this.#operations = operations;
    this.#memory = memory;
    this.calls = new Int32Array(operations.length);
    const callIds = new Map<string, number>();
    for (const [index, operation] of operations.entries()) {
      const call = callOf(operation);
      const text = stateKeyOf(call, operation);
      let number = callIds.get(text);
      if (number === undefined) {
        number = this.#calls.push(call) - 1;
        callIds.set(text, number);
      }
      this.calls[index] = number;
    }
    this.initial = this.#intern(model.init);
    this.outlooks =
      model.outlook === undefined ? [] : this.#calls.map((call) => this.#outlookOf(call));
  }

  state(number: number): State {
    return this.#states[number] as State;
  }

  /** The states to which the operation may lead from that state; empty if its response is impossible there. */
  after(state: number, operation: number): readonly number[] {
    const row = this.#steps[state];
    const call = this.calls[operation] as number;
    const cached = row?.[call];
    if (cached !== undefined) return cached;
    const next = this.#step(state, operation);
    if (row !== undefined) row[call] = next;
    return next;
  }

  get size(): number {
    return this.#states.length;
  }

  /** True if the operation changes no state. */
  isRead(operation: number): boolean {
    return this.outlooks[this.calls[operation] as number]?.gives === 'same';
  }

  #outlookOf(call: Call): Outlook {
    const { needs, gives = 'any' } = this.#model.outlook?.(call) ?? {};
    return {
      needs: needs === undefined ? undefined : this.#intern(needs[0]),
      gives: typeof gives === 'string' ? gives : this.#intern(gives[0]),
      hasResponse: call.output !== undefined,
    };
  }

  #step(number: number, index: number): readonly number[] {
    const operation = this.#operations[index] as Operation;
    const call = this.#calls[this.calls[index] as number] as Call;
    const next: unknown = this.#model.step(this.state(number), call);
    if (!Array.isArray(next))
      throw new UserError(
        `model "${this.#model.name}": step returned ${next === null ? 'null' : typeof next} for ${describeOperation(operation)}; it must return a list of states, [] if the response is impossible`,
      );
    const numbers = next.map((state: State) => this.#intern(state));
    return numbers.length < 2 ? numbers : [...new Set(numbers)];
  }

  #intern(state: State): number {
    const { stateKey, name } = this.#model;
    const isPrimitive =
      stateKey === undefined && (typeof state === 'string' || Number.isFinite(state));
    const key = isPrimitive
      ? state
      : stateKey === undefined
        ? canonical(state, `a state of model "${name}"`)
        : stateKey.call(this.#model, state);
    const numbers: Map<unknown, number> = isPrimitive ? this.#primitiveIds : this.#others;
    const cached = numbers.get(key);
    if (cached !== undefined) return cached;
    this.#memory.reserve(
      bytesOfState + (typeof key === 'string' ? key.length * (isPrimitive ? 1 : 3) : 0),
    );
    const number = this.#states.length;
    numbers.set(key, number);
    // A step that mutated its state would corrupt all orders that contain it.
    this.#states.push(deepFreeze(state));
    if (number < maxCachedStates && this.#calls.length <= maxCachedCalls)
      this.#steps.push(Array(this.#calls.length));
    return number;
  }
}

/** The canonical text of a call. The operation is described only if that fails, for the error message. */
function stateKeyOf(call: Call, operation: Operation): string {
  try {
    return canonical(call);
  } catch {
    return canonical(call, describeOperation(operation));
  }
}
