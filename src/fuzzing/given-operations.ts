/** Adapts the caller's operations to the other parameter values that the fuzzer tries. */
import { canonical } from '../model/data/plain-data.ts';
import type { Workload } from '../model/situation/scenario.ts';
import { declaredOperations } from '../model/situation/workload.ts';
import type { Instance } from '../model/system/instance.ts';
import type { AnySystem } from '../model/system/system.ts';
import { situationOf } from '../simulator/run-settings.ts';
import type { OperationOptions } from './operations.ts';

/** The options with further parameter values. Undefined if their `operations` do not suit these values. */
export function withParameters<T extends OperationOptions>(
  system: AnySystem,
  options: T,
  values: OperationOptions['parameters'],
): T | undefined {
  if (values === undefined) return options;
  const varied = { ...options, parameters: { ...values, ...options.parameters } };
  if (options.operations === undefined) return varied;
  const { instance } = situationOf(system, varied);
  const operations = adapted(options.operations, situationOf(system, options).instance, instance);
  return operations && { ...varied, operations };
}

/**
 * A process that is given just what it declares follows its declaration, and so does a new one. Any other keeps its
 * list, and must lose no declared operation, since a parameter that removes one may remove the key or order that it uses.
 */
function adapted(given: Workload, base: Instance, other: Instance): Workload | undefined {
  const [before, after] = [declaredBy(base), declaredBy(other)];
  const kept = new Set(namesIn(other));
  const lost = namesIn(base).filter((name) => !kept.has(name));
  const lists: Workload[] = [];
  for (const process of new Set([...given, ...after].map(({ process }) => process))) {
    const own = ofProcess(given, process);
    const [declared, next] = [ofProcess(before, process), ofProcess(after, process)];
    if (isSame(own, declared)) lists.push(isSame(own, next) ? own : next);
    else if (own.length > 0) {
      const [text, nextKeys] = [JSON.stringify(own), new Set(keysOf(next))];
      const namesLost = lost.some((name) => text.includes(JSON.stringify(name)));
      if (namesLost || keysOf(declared).some((key) => !nextKeys.has(key))) return undefined;
      lists.push(own);
    }
  }
  return lists.flat();
}

const declaredBy = (instance: Instance): Workload =>
  [...declaredOperations(instance)].flatMap(([process, operations]) =>
    operations.map((operation) => ({ process, operation })),
  );

const namesIn = ({ nodes }: Instance): readonly string[] =>
  nodes.flatMap(({ id, processes }) => [id, ...processes.map(({ address }) => address)]);

const ofProcess = (list: Workload, address: string): Workload =>
  list.filter(({ process }) => process === address);

const keysOf = (list: Workload): readonly string[] =>
  list.map(({ operation }) => canonical(operation));

const isSame = (a: Workload, b: Workload): boolean => keysOf(a).join() === keysOf(b).join();
