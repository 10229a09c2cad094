/** Chooses the clients for a load. Their homes must not depend on the names or keys that the first few happen to have. */
import { groupBy } from '../../model/data/group-by.ts';
import { type Address, nodeOfAddress } from '../../model/machine/effects.ts';
import { binomialRange } from '../../statistics/order-statistics.ts';
import { callersByRole, maxClients, withClients } from './callers.ts';
import { homesOf } from './home-sites.ts';
import { areCallersServers, type Testbed } from './testbed.ts';

/** The probability that the homes of a uniform hash are taken for a hot spot. */
const significance = 0.01;

/** The callers of a role that share a home, or that have none. */
interface Stratum {
  readonly role: string;
  readonly home: number;
  readonly size: number;
}

/** About `count` clients, as a stratified sample: each home has the share that it has among the most clients. */
export function sampleClients(base: Testbed, count: number): Testbed {
  const few = withClients(base, count);
  if (areCallersServers(few)) return few;
  const most = withClients(base, maxClients);
  if (homesOf(most).size === 0) return few;
  const strata = strataOf(base, few, most);
  for (let size = count; ; size *= 2) {
    const testbed = size < maxClients ? withClients(base, size) : most;
    const roles = callersByRole(testbed);
    const chosen = strata.map(({ role, home, size }) =>
      (byHome(testbed, roles.get(role)).get(home) ?? []).slice(0, size),
    );
    if (testbed === most || strata.every(({ size }, at) => chosen[at]?.length === size))
      return { ...testbed, homes: homesOf(testbed), callers: interleaved(chosen) };
  }
}

function strataOf(base: Testbed, few: Testbed, most: Testbed): readonly Stratum[] {
  const hasRegions = new Set(base.deployment.regions).size > 1;
  const [least, wanted] = [callersByRole(withClients(base, 1)), callersByRole(few)];
  return [...callersByRole(most)].flatMap(([role, callers]) => {
    const groups = [...byHome(most, callers)].sort(([a], [b]) => a - b);
    const sizes = groups.map(([, { length }]) => length);
    const [smallest, count] = [Math.min(...sizes), wanted.get(role)?.length ?? 1];
    // Each region needs as many clients. But a fixed set of clients is no sample, and keeps its homes.
    const isEven =
      hasRegions && callers.length > (least.get(role)?.length ?? 0) && isUniform(sizes);
    const share = Math.max(count / callers.length, 1 / smallest);
    return groups.map(([home, { length }]) => ({
      role,
      home,
      size: isEven
        ? Math.min(smallest, Math.ceil(count / groups.length))
        : Math.round(share * length),
    }));
  });
}

function byHome(testbed: Testbed, callers: readonly Address[] = []) {
  const homes = homesOf(testbed);
  return groupBy(callers, (caller) => homes.get(nodeOfAddress(caller)) ?? -1);
}

function isUniform(sizes: readonly number[]): boolean {
  const total = sizes.reduce((sum, size) => sum + size);
  const { low, high } = binomialRange(total, 1 / sizes.length, 1 - significance / sizes.length);
  return sizes.every((size) => low <= size && size <= high);
}

const interleaved = (lists: readonly (readonly Address[])[]): readonly Address[] =>
  lists
    .flatMap((list) => [...list.entries()])
    .sort(([a], [b]) => a - b)
    .map(([, caller]) => caller);
