/** Makes reading a misspelt process name, such as `processes.bnak`, throw instead of returning undefined. */
import { suggestion, UserError } from '../data/errors.ts';
import { specificationOf } from '../data/parameters.ts';
import type { Instance } from '../system/instance.ts';
import type { AnySystem } from '../system/system.ts';

/** Properties that tools and test frameworks read from any object. */
const toolProbeKeys = [
  'then',
  'toJSON',
  'asymmetricMatch',
  'nodeType',
  'tagName',
  'length',
  'size',
];

const prototypes = new WeakMap<Instance['nodes'], object>();

/**
 * A prototype for the `processes` object that resolves the id of a node to its main process, and throws for an unknown
 * name. Existing processes are own properties, so reading them never reaches the prototype.
 */
export function unknownProcessTrap(instance: Instance): object {
  let prototype = prototypes.get(instance.nodes);
  if (prototype === undefined) {
    const trap = new Proxy(Object.prototype, {
      get(target, key, receiver) {
        if (typeof key === 'symbol') return Reflect.get(target, key, receiver);
        const main = instance.mainProcesses.get(key);
        if (main !== undefined) return receiver[main];
        if (key in target) return Reflect.get(target, key, receiver);
        if (/^[\w.:/-]+$/.test(key) && !toolProbeKeys.includes(key))
          rejectUnknownProcess(instance, key);
        return undefined;
      },
    });
    // Assigning a new property searches the prototypes for a setter, which is slow if it gets as far as the proxy.
    const placeholders = instance.nodes.flatMap(({ processes }) =>
      processes.map(({ address }) => [address, { writable: true }]),
    );
    prototype = Object.create(trap, Object.fromEntries(placeholders)) as object;
    prototypes.set(instance.nodes, prototype);
  }
  return prototype;
}

/**
 * Throws for an unknown process name, unless the system can have it with other parameters, such as a third participant.
 */
function rejectUnknownProcess({ system, nodes }: Instance, name: string): void {
  const addresses = nodes.flatMap(({ processes }) => processes.map(({ address }) => address));
  const [id = ''] = name.split('/');
  const replicaPattern = (address: string): string => address.replace(/\d+$/, '#');
  const isReplica = addresses.some(
    (address) =>
      address !== replicaPattern(address) && replicaPattern(address) === replicaPattern(name),
  );
  const familyCount = nodes.find((node) => node.id === id)?.families.size ?? 0;
  if (isReplica || familyCount > 0 || possibleNodes(system).has(id)) return;
  throw new UserError(
    `a predicate reads the process "${name}", which "${system.name}" does not have${suggestion(name, addresses)}`,
    'invalid-property',
  );
}

const possibleNodeCache = new WeakMap<AnySystem, ReadonlySet<string>>();
const maxCombinations = 2000;

/**
 * The nodes that a system can have with any parameters. It tries both ends of each range, and every option of a
 * `oneOf`.
 */
function possibleNodes(system: AnySystem): ReadonlySet<string> {
  let ids = possibleNodeCache.get(system);
  if (ids !== undefined) return ids;
  let combinations: Readonly<Record<string, unknown>>[] = [{}];
  for (const [name, spec] of Object.entries(system.parameters ?? {})) {
    const { default: defaultValue, min = 0, max, oneOf } = specificationOf(spec as never);
    const values =
      typeof defaultValue === 'boolean'
        ? [true, false]
        : typeof defaultValue === 'number'
          ? [...new Set([defaultValue, min, Math.min(max ?? 9, 9)])]
          : (oneOf ?? [defaultValue]);
    const extended = values.flatMap((value) =>
      combinations.map((combination) => ({ ...combination, [name]: value })),
    );
    combinations = extended.slice(0, maxCombinations);
  }
  const nodeIds = new Set<string>();
  for (const parameters of combinations)
    try {
      for (const id of Object.keys(system.nodes(parameters as never))) nodeIds.add(id);
    } catch {
      // Some combinations of parameters are invalid.
    }
  ids = nodeIds;
  possibleNodeCache.set(system, ids);
  return ids;
}
