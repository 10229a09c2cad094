/** A machine's actions and guards in the form that {@link Interpreter} executes, with names resolved once. */
import {
  type AnyMachineSnapshot,
  type AnyStateMachine,
  and,
  type EventObject,
  not,
  or,
} from 'xstate';
import type { RecordedPart } from './microstep-recorder.ts';

export type InstructionKind =
  | 'assign'
  | 'emit'
  | 'raise'
  | 'cancel'
  | 'enqueue'
  /** A plain function, or a built-in action that reaches outside the machine. */
  | 'unsupported'
  | Exclude<RecordedPart['kind'], 'actions'>;

/** One resolved action. All kinds have the same fields, which keeps the interpreter's loop monomorphic. */
export interface Instruction {
  readonly kind: InstructionKind;
  /** The assignment, event, timer id, function or output mapper. */
  readonly operand: unknown;
  /** The `params` of a named action: a value or a function. */
  readonly params: unknown;
  /** The id of a timer, the type of a done event, or the name of an unsupported action. */
  readonly name: string | undefined;
  /** For a `raise`, its delay. For a done event, whether it carries an output. */
  readonly option: unknown;
}

export function instruction(
  kind: InstructionKind,
  operand: unknown,
  params?: unknown,
  name?: string,
  option?: unknown,
): Instruction {
  return { kind, operand, params, name, option };
}

/** The context in which a guard is evaluated. */
export interface GuardScope {
  readonly context: unknown;
  /** The current snapshot, for XState's built-in guards such as `stateIn`. */
  snapshot(): AnyMachineSnapshot;
}

export type Guard = (scope: GuardScope, event: EventObject) => unknown;

interface NamedReference {
  readonly type: string;
  readonly params?: unknown;
}

/** The fields of XState's built-in actions. */
interface BuiltInAction {
  readonly type: string;
  readonly assignment?: unknown;
  readonly event?: unknown;
  readonly id?: string;
  readonly delay?: unknown;
  readonly sendId?: unknown;
  readonly collect?: unknown;
}

interface BuiltInGuard {
  /** The operands of `and`, `or` and `not`. */
  readonly guards: readonly unknown[];
  check(snapshot: AnyMachineSnapshot, args: object, guard: BuiltInGuard): boolean;
}

const checkFunctionOf = (guard: unknown) => (guard as BuiltInGuard).check;
/** XState's combinators are recognised by their `check` function. */
export const combinatorChecks = {
  and: checkFunctionOf(and([])),
  or: checkFunctionOf(or([])),
  not: checkFunctionOf(not(() => true)),
};

type ImplementationMap = Readonly<Record<string, unknown>>;

export class Implementations {
  readonly #actions: ImplementationMap;
  readonly #guards: ImplementationMap;

  constructor({ implementations }: AnyStateMachine) {
    this.#actions = implementations.actions;
    this.#guards = implementations.guards;
  }

  instructionsOf(part: RecordedPart): readonly Instruction[] {
    switch (part.kind) {
      case 'actions':
        return part.actions.map((action) => this.action(action));
      case 'output':
        return [instruction(part.kind, part.mapper)];
      case 'done event':
        return [instruction(part.kind, undefined, undefined, part.type, part.hasOutput)];
      case 'machine output':
        return [instruction(part.kind, part.mapper, undefined, part.type, part.hasOutput)];
    }
  }

  /** Resolves an action to an instruction. `reference` is an inline action, a name, or `{ type, params }`. */
  action(reference: unknown): Instruction {
    if (typeof reference === 'function')
      return resolveAction(reference, reference.name || '(anonymous)');
    if (typeof reference === 'string') return resolveAction(this.#actions[reference], reference);
    const { type, params } = reference as NamedReference;
    return resolveAction(this.#actions[type], type, params);
  }

  /** Resolves a guard to a function. `reference` is an inline guard, a name, or `{ type, params }`. */
  guard(reference: unknown): Guard {
    if (typeof reference === 'function') return this.#resolveGuard(reference, undefined);
    const { type, params } = (
      typeof reference === 'string' ? { type: reference } : reference
    ) as NamedReference;
    const implementation = this.#guards[type];
    if (typeof implementation === 'function') return this.#resolveGuard(implementation, params);
    // A name may be an alias of another name. It is resolved on use, as XState does.
    return (scope, event) => {
      if (!implementation) throw new Error(`Guard '${type}' is not implemented.'.`);
      return this.guard(implementation)(scope, event);
    };
  }

  #resolveGuard(guard: object, params: unknown): Guard {
    if (!('check' in guard)) {
      const test = guard as (args: object, params: unknown) => unknown;
      return ({ context }, event) => test({ context, event }, paramsOf(params, context, event));
    }
    const builtIn = guard as BuiltInGuard;
    // Resolved on first use, because named guards may refer to each other.
    let resolved: readonly Guard[] | undefined;
    const operands = (): readonly Guard[] => {
      resolved ??= builtIn.guards.map((operand) => this.guard(operand));
      return resolved;
    };
    switch (builtIn.check) {
      case combinatorChecks.and:
        return (scope, event) => {
          for (const operand of operands()) if (!operand(scope, event)) return false;
          return true;
        };
      case combinatorChecks.or:
        return (scope, event) => {
          for (const operand of operands()) if (operand(scope, event)) return true;
          return false;
        };
      case combinatorChecks.not:
        return (scope, event) => !(operands()[0] as Guard)(scope, event);
      default:
        return (scope, event) =>
          builtIn.check(scope.snapshot(), { context: scope.context, event }, builtIn);
    }
  }
}

/** The value of `params`, which may be a function of the context and the event. */
export function paramsOf(params: unknown, context: unknown, event: EventObject): unknown {
  return typeof params === 'function' ? params({ context, event }) : params;
}

function resolveAction(action: unknown, name: string, params?: unknown): Instruction {
  if (!action || !('resolve' in (action as object)))
    return instruction('unsupported', undefined, undefined, name);
  const builtIn = action as BuiltInAction;
  switch (builtIn.type) {
    case 'xstate.assign':
      return instruction('assign', builtIn.assignment, params);
    case 'xstate.emit':
      return instruction('emit', builtIn.event, params);
    case 'xstate.raise':
      return instruction('raise', builtIn.event, params, builtIn.id, builtIn.delay);
    case 'xstate.cancel':
      return instruction('cancel', builtIn.sendId, params);
    case 'xstate.enqueueActions':
      return instruction('enqueue', builtIn.collect, params);
    default:
      return instruction('unsupported', undefined, undefined, builtIn.type);
  }
}
