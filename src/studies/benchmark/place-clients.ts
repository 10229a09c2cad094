/** Gives a testbed the clients for a load, and places them in its regions. */
import { type Address, nodeOfAddress } from '../../model/machine/effects.ts';
import { prepareSystem } from '../../simulator/prepared.ts';
import { moreClients, placementOf } from '../protocols/placement.ts';
import { callersOf, repeating, swapFirst } from './deploy.ts';
import { ascending } from './steady-state.ts';
import { areCallersServers, isLocal, type Testbed } from './testbed.ts';

/**
 * With regions, each site gets as many clients of each role. If there are too few for that, the result has a testbed for
 * each site in turn. Servers that take requests themselves stay where they are. Without regions they share
 * a load unless one of them leads, since the clients of other systems are beside the leader too.
 */
export function placeClients(base: Testbed, count: number): readonly Testbed[] {
  if (new Set(base.deployment.regions).size < 2) {
    if (count === 1) return [base];
    const testbed = withClients(base, count);
    if (base.leader === undefined && areCallersServers(testbed)) return [testbed];
    const local = testbed.callers.filter((caller) => isLocal(testbed, caller));
    return [{ ...testbed, callers: completed(testbed, local, testbed.callers) }];
  }
  // The nth client can have the nth server as its home, so they keep together if the leader's site has moved to the front.
  const { positions, leaderPosition = 0 } = base;
  const sites = [...new Set(positions)]
    .sort(ascending)
    .map((position) => positions.indexOf(swapFirst(position, leaderPosition)));
  const testbed = withClients(base, sites.length * Math.ceil(count / sites.length));
  const movable = testbed.callers.filter((caller) =>
    testbed.clients.includes(nodeOfAddress(caller)),
  );
  if (movable.length === 0) return [testbed];
  const spread = new Map(
    rolesOf({ ...testbed, callers: movable }).flatMap((role) => {
      const nodes = [...new Set(role.map(nodeOfAddress))];
      const even = nodes.slice(0, nodes.length - (nodes.length % sites.length));
      return even.map((node, index) => [node, sites[index % sites.length] as number] as const);
    }),
  );
  const isSpread = (caller: Address): boolean => spread.has(nodeOfAddress(caller));
  const clients = completed(testbed, movable.filter(isSpread), movable);
  return (clients.every(isSpread) ? [0] : sites).map((site) => ({
    ...testbed,
    callers: completed(testbed, clients, testbed.callers),
    clientSites: new Map(
      clients.map(nodeOfAddress).map((node) => [node, spread.get(node) ?? site]),
    ),
  }));
}

/** For each measured operation, the processes that declare it. */
function poolsOf({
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
export function rolesOf(testbed: Testbed): readonly (readonly Address[])[] {
  const pools = poolsOf(testbed);
  const keys = testbed.callers.map((caller) => pools.map((pool) => pool.includes(caller)).join());
  return [...new Set(keys)].map((key) => testbed.callers.filter((_, at) => keys[at] === key));
}

/** Adds those of `others` that declare an operation which none of the `chosen` does. */
function completed(testbed: Testbed, chosen: readonly Address[], others: readonly Address[]) {
  const needed = poolsOf(testbed)
    .filter((pool) => !pool.some((one) => chosen.includes(one)))
    .flat();
  return [...chosen, ...others.filter((one) => needed.includes(one))];
}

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
