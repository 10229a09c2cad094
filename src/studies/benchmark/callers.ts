/** The processes that take an operation, and the operations that each of them repeats. */
import type { Address } from '../../model/machine/effects.ts';
import { callOf, type Operation } from '../../model/situation/loops.ts';
import { declaredOperations } from '../../model/situation/workload.ts';
import type { Instance } from '../../model/system/instance.ts';
import { prepareSystem } from '../../simulator/prepared.ts';
import { moreClients, placementOf } from '../protocols/placement.ts';
import type { Testbed } from './testbed.ts';

export const callersOf = (instance: Instance, type: string): readonly Address[] =>
  [...declaredOperations(instance)]
    .filter(([, operations]) => operations.some((operation) => operation.type === type))
    .map(([caller]) => caller);

/** Each caller repeats those of its declared operations that are selected, or else those of another. */
export function repeating(testbed: Testbed, repeated: (operation: Operation) => boolean): Testbed {
  const declared = declaredOperations(testbed.instance);
  const fallback = [...declared.values()].find((list) => list.some(repeated)) ?? [];
  const operation: Testbed['operation'] = (caller, nth, turn) => {
    const own = declared.get(caller);
    const list = (own?.some(repeated) ? own : fallback).filter(repeated);
    const next = list[turn % list.length] as Operation;
    return callOf(next) === undefined ? next : { ...next, call: `${caller}#${nth}` };
  };
  return { ...testbed, operation, repeated };
}

/** For each measured operation, the processes that declare it. */
export function poolsOf({
  instance,
  mix,
  cycle,
  operation,
  callers,
}: Testbed): readonly (readonly Address[])[] {
  if (cycle && !mix)
    return [
      cycle
        .map((type) => callersOf(instance, type))
        .reduce((a, b) => a.filter((one) => b.includes(one))),
    ];
  const types = mix?.shares.keys() ?? [operation(callers[0] as Address, 0, 0).type];
  return [...types].map((type) => callersOf(instance, type));
}

/** The callers, grouped by the measured operations that they declare, such as readers and writers. */
export function callersByRole(testbed: Testbed): ReadonlyMap<string, readonly Address[]> {
  const pools = poolsOf(testbed);
  return Map.groupBy(testbed.callers, (caller) =>
    pools.map((pool) => pool.includes(caller)).join(),
  );
}

export const rolesOf = (testbed: Testbed): readonly (readonly Address[])[] => [
  ...callersByRole(testbed).values(),
];

export const maxClients = 100;

/** Adds clients unless the user has set their number. Every process that takes the requests becomes a caller. */
export function withClients(testbed: Testbed, count: number): Testbed {
  if (testbed.isOnce) return testbed;
  const { instance } = prepareSystem(testbed.system, {
    ...testbed.instance.parameters,
    ...moreClients(testbed.instance, count),
    ...testbed.given,
  });
  const clients = placementOf(instance, testbed.deployment.nodes).clients.filter(
    (client) => !testbed.sites.flat().includes(client),
  );
  const callers = [...new Set(poolsOf({ ...testbed, instance }).flat())];
  const enlarged = { ...testbed, instance, clients, callers };
  // An added client can declare its own keys.
  return testbed.repeated ? repeating(enlarged, testbed.repeated) : enlarged;
}
