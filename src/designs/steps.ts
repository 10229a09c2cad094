/** The steps of sequential code: calls, sleeps, parallel branches and races. `stepper.ts` runs them. */
import { formatValue } from '../model/data/fields.ts';
import { stackIfLocating } from './guards/source-lines.ts';
import { mistake } from './guards/user-code.ts';

/**
 * Code that a workflow, job or worker runs with `yield*`, and that returns a `T`: a call, or a generator that makes
 * calls.
 *
 *     function* pay(order: Order): Steps<string> { return yield* bank.charge(order); }
 */
export interface Steps<T = void> {
  [Symbol.iterator](): Iterator<Instruction, T, unknown>;
}

export interface CallInstruction {
  readonly kind: 'call';
  readonly service: string;
  readonly operation: string;
  readonly input: unknown;
  /** The name of the policy stack that the call passes through. */
  readonly stack?: string;
}

export interface SleepInstruction {
  readonly kind: 'sleep';
  readonly ms: number;
}

export interface GroupInstruction {
  readonly kind: 'all' | 'race';
  readonly branches: readonly Steps<unknown>[];
}

export type Instruction = CallInstruction | SleepInstruction | GroupInstruction;

type OutputOf<T> = T extends Steps<infer R> ? R : never;

/**
 * Waits for this time. A workflow's timer is durable.
 *
 *     yield* sleep(500);
 */
export function sleep(ms: number): Steps {
  if (!(Number.isFinite(ms) && ms >= 0))
    throw mistake(
      `sleep was given ${typeof ms === 'number' ? ms : formatValue(ms)}; it needs a number of milliseconds, 0 or more`,
    );
  return stepOf({ kind: 'sleep', ms });
}

/**
 * Runs the branches in parallel, and returns their results. The first failure abandons the other branches, whose open
 * calls can still take effect.
 *
 *     const [flight, hotel] = yield* all([flights.book(trip), hotels.book(trip)]);
 */
export function all<const T extends readonly Steps<unknown>[]>(
  branches: T,
): Steps<{ -readonly [K in keyof T]: OutputOf<T[K]> }> {
  return groupOf('all', branches);
}

/**
 * Runs the branches in parallel, and returns or throws as the first to end does. The others are abandoned, and their
 * open calls can still take effect.
 *
 *     const quote = yield* race([prices.quote(item), sleep(200)]);
 */
export function race<const T extends readonly Steps<unknown>[]>(
  branches: T,
): Steps<OutputOf<T[number]>> {
  if (Array.isArray(branches) && branches.length === 0)
    throw mistake('race was given no branches, so it would never end; give it at least one');
  return groupOf('race', branches);
}

function groupOf<T>(kind: GroupInstruction['kind'], branches: GroupInstruction['branches']) {
  if (!Array.isArray(branches) || !branches.every(isSteps))
    throw mistake(
      `${kind} needs a list of calls or of generators, without yield* before them: ${kind}([seats.reserve(id), pay(order)])`,
    );
  for (const branch of branches) unused?.delete(branch);
  return stepOf<T>({ kind, branches: [...branches] });
}

export function isSteps(value: unknown): value is Steps<unknown> {
  return (
    typeof value === 'object' && value !== null && Symbol.iterator in value && !Array.isArray(value)
  );
}

/** The steps that the running code has created and not started, because it may have forgotten `yield*`. */
let unused: Map<Steps<unknown>, CreatedStep> | undefined;

export interface CreatedStep {
  readonly name: string;
  readonly stack: Error | undefined;
}

export function stepOf<T>(instruction: Instruction): Steps<T> {
  const name =
    instruction.kind === 'call'
      ? `${instruction.service}.${instruction.operation}`
      : instruction.kind;
  return tracked(name, {
    *[Symbol.iterator]() {
      return (yield instruction) as T;
    },
  });
}

/** The same steps, which are reported under this name if the code that has created them does not run them. */
export function tracked<T>(name: string, steps: Steps<T>): Steps<T> {
  const stack = stackIfLocating();
  const result: Steps<T> = {
    [Symbol.iterator]() {
      unused?.delete(result);
      const iterator = steps[Symbol.iterator]();
      return stack === undefined ? iterator : withStack(iterator, stack);
    },
  };
  unused?.delete(steps);
  unused?.set(result, { name, stack });
  return result;
}

/** While lines are located, an instruction has the stacks at which it and the helpers around it were created. */
export interface Located {
  readonly createdAt?: readonly Error[];
}

function withStack<T>(iterator: Iterator<Instruction, T, unknown>, stack: Error): typeof iterator {
  const located = (next: IteratorResult<Instruction & Located, T>): typeof next =>
    next.done === true
      ? next
      : { value: { ...next.value, createdAt: [...(next.value?.createdAt ?? []), stack] } };
  return {
    next: (value) => located(iterator.next(value)),
    throw(error) {
      if (iterator.throw === undefined) throw error;
      return located(iterator.throw(error));
    },
  };
}

/** Runs sequential code until it waits. Returns the first step that it has created and not started, if there is one. */
export function activate(code: () => void): CreatedStep | undefined {
  unused = new Map();
  try {
    code();
    return unused.values().next().value;
  } finally {
    unused = undefined;
  }
}
