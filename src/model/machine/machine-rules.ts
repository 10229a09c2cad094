/**
 * Static validation of machines, when a system is defined. Each error names the machine, the state and the fix. Errors
 * that only a step can show are reported by local-step.ts.
 */
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { suggestion, UserError } from '../data/errors.ts';
import { rejectMisspeltConfig } from './config-rules.ts';
import { isEffect } from './effect-rules.ts';
import type { Process } from './process.ts';
import { isMachine, rejectPromise } from './process-rules.ts';
import { useHostHint, useServiceHint } from './purity.ts';
import { statePaths } from './state-paths.ts';

const useFamilyHint = 'declare a family on the node and emit(start(family, key, input))';

/** Built-in actions that reach outside the machine, each with its replacement. */
const unsupportedActions: Readonly<Record<string, string>> = {
  'xstate.sendTo': 'emit(send(address, message)) sends to another process',
  'xstate.sendParent': 'emit(send(address, message)) sends to another process',
  'xstate.forwardTo': 'emit(send(address, message)) sends to another process',
  'xstate.spawnChild': useFamilyHint,
  'xstate.stopChild': 'declare a family on the node and emit(stop(family, key))',
  'xstate.log': 'use emit(mark(name, data)) instead',
};

interface ActionLike {
  readonly type?: string;
  readonly resolve?: unknown;
  /** For a raise: milliseconds, the name of a delay, or a function. */
  readonly delay?: unknown;
  /**
   * `assignment` is the argument of an `assign`; `event` is the argument of an `emit` or a `raise`. Both may be
   * functions.
   */
  readonly assignment?: unknown;
  readonly event?: unknown;
  /** The callback of `enqueueActions`, which need not return a value. */
  readonly collect?: unknown;
}

interface GuardLike {
  readonly type?: string;
  /** The operands of `and`, `or` and `not`. */
  readonly guards?: readonly unknown[];
  /** Present on all of XState's built-in guards. */
  readonly check?: unknown;
  /** The state that `stateIn` tests. */
  readonly stateValue?: unknown;
}

const validatedMachines = new WeakMap<AnyStateMachine, Set<string>>();

/** Throws a {@link UserError} for the first feature of the machine that a process does not support. */
export function validateMachine(process: Process): void {
  const { machine, delays = {}, suspects = {}, work } = process;
  // Validation is cached per machine and per combination of the names in `delays`, `suspects` and `work`.
  const names = JSON.stringify([Object.keys(delays), Object.keys(suspects), work]);
  const validated = validatedMachines.get(machine) ?? new Set();
  if (validated.has(names)) return;
  rejectUnsupportedFeatures(process);
  validatedMachines.set(machine, validated.add(names));
}

function rejectUnsupportedFeatures(process: Process): void {
  const { machine } = process;
  const implementations = machine.implementations as {
    readonly actions: Readonly<Record<string, unknown>>;
    readonly guards: Readonly<Record<string, unknown>>;
    readonly delays: Readonly<Record<string, unknown>>;
    readonly actors: Readonly<Record<string, unknown>>;
  };
  const delays = new Set(Object.keys(implementations.delays));
  for (const name of Object.keys(process.delays ?? {})) delays.add(name);
  const usedDelays = new Set<string>();

  const locationOf = (node: AnyStateNode): string =>
    `machine "${machine.id}", state "${node.path.join('.') || '(root)'}"`;

  const checkAction = (action: unknown, node: AnyStateNode): void => {
    const actionName = typeof action === 'string' ? action : (action as ActionLike).type;
    if (typeof action === 'function') return checkImplementation(action, node);
    if (actionName === undefined) return;
    const implementation = implementations.actions[actionName];
    if (implementation === undefined) {
      if (typeof action === 'object' && isEffect(action))
        throw new UserError(
          `${locationOf(node)}: the effect ${actionName} is used directly as an action; write emit(${actionName}(...))`,
          'invalid-machine',
        );
      const validNames = Object.keys(implementations.actions);
      throw new UserError(
        `${locationOf(node)}: no action is called "${actionName}"${suggestion(actionName, validNames)}`,
        'invalid-machine',
      );
    }
    checkImplementation(implementation, node, actionName);
  };

  const checkImplementation = (action: unknown, node: AnyStateNode, name?: string): void => {
    const { type, resolve, delay } = action as ActionLike;
    const description = name === undefined ? 'a plain function' : `the plain function "${name}"`;
    if (type !== undefined && type in unsupportedActions)
      throw new UserError(
        `${locationOf(node)}: the action ${type.replace('xstate.', '')} reaches outside the machine; ${unsupportedActions[type]}${/send|forward/.test(type) ? '' : useHostHint}`,
        'invalid-machine',
      );
    if (resolve === undefined)
      throw new UserError(
        `${locationOf(node)}: ${description} is used as an action, which a pure step never runs; use assign(...) to change the context or emit(...) for an effect${useHostHint}`,
        'invalid-machine',
      );
    if (type === 'xstate.raise') checkDelay(delay, node);
    rejectMissingValue(action as ActionLike, locationOf(node), name);
  };

  const checkDelay = (delay: unknown, node: AnyStateNode): void => {
    // An inline delay function is rejected: if it returned undefined, XState would silently raise the event at once.
    if (typeof delay === 'function')
      throw new UserError(
        `${locationOf(node)}: raise has an inline delay function; give the delay a name, raise(event, { delay: 'name' }), and the duration in setup({ delays }) or in the delays of the process${useHostHint}`,
        'invalid-machine',
      );
    if (typeof delay !== 'string') return;
    usedDelays.add(delay);
    if (!delays.has(delay))
      throw new UserError(
        `${locationOf(node)}: the delay "${delay}" has no duration; give it in setup({ delays }) or in the delays of the process`,
        'invalid-machine',
      );
  };

  const checkGuard = (guard: unknown, node: AnyStateNode): void => {
    const { type, guards, check, stateValue } = guard as GuardLike;
    const name = typeof guard === 'string' ? guard : type;
    if (typeof stateValue === 'string') checkState(stateValue, node);
    if (guards !== undefined) for (const operand of guards) checkGuard(operand, node);
    if (check !== undefined) return;
    if (typeof guard === 'function') return rejectPromise(guard, `${locationOf(node)}: a guard`);
    if (name === undefined || name.startsWith('xstate.')) return;
    const implementation = implementations.guards[name];
    if (implementation === undefined)
      throw new UserError(
        `${locationOf(node)}: no guard is called "${name}"${suggestion(name, Object.keys(implementations.guards))}`,
        'invalid-machine',
      );
    if (typeof implementation === 'function' && !('check' in implementation))
      rejectPromise(implementation, `${locationOf(node)}: the guard "${name}"`);
  };

  /** Reject an unknown state in `stateIn`, since that guard would always be false. */
  const checkState = (state: string, node: AnyStateNode): void => {
    const paths = [...statePaths(machine)];
    if (!state.startsWith('#') && !paths.includes(state))
      throw new UserError(
        `${locationOf(node)}: stateIn refers to "${state}", which is not a state of the machine${suggestion(state, paths)}`,
        'invalid-machine',
      );
  };

  const checkInitial = (node: AnyStateNode): void => {
    const { initial } = node.config as { readonly initial?: string | { readonly target?: string } };
    const target = typeof initial === 'object' ? initial.target : initial;
    const children = Object.keys(node.states);
    if (node.type !== 'compound' || (target === undefined && node.path.length > 0)) return;
    if (target === undefined)
      throw new UserError(
        `machine "${machine.id}" has no initial state; add initial: '${children[0]}'`,
        'invalid-machine',
      );
    if (!children.includes(target))
      throw new UserError(
        `${locationOf(node)}: the initial state "${target}" does not exist${suggestion(target, children)}`,
        'invalid-machine',
      );
  };

  const visit = (node: AnyStateNode): void => {
    rejectMisspeltConfig(node, locationOf(node));
    if (node.invoke.length > 0) {
      const [invoked] = [node.config.invoke].flat() as readonly { readonly src?: unknown }[];
      const src = invoked?.src;
      const logic = typeof src === 'string' ? implementations.actors[src] : src;
      throw new UserError(
        `${locationOf(node)}: invoke starts an actor, which cannot be replayed deterministically; ${isMachine(logic) ? useFamilyHint : useServiceHint}${useHostHint}`,
        'invalid-machine',
      );
    }
    checkInitial(node);
    for (const action of [...node.entry, ...node.exit]) checkAction(action, node);
    const initial = node.type === 'compound' ? node.initial.actions : [];
    for (const action of initial) checkAction(action, node);
    const transitions = [...node.transitions.values()].flat();
    for (const transition of [...transitions, ...(node.always ?? [])]) {
      for (const action of transition.actions) checkAction(action, node);
      if (transition.guard !== undefined) checkGuard(transition.guard, node);
    }
    for (const { delay } of node.after) checkDelay(delay, node);
    for (const child of Object.values(node.states)) visit(child);
  };
  visit(machine.root as AnyStateNode);
  rejectUnknownDelays(process, usedDelays, new Set(Object.keys(implementations.delays)));
}

/** Rejects an action whose function returns a promise or nothing, since it would silently have no effect. */
function rejectMissingValue(action: ActionLike, location: string, name: string | undefined): void {
  const { type = 'action', assignment, event, collect } = action;
  const label = `${location}: the ${type.replace('xstate.', '')}${name === undefined ? '' : ` "${name}"`}`;
  if (typeof assignment === 'object' && assignment !== null)
    for (const [field, value] of Object.entries(assignment))
      rejectPromise(value, `${label} of ${field}`);
  else rejectPromise(assignment, label);
  rejectPromise(event, label);
  if (collect !== undefined) rejectPromise(collect, label, true);
}

/**
 * Rejects a delay name that the process configures but the machine neither declares nor uses, as it is probably a typo.
 */
function rejectUnknownDelays(
  process: Process,
  usedDelays: ReadonlySet<string>,
  declared: ReadonlySet<string>,
): void {
  const validNames = [...new Set([...usedDelays, ...declared])];
  for (const [option, names] of [
    ['delays', Object.keys(process.delays ?? {})],
    ['suspects', Object.keys(process.suspects ?? {})],
    ['work', process.work ?? []],
  ] as const) {
    for (const name of names) {
      if (usedDelays.has(name) || declared.has(name)) continue;
      throw new UserError(
        `machine "${process.machine.id}" has no delay called "${name}" (in ${option})${suggestion(name, validNames)}`,
        'invalid-machine',
      );
    }
  }
}
