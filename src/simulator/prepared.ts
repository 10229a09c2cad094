/**
 * Caches what all runs of a system with the same parameters share: the instance, the initial step and static facts
 * about the nodes. For short runs, computing these takes as long as the run itself.
 */

import { mergeFields } from '../model/data/merge-fields.ts';
import type { Executed, NodeDefinition } from '../model/node/node.ts';
import { initialState, type Step } from '../model/relation/relation.ts';
import {
  addedParameters,
  type WorkloadOptions,
  withWorkload,
} from '../model/situation/workload.ts';
import { type Instance, instantiate } from '../model/system/instance.ts';
import type { AnySystem } from '../model/system/system.ts';

/** A node's capabilities, computed once rather than after each step. */
export interface NodeFacts {
  readonly definition: NodeDefinition;
  readonly hasChoices: boolean;
  readonly hasImmediate: boolean;
  readonly hasOperations: boolean;
  readonly hasClock: boolean;
  /** The effects of starting the node. */
  readonly start: readonly Executed[];
}

export interface PreparedSystem {
  readonly instance: Instance;
  readonly first: Step;
  readonly nodes: readonly NodeFacts[];
}

const preparedCache = new WeakMap<AnySystem, Map<string, PreparedSystem>>();
const maxCached = 32;

/** Throws the errors of {@link instantiate}, and those of a machine that fails to start. */
export function prepareSystem(
  system: AnySystem,
  parameters: Readonly<Record<string, unknown>>,
): PreparedSystem {
  let systemCache = preparedCache.get(system);
  if (systemCache === undefined) {
    systemCache = new Map();
    preparedCache.set(system, systemCache);
  }
  const key = JSON.stringify(Object.entries(parameters));
  let prepared = systemCache.get(key);
  if (prepared === undefined) {
    prepared = prepare(instantiate(system, parameters));
    if (systemCache.size >= maxCached) systemCache.clear();
    systemCache.set(key, prepared);
  }
  return prepared;
}

/** Adds the operations of a workload. The initial step does not depend on them and is reused. */
export function withOperations(
  declared: PreparedSystem,
  workloadOptions: WorkloadOptions,
): PreparedSystem {
  const prepared = preparedFor(declared, workloadOptions);
  return withInstance(prepared, withWorkload(prepared.instance, workloadOptions));
}

/** The system with any processes that the workload needs, and its declared operations. */
export function preparedFor(declared: PreparedSystem, load: WorkloadOptions): PreparedSystem {
  const { system, parameters } = declared.instance;
  const added = addedParameters(declared.instance, load);
  return added ? prepareSystem(system, { ...parameters, ...added }) : declared;
}

/** Replaces the instance by one that has the same machines and inputs. */
export function withInstance(prepared: PreparedSystem, instance: Instance): PreparedSystem {
  if (instance === prepared.instance) return prepared;
  const nodes = prepared.nodes.map((facts, index): NodeFacts => {
    const definition = instance.nodes[index] as NodeDefinition;
    return mergeFields(facts, { definition, hasOperations: hasOperations(definition) });
  });
  return { instance, first: prepared.first, nodes };
}

function hasOperations({ processes }: NodeDefinition): boolean {
  return processes.some(
    ({ process, demand }) => demand !== undefined || (process.operations?.length ?? 0) > 0,
  );
}

export function prepare(instance: Instance): PreparedSystem {
  const first = initialState(instance);
  const nodes = instance.nodes.map((definition): NodeFacts => {
    const hosted = [...definition.processes, ...definition.families.values()];
    const isNonEmpty = (list: readonly unknown[] | undefined): boolean => (list?.length ?? 0) > 0;
    return {
      definition,
      hasChoices: hosted.some(
        ({ process }) => isNonEmpty(process.choices) || process.dynamicChoices !== undefined,
      ),
      hasImmediate: instance.hasImmediateChoices,
      hasOperations: hasOperations(definition),
      hasClock: hosted.some(({ process }) => Boolean(process.clock)),
      start: first.effects.filter(
        (effect) => instance.placeOf(actorOf(effect)).node === definition.index,
      ),
    };
  });
  return { instance, first, nodes };
}

function actorOf(effect: Executed): string {
  if (effect.type === 'send') return effect.envelope.from;
  return effect.type === 'local' ? effect.from : effect.process;
}
