/** Adds clients until their homes no longer depend on the names or keys that the first few happen to have. */
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import { binomialRange } from '../../statistics/order-statistics.ts';
import { callersByRole, maxClients, withClients } from './callers.ts';
import { homesOf } from './home-sites.ts';
import { areCallersServers, type Testbed } from './testbed.ts';

/** The probability that the homes of a uniform hash are taken for a hot spot. */
const significance = 0.01;

/** The clients of a role by their home, which is -1 if they have none. */
type Groups = ReadonlyMap<number, readonly NodeId[]>;

/** Every home has a client. */
export const withClientPerSite = (base: Testbed, count = base.sites.length): Testbed =>
  enlarged(base, count, () => false);

/**
 * At least `count` clients, among which each home has the share that it has among the most clients. If the regions can
 * send the same load from the clients' own homes, these become their `clientSites`, and one client for each is enough.
 */
export function withHomedClients(base: Testbed, count: number): Testbed {
  const testbed = enlarged(base, count, (all) => !fitsRegions(base, all));
  if (testbed.homes === undefined) return testbed;
  const all = groupsOf(withClients(base, maxClients));
  const atHome = [...groupsOf(testbed)]
    .filter(([role]) => fitsRegions(base, all.get(role) ?? new Map()))
    .flatMap(([, groups]) => [...groups])
    .flatMap(([home, nodes]) => nodes.map((node) => [node, home] as const));
  return atHome.length > 0 ? { ...testbed, clientSites: new Map(atHome) } : testbed;
}

function enlarged(base: Testbed, count: number, needsShares: (all: Groups) => boolean): Testbed {
  const few = withClients(base, count);
  if (areCallersServers(few)) return few;
  const most = withClients(base, maxClients);
  if (homesOf(most).size === 0) return few;
  const isLikeMost = (testbed: Testbed): boolean => {
    const roles = groupsOf(testbed);
    return [...groupsOf(most)].every(([role, all]) => {
      const own: Groups = roles.get(role) ?? new Map();
      return [...all].every(([home, { length }]) => {
        const size = own.get(home)?.length ?? 0;
        const expected = (length * sizeOf(own)) / sizeOf(all);
        return size > 0 && (Math.abs(size - expected) < 1 || !needsShares(all));
      });
    });
  };
  for (let size = count; size < maxClients; size *= 2) {
    const testbed = withClients(base, size);
    if (isLikeMost(testbed)) return { ...testbed, homes: homesOf(testbed) };
  }
  return { ...most, homes: homesOf(most) };
}

function groupsOf(testbed: Testbed): ReadonlyMap<string, Groups> {
  const homes = homesOf(testbed);
  return new Map(
    [...callersByRole(testbed)].map(([role, callers]) => [
      role,
      Map.groupBy(new Set(callers.map(nodeOfAddress)), (node) => homes.get(node) ?? -1),
    ]),
  );
}

const sizeOf = (groups: Groups): number => [...groups.values()].flat().length;

/** Whether each position has as many homes, and a uniform hash of the most clients could give their shares. */
function fitsRegions({ deployment, positions }: Testbed, groups: Groups): boolean {
  if (new Set(deployment.regions).size < 2 || groups.size === 0 || groups.has(-1)) return false;
  const homes = [...groups.keys()];
  const counts = positions.map((own) => homes.filter((home) => positions[home] === own).length);
  const { low, high } = binomialRange(maxClients, 1 / groups.size, 1 - significance / groups.size);
  const sizes = [...groups.values()].map(({ length }) => (maxClients * length) / sizeOf(groups));
  return new Set(counts).size === 1 && sizes.every((size) => low <= size && size <= high);
}
