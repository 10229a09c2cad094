/** What a search has exercised, for the remarks on a `holds`. It is plain data, so that a checkpoint can keep it. */
import { canonical } from '../../model/data/plain-data.ts';
import type { Address } from '../../model/machine/effects.ts';
import { eventName, findTimer, type Timer } from '../../model/machine/timers.ts';
import {
  definitionOf,
  findProcess,
  type NodeDefinition,
  type NodeState,
} from '../../model/node/node.ts';
import type { Decision, Fire } from '../../model/relation/decision.ts';

export interface Coverage {
  /**
   * The kinds of timers that were armed, each with the first process that armed one. Replicas and the members of a
   * family share their kinds. Kept only under the timings that can hold a timer back.
   */
  readonly timers: Record<
    string,
    { readonly process: Address; readonly delay: string; hasFired: boolean }
  >;
  /** The logs that each predicate has read, by the description of the predicate. */
  readonly logs: Record<string, Address[]>;
  /** The operations, choices and timers that have happened, by {@link stepKey}. */
  readonly taken: Record<string, true>;
}

/** An operation, a choice or a timer of a process. */
export interface DeclaredStep {
  readonly kind: 'operation' | 'choice' | 'timer';
  /** Its event, or its delay and the state that has it. */
  readonly name: string;
  readonly process: Address;
}

export const stepKey = (kind: DeclaredStep['kind'], id: string, process: Address): string =>
  `${kind} ${id} ${process}`;

export const emptyCoverage = (): Coverage => ({ timers: {}, logs: {}, taken: {} });

/** Records a step that the search takes. An operation of a list is also known by its place, and a timer by its delay. */
export function coverTaken(
  { taken }: Coverage,
  definition: NodeDefinition,
  node: NodeState,
  decision: Decision,
): void {
  if (!('process' in decision)) return;
  const declared = definitionOf(definition, decision.process);
  const cover = (kind: DeclaredStep['kind'], ...ids: readonly unknown[]): void => {
    for (const id of ids) taken[stepKey(kind, `${id}`, declared.address)] = true;
  };
  if (decision.type === 'choose') cover('choice', eventName(decision.event));
  else if (decision.type === 'invoke')
    cover(
      'operation',
      decision.operation.type,
      node.operations[definition.processes.indexOf(declared)],
    );
  else {
    const timer = findTimer(
      findProcess(node, decision.process)?.state.timers ?? [],
      decision.timer,
    );
    cover('timer', timer?.delay, timer?.event.type, timer?.raisedAs);
  }
}

/** Records the timers that are armed in a reached state of a node. */
export function coverArmed(coverage: Coverage, definition: NodeDefinition, node: NodeState): void {
  for (const { address, state } of node.running)
    for (const timer of state.timers) entryOf(coverage, definition, address, timer);
}

export function coverFired(
  coverage: Coverage,
  definition: NodeDefinition,
  node: NodeState,
  fire: Fire,
): void {
  const timer = findProcess(node, fire.process)?.state.timers.find(({ id }) => id === fire.timer);
  if (timer !== undefined) entryOf(coverage, definition, fire.process, timer).hasFired = true;
  coverTaken(coverage, definition, node, fire);
}

export function coverLog({ logs }: Coverage, reader: string, process: Address): void {
  logs[reader] ??= [];
  if (!logs[reader].includes(process)) logs[reader].push(process);
}

function entryOf(
  { timers }: Coverage,
  node: NodeDefinition,
  owner: Address,
  { delay, event, distribution }: Timer,
) {
  const { address, process } = definitionOf(node, owner);
  const kind = canonical([process.machine.id, event.type, delay, distribution]);
  timers[kind] ??= { process: address, delay, hasFired: false };
  return timers[kind];
}
