/** Gives a testbed the clients for a load, and places them in its regions. */
import { type Address, type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import { poolsOf, rolesOf } from './callers.ts';
import { withClientPerSite, withHomedClients } from './homed-clients.ts';
import { ascending } from './steady-state.ts';
import { areCallersServers, isLocal, type Testbed } from './testbed.ts';

/**
 * With regions, each site gets as many clients of each role, or those whose home it is. If there are too few for that, the result has a testbed for
 * each site in turn. Servers that take requests themselves stay where they are. Without regions, those
 * that accept them share a load unless one leads, since the clients of other systems are beside the leader too.
 * Clients with keys of their own are a sample, which needs its size even without load.
 */
export function placeClients(base: Testbed, least: number): readonly Testbed[] {
  const count = Math.max(least, base.ownKeys?.clients ?? 0);
  if (new Set(base.deployment.regions).size < 2) {
    if (count === 1) return [withCallersAtHome(base)];
    const testbed = withHomedClients(base, count);
    const isShared = base.leader === undefined && areCallersServers(testbed);
    const accepting = testbed.callers.filter((caller) => !base.refusers?.includes(caller));
    const chosen = accepting.filter((caller) => isShared || isLocal(testbed, caller));
    return [{ ...testbed, callers: completed(testbed, chosen, accepting) }];
  }
  const positions = [...new Set(base.positions)].sort(ascending);
  const sites = positions.map((position) => base.positions.indexOf(position));
  const testbed = withHomedClients(base, sites.length * Math.ceil(count / sites.length));
  const movable = testbed.callers.filter((caller) =>
    testbed.clients.includes(nodeOfAddress(caller)),
  );
  if (movable.length === 0) return [testbed];
  const roles = rolesOf({ ...testbed, callers: movable }).map((role) => [
    ...new Set(role.map(nodeOfAddress)),
  ]);
  const { homes = new Map(), clientSites: atHome } = testbed;
  const spread = new Map(
    roles.flatMap((role) =>
      role.every((node) => atHome?.has(node))
        ? role.map((node) => [node, homes.get(node) as number] as const)
        : inLaps(role, sites, base.positions, homes),
    ),
  );
  const isSpread = (caller: Address): boolean => spread.has(nodeOfAddress(caller));
  const chosen = [...spread.keys()].flatMap((node) =>
    movable.filter((one) => nodeOfAddress(one) === node),
  );
  const clients = completed(testbed, chosen, movable);
  return (clients.every(isSpread) ? [0] : sites).map((site) => ({
    ...testbed,
    callers: completed(testbed, clients, testbed.callers),
    clientSites: new Map(
      clients.map(nodeOfAddress).map((node) => [node, spread.get(node) ?? site]),
    ),
  }));
}

/** A client in the first site whose home is another gives way to one of its role that belongs there. If clients have keys of their own, all those call that belong there. */
export function withCallersAtHome(base: Testbed): Testbed {
  if (areCallersServers(base)) return base;
  const testbed = base.ownKeys
    ? withHomedClients(base, base.ownKeys.clients)
    : withClientPerSite(base);
  const { homes } = testbed;
  const homeOf = (caller: Address) => base.positions[homes?.get(nodeOfAddress(caller)) ?? -1];
  if (base.ownKeys) {
    const { clientSites: _, ...unplaced } = testbed;
    const local = testbed.callers.filter((caller) => !homeOf(caller));
    return local.length > 0 ? { ...unplaced, callers: local } : unplaced;
  }
  if (homes === undefined) return base;
  const callers = base.callers.map((caller) => {
    const role = rolesOf(testbed).find((one) => one.includes(caller));
    return (homeOf(caller) && role?.find((one) => homeOf(one) === 0)) || caller;
  });
  const isSame = callers.every((caller) => base.callers.includes(caller));
  return isSame ? { ...base, homes } : { ...testbed, callers };
}

/** Gives clients their sites, in whole laps of `sites`. Each gets its home if a place in that position is left, however they are numbered. */
function inLaps(
  nodes: readonly NodeId[],
  sites: readonly number[],
  positions: readonly number[],
  homes: ReadonlyMap<NodeId, number>,
): readonly (readonly [NodeId, number])[] {
  const left = [...nodes];
  const take = (at: number): NodeId | undefined => (at < 0 ? undefined : left.splice(at, 1)[0]);
  const slots = nodes
    .slice(nodes.length % sites.length)
    .map((_, at) => sites[at % sites.length] as number);
  return slots
    .map((site) =>
      take(left.findIndex((node) => positions[homes.get(node) ?? -1] === positions[site])),
    )
    .map((node, at) =>
      node === undefined
        ? [take(0) as NodeId, slots[at] as number]
        : [node, homes.get(node) as number],
    );
}

/** Adds those of `others` that take an operation which none of the `chosen` does. */
function completed(testbed: Testbed, chosen: readonly Address[], others: readonly Address[]) {
  const needed = (testbed.mix?.takersIn(testbed.instance) ?? poolsOf(testbed))
    .filter((pool) => !pool.some((one) => chosen.includes(one)))
    .flat();
  return [...chosen, ...others.filter((one) => needed.includes(one))];
}
