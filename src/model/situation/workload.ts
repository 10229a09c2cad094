/**
 * Workloads: operations for a run that replace those the processes declare. A workload is either a list of operations
 * or loops that generate them. A list replaces the declared operations in the instance. Loops add a {@link Demand}, the
 * set of operations that they can generate, so the transition relation, replay and the checker need no distributions or
 * times.
 */

import { suggestion, UserError } from '../data/errors.ts';
import { mergeFields } from '../data/merge-fields.ts';
import { canonical } from '../data/plain-data.ts';
import type { Address } from '../machine/effects.ts';
import type { NodeDefinition, ProcessDefinition } from '../node/node.ts';
import { type Instance, instantiate } from '../system/instance.ts';
import { type Demand, demandOf, type OperationPattern } from './demand.ts';
import { type ClientLoop, clientLoops, clientsOf } from './loop-rules.ts';
import type { FieldDistribution, Loops } from './loops.ts';
import type { PlannedOperation, Workload } from './scenario.ts';
import { validateLoops, validateOperations } from './workload-schemas.ts';

/** The workload of a run: a list of operations, or loops, or neither for the declared operations. */
export interface WorkloadOptions {
  /** The operations to start, in place of those of the scenario and of the processes. */
  readonly operations?: Workload | undefined;
  /** Open or closed loops that generate the operations, as an alternative to `operations`. */
  readonly workload?: Loops | undefined;
}

/**
 * Returns the instance with its declared operations replaced by the workload's. Throws a {@link UserError} for an
 * operation that its process does not declare, or if both a list and loops are given.
 */
export function withWorkload(
  declared: Instance,
  { operations, workload }: WorkloadOptions,
): Instance {
  if (operations !== undefined && workload !== undefined)
    throw new UserError(
      'both a list of operations and a workload that generates them are given; leave one of them out',
      'invalid-workload',
    );
  const added = addedParameters(declared, { operations, workload });
  const instance = added
    ? instantiate(declared.system, { ...declared.parameters, ...added })
    : declared;
  if (operations !== undefined) return withOperations(instance, operations);
  return workload === undefined ? instance : withDemands(instance, demandsOf(instance, workload));
}

/** The parameters that the instance lacks for this workload, as a design does whose handler gets a client. */
export function addedParameters({ system, parameters }: Instance, load: WorkloadOptions) {
  const { operations, workload } = load;
  if (!system.parametersForWorkload || (operations ?? workload) === undefined) return undefined;
  if (operations !== undefined) validateOperations(operations);
  if (workload !== undefined) validateLoops(workload);
  return system.parametersForWorkload(parameters, load);
}

function withOperations(instance: Instance, workload: Workload): Instance {
  validateOperations(workload);
  const clients = clientsOf(instance);
  const processes = instance.nodes.flatMap((node) => node.processes);
  const commands = new Map(processes.map(({ address, process }) => [address, process.commands]));
  for (const [index, planned] of workload.entries())
    validateOperation(clients, commands.get(planned.process) ?? [], planned, index);
  rejectUnsorted(workload);
  let omitsOperations = false;
  const changed = withProcesses(instance, (definition) => {
    const processWorkload = workload.filter(({ process }) => process === definition.address);
    const operations = processWorkload.map(({ operation }) => operation);
    if (definition.process.operations === undefined && operations.length === 0) return definition;
    omitsOperations ||= hasFewerOfAType(operations, definition.process.operations ?? []);
    return mergeFields(definition, {
      process: mergeFields(definition.process, { operations }) as never,
    });
  });
  return omitsOperations ? mergeFields(changed, { omitsOperations }) : changed;
}

type Operations = readonly PlannedOperation['operation'][];

function hasFewerOfAType(given: Operations, declared: Operations): boolean {
  const missing = new Map<string, number>();
  for (const { type } of declared) missing.set(type, (missing.get(type) ?? 0) + 1);
  for (const { type } of given) missing.set(type, (missing.get(type) ?? 0) - 1);
  return [...missing.values()].some((count) => count > 0);
}

function withDemands(instance: Instance, demands: ReadonlyMap<Address, Demand>): Instance {
  return withProcesses(instance, (definition) =>
    definition.process.operations === undefined
      ? definition
      : mergeFields(definition, {
          demand: demands.get(definition.address) ?? demandOf([], 0, false),
        }),
  );
}

/** The set of operations that each client can start, combined from all of its loops. */
function demandsOf(instance: Instance, loops: Loops): ReadonlyMap<Address, Demand> {
  const byProcess = new Map<Address, ClientLoop[]>();
  for (const clientLoop of clientLoops(instance, loops))
    byProcess.set(clientLoop.process, [...(byProcess.get(clientLoop.process) ?? []), clientLoop]);
  const demands = new Map<Address, Demand>();
  for (const [process, processLoops] of byProcess) {
    const patterns = processLoops.flatMap(({ mix }) =>
      mix.map(
        ({ operation, fields }): OperationPattern => ({
          operation,
          fields: withoutZeroWeights(fields),
        }),
      ),
    );
    let atMost: number | undefined = 0;
    for (const { loop } of processLoops)
      atMost =
        atMost === undefined || loop.operations === undefined
          ? undefined
          : atMost + loop.operations;
    const allowsRetries = processLoops.some(({ loop }) => loop.retries !== undefined);
    demands.set(process, demandOf(patterns, atMost, allowsRetries));
  }
  return demands;
}

/** Removes values with weight 0: the checker, which ignores weights, must not try them. */
function withoutZeroWeights(fields: OperationPattern['fields']): OperationPattern['fields'] {
  const possible = Object.entries(fields).map(
    ([name, distribution]): readonly [string, FieldDistribution] => {
      if (distribution.kind !== 'values' || distribution.weights === undefined)
        return [name, distribution];
      const { values, weights } = distribution;
      return [name, { kind: 'values', values: values.filter((_, index) => weights[index] !== 0) }];
    },
  );
  return Object.fromEntries(possible);
}

export function withProcesses(
  instance: Instance,
  change: (definition: ProcessDefinition) => ProcessDefinition,
): Instance {
  const nodes = Array.from(instance.nodes, (node): NodeDefinition => {
    const processes = Array.from(node.processes, change);
    return mergeFields(node, { processes });
  });
  return mergeFields(instance, {
    nodes,
    node: (id: string) => nodes[instance.node(id).index] as NodeDefinition,
  });
}

/** The operations that each process declares, by address; processes without any are left out. */
export function declaredOperations(
  instance: Instance,
): ReadonlyMap<Address, readonly PlannedOperation['operation'][]> {
  const declared = new Map<Address, readonly PlannedOperation['operation'][]>();
  for (const { processes } of instance.nodes)
    for (const { address, process } of processes)
      if ((process.operations?.length ?? 0) > 0) declared.set(address, process.operations ?? []);
  return declared;
}

function validateOperation(
  clients: ReturnType<typeof clientsOf>,
  commands: readonly string[],
  { process, operation, afterMs, atMs }: PlannedOperation,
  index: number,
): void {
  const label = `operation ${index + 1}`;
  const client =
    clients.get(process) ?? (commands.length > 0 ? { declared: [], types: commands } : undefined);
  if (client === undefined)
    throw new UserError(
      `${label} targets "${process}", which declares no operations${suggestion(process, [...clients.keys()])}`,
      'invalid-workload',
    );
  // Only the operation's type must be declared; its other fields may differ from those of the declared operations.
  if (!client.types.includes(operation.type) && !commands.includes(operation.type)) {
    const declaredKeys = client.declared.map((declared) => canonical(declared));
    throw new UserError(
      `${label} is ${canonical(operation)}, which ${process} does not declare; it declares ${(declaredKeys.length > 0 ? declaredKeys : client.types).join(', ')}`,
      'invalid-workload',
    );
  }
  if (atMs !== undefined && afterMs !== undefined)
    throw new UserError(
      `${label} (${operation.type} of ${process}) has both atMs and afterMs; give a time, or a delay after the previous operation`,
      'invalid-workload',
    );
}

/** Throws if the arrival times of a process's operations decrease, since it starts them in order. */
function rejectUnsorted(workload: Workload): void {
  const lastByProcess = new Map<Address, PlannedOperation>();
  for (const [index, planned] of workload.entries()) {
    const { process, operation, atMs } = planned;
    const previous = lastByProcess.get(process);
    lastByProcess.set(process, planned);
    if (previous === undefined) continue;
    const label = `operation ${index + 1} (${operation.type} of ${process})`;
    if ((previous.atMs === undefined) !== (atMs === undefined))
      throw new UserError(
        `${label} ${atMs === undefined ? 'has no' : 'has an'} atMs, unlike the one before it; give it to all operations of a process or to none`,
        'invalid-workload',
      );
    if (atMs !== undefined && previous.atMs !== undefined && atMs < previous.atMs)
      throw new UserError(
        `${label} arrives at ${atMs} ms, before the previous operation of ${process} (${previous.atMs} ms); sort them by time`,
        'invalid-workload',
      );
  }
}
