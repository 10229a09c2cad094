/** The states of a machine, by the paths that users write: `leader`, `leader.waiting`. */
import type { AnyStateMachine, AnyStateNode, StateValue } from 'xstate';
import { closestName, suggestion, UserError } from '../data/errors.ts';

const statePathCache = new WeakMap<AnyStateMachine, ReadonlySet<string>>();

/** The paths of all states of the machine, parents before their children. Cached per machine. */
export function statePaths(machine: AnyStateMachine): ReadonlySet<string> {
  let paths = statePathCache.get(machine);
  if (paths === undefined) {
    const collected = new Set<string>();
    const visit = (node: AnyStateNode): void => {
      if (node.path.length > 0) collected.add(node.path.join('.'));
      for (const child of Object.values(node.states)) visit(child);
    };
    visit(machine.root as AnyStateNode);
    paths = collected;
    statePathCache.set(machine, paths);
  }
  return paths;
}

/** Formats a state value as a suffix for a process name, such as ` in "ready"`; empty for a machine without states. */
export function describeInState(value: StateValue): string {
  const text = JSON.stringify(value);
  return text === '{}' ? '' : ` in ${text}`;
}

const taggedStateCache = new WeakMap<
  AnyStateMachine,
  ReadonlyMap<string, readonly (readonly string[])[]>
>();

/** Maps each tag of a machine to the paths of the states that have the tag. The root state has an empty path. */
export function taggedStates(
  machine: AnyStateMachine,
): ReadonlyMap<string, readonly (readonly string[])[]> {
  let statesByTag = taggedStateCache.get(machine);
  if (statesByTag === undefined) {
    const tags = new Map<string, (readonly string[])[]>();
    const visit = ({ path, states, tags: stateTags }: AnyStateNode): void => {
      for (const tag of stateTags) tags.set(tag, [...(tags.get(tag) ?? []), path]);
      for (const child of Object.values(states)) visit(child);
    };
    visit(machine.root as AnyStateNode);
    statesByTag = tags;
    taggedStateCache.set(machine, statesByTag);
  }
  return statesByTag;
}

/** The machine that a host runs, by the host's config, which its copies share. The host keeps that machine's state in `context.value`. */
export const hostedMachines = new WeakMap<object, AnyStateMachine>();

/** The machine whose states and tags a predicate asks for. */
export const shownMachine = (machine: AnyStateMachine): AnyStateMachine =>
  hostedMachines.get(machine.config) ?? machine;

/** For each machine, the states and tags that a predicate may test for. */
const knownStates = new WeakMap<AnyStateMachine, Set<string>>();
const knownTags = new WeakMap<AnyStateMachine, Set<string>>();

/**
 * Pools the state and tag names of these machines, so that a predicate may test any of them on any of their processes.
 * For example, it can test all processes for `leader`, although clients have no such state.
 */
export function shareStates(machines: readonly AnyStateMachine[]): void {
  shareNames(knownStates, machines, statePaths);
  shareNames(knownTags, machines, (machine) => taggedStates(machine).keys());
}

function shareNames(
  namesByMachine: WeakMap<AnyStateMachine, Set<string>>,
  machines: readonly AnyStateMachine[],
  namesOf: (machine: AnyStateMachine) => Iterable<string>,
): void {
  const names = new Set(machines.flatMap((machine) => [...namesOf(shownMachine(machine))]));
  for (const machine of machines)
    namesByMachine.set(machine, new Set([...(namesByMachine.get(machine) ?? []), ...names]));
}

/**
 * State names that the shared predicates of several protocols use. In a protocol without such a state, the test is
 * false. Tests for any other unknown state are rejected.
 */
export const optionalStates = new Set<string>();

/** Throws a {@link UserError} for a state that no machine of the system has: the test would always be false. */
export function validateStatePath(machine: AnyStateMachine, path: string, address: string): void {
  const validNames = knownStates.get(machine);
  if (validNames === undefined || validNames.has(path) || optionalStates.has(path)) return;
  const paths = [...statePaths(shownMachine(machine))];
  const nestedPath = paths.find((candidate) => candidate.endsWith(`.${path}`));
  const closest = nestedPath ?? closestName(String(path), paths);
  throw new UserError(
    `a predicate tests whether ${address} is in ${JSON.stringify(path)}, which is not a state of machine "${machine.id}"${closest === undefined ? `; its states are ${paths.join(', ')}` : `; did you mean "${closest}"?`}`,
    'invalid-property',
  );
}

/** Like {@link validateStatePath}, for a tag that no state of the system has. */
export function validateTag(machine: AnyStateMachine, tag: string, address: string): void {
  const validNames = knownTags.get(machine);
  if (validNames === undefined || validNames.has(tag)) return;
  const hint =
    validNames.size === 0 ? '; no state has a tag' : suggestion(String(tag), [...validNames]);
  throw new UserError(
    `a predicate tests whether ${address} has the tag ${JSON.stringify(tag)}, which no state has${hint}`,
    'invalid-property',
  );
}
