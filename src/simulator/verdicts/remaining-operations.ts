/** The operations that the user allows and a run has not started. */
import type { EventObject } from 'xstate';
import { canonical } from '../../model/data/plain-data.ts';
import { findProcess, isNodeBlocked, type ProcessDefinition } from '../../model/node/node.ts';
import type { Invoke } from '../../model/relation/decision.ts';
import { nodeKey } from '../../model/relation/state-key.ts';
import { type Demand, demandOf, instancesOf } from '../../model/situation/demand.ts';
import { declaredOperations, withProcesses } from '../../model/situation/workload.ts';
import type { Instance } from '../../model/system/instance.ts';
import { nodeAt, type State } from '../../model/system/state.ts';
import { prepareSystem } from '../prepared.ts';

export interface AllowedOperations {
  /** Its lists or demands are the allowed operations. */
  readonly instance: Instance;
  readonly isAnyOrder?: boolean;
  /** Whether the retries of a demand count. A timed run has made all attempts that its loops allow. */
  readonly mayRetry?: boolean;
  /** Whether only the clients count that have begun their operations in the run. */
  readonly onlyBegun?: boolean;
}

/** A workload can have millions of keys, so only this many variants of an operation are tried. */
const maxVariants = 100;

/** The returned instance accepts the remaining operations, but a simulation of it starts none on its own. */
export function remainingOperations(ofRun: Instance, end: State, allowed: AllowedOperations) {
  const listsOfRun = declaredOperations(ofRun);
  const nextOfList = (
    { address, process }: ProcessDefinition,
    countAtEnd: number,
    since: readonly Invoke[],
  ): readonly EventObject[] => {
    const left = without(process.operations ?? [], [
      ...(listsOfRun.get(address) ?? []).slice(0, countAtEnd),
      ...since.filter((one) => one.process === address).map(({ operation }) => operation),
    ]);
    return allowed.isAnyOrder ? left : left.slice(0, 1);
  };
  /** An endless demand counts no operations. Its client is like a new one while it is in its first state. */
  const hasBegun = (index: number, position: number): boolean => {
    const node = nodeAt(end, index);
    if (ofRun.nodes[index]?.processes[position]?.demand?.counts !== false)
      return (node.operations[position] ?? 0) > 0;
    const { first } = prepareSystem(ofRun.system, ofRun.parameters);
    return nodeKey(node) !== nodeKey(nodeAt(first.state, index));
  };
  /** The operations that can start in a state at a time, given those that have started since the end of the run. */
  const startable = (state: State, atUs: number, since: readonly Invoke[]): readonly Invoke[] =>
    allowed.instance.nodes.flatMap(({ index, processes }) =>
      processes.flatMap((definition, position) => {
        const { address, demand, stepper, process } = definition;
        const node = nodeAt(state, index);
        const running = findProcess(node, address);
        if (running === undefined || isNodeBlocked(node) || process.alerts) return [];
        if (allowed.onlyBegun && !hasBegun(index, position)) return [];
        const next = demand
          ? nextOfDemand(demand, address, node.operations[position] ?? 0, allowed.mayRetry)
          : nextOfList(definition, nodeAt(end, index).operations[position] ?? 0, since);
        return next
          .filter((operation) => stepper.handles(running.state, operation, atUs / 1000))
          .map((operation): Invoke => ({ type: 'invoke', process: address, operation }));
      }),
    );
  const instance = withProcesses(allowed.instance, (definition) => {
    const patterns = definition.process.operations?.map((operation) => ({ operation, fields: {} }));
    return definition.demand !== undefined || patterns === undefined
      ? definition
      : { ...definition, demand: demandOf(patterns, undefined, false) };
  });
  return { instance, startable };
}

function nextOfDemand(
  { anyOf, atMost = Infinity, again }: Demand,
  process: string,
  startedCount: number,
  mayRetry = false,
): readonly EventObject[] {
  const next: EventObject[] = [];
  const last = Math.min(atMost, startedCount + 1);
  for (let serial = again && mayRetry ? 1 : startedCount + 1; serial <= last; serial++)
    for (const pattern of anyOf) {
      const limit = next.length + maxVariants;
      for (const operation of instancesOf(pattern, process, serial))
        if (next.push(operation) >= limit) break;
    }
  return next;
}

/** Removes the first equal operation for each started one. */
function without(list: readonly EventObject[], started: readonly EventObject[]) {
  const counts = new Map<string, number>();
  const add = (operation: EventObject, change: number): number => {
    const key = canonical(operation);
    const count = (counts.get(key) ?? 0) + change;
    counts.set(key, count);
    return count;
  };
  for (const operation of started) add(operation, 1);
  return list.filter((operation) => add(operation, -1) < 0);
}
