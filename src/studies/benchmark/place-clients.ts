/** Gives a testbed the clients for a load, and places them in its regions. */
import { type Address, nodeOfAddress } from '../../model/machine/effects.ts';
import { prepareSystem } from '../../simulator/prepared.ts';
import { moreClients, placementOf } from '../protocols/placement.ts';
import { callersOf } from './deploy.ts';
import { areCallersServers, isLocal, type Testbed } from './testbed.ts';

/**
 * With regions, each site gets the same number of clients. If there are too few for that, the result has a testbed for
 * each site in turn. Servers that take requests themselves stay where they are. Without regions they share
 * a load unless one of them leads, since the clients of other systems are beside the leader too.
 */
export function placeClients(base: Testbed, count: number): readonly Testbed[] {
  if (new Set(base.deployment.regions).size < 2) {
    if (count === 1) return [base];
    const testbed = withClients(base, count);
    if (base.leader === undefined && areCallersServers(testbed)) return [testbed];
    const local = testbed.callers.filter((caller) => isLocal(testbed, caller));
    return [{ ...testbed, callers: local.length > 0 ? local : base.callers }];
  }
  const sites = [...new Set(base.positions)].map((position) => base.positions.indexOf(position));
  const testbed = withClients(base, sites.length * Math.ceil(count / sites.length));
  const movable = testbed.clients.filter((client) =>
    testbed.callers.some((caller) => nodeOfAddress(caller) === client),
  );
  if (movable.length === 0) return [testbed];
  const placed = (clients: readonly string[], siteOf: (index: number) => number): Testbed => ({
    ...testbed,
    callers: testbed.callers.filter((caller) => clients.includes(nodeOfAddress(caller))),
    clientSites: new Map(clients.map((client, index) => [client, siteOf(index)])),
  });
  if (movable.length < sites.length) return sites.map((site) => placed(movable, () => site));
  const even = movable.slice(0, movable.length - (movable.length % sites.length));
  return [placed(even, (index) => sites[index % sites.length] as number)];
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
  const types = testbed.mixedTypes ?? [testbed.operation(testbed.callers[0] as Address, 0, 0).type];
  const callers = types
    .map((type) => callersOf(instance, type))
    .reduce((common, next) => common.filter((caller) => next.includes(caller)));
  return { ...testbed, instance, clients, callers };
}
