/** Orders the sites. The first is in the first region and has the client whose costs and outages are measured. */
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { roleOf } from '../../simulator/topology/roles.ts';
import { placementOf, type Sites } from '../protocols/placement.ts';
import { maxClients, withClients } from './callers.ts';
import { countWork } from './count-work.ts';
import { followRequests } from './follow-requests.ts';
import { withClientPerSite } from './homed-clients.ts';
import { withCallersAtHome } from './place-clients.ts';
import {
  costsOf,
  directServersOf,
  refusersOf,
  saves,
  serversOf,
  trialRequests,
  withDirectCaller,
} from './server-callers.ts';
import { areCallersServers, leaderWith, siteIn, type Testbed } from './testbed.ts';

/**
 * Puts the leader in the first site, as in the protocol table: it selects the seeds with which one node wins the
 * election, and moves that node's site to the front.
 */
export function withLeaderFirst(testbed: Testbed): Testbed {
  const { system, sites, seeds } = testbed;
  if (system.primaries === undefined) return testbed;
  const won = new Map<NodeId, Seed[]>();
  for (let round = 0; round < 3 * sites.length && (round === 0 || won.size > 0); round++)
    for (const seed of seeds.map((seed) => (round === 0 ? seed : `${seed}/${round}`))) {
      const leader = leaderWith(testbed, seed);
      if (leader === undefined) continue;
      const selected = [...(won.get(leader) ?? []), seed];
      won.set(leader, selected);
      if (selected.length < seeds.length) continue;
      const at = sites.findIndex((site) => site.includes(leader));
      if (at <= 0) return { ...testbed, leader, seeds: selected };
      // The first site is preferred while it has a fair chance, so that the declared order stays.
      const hasFirstWon = sites[0]?.some((node) => won.has(node));
      if (hasFirstWon && round < 2 * sites.length) continue;
      return {
        ...withFirst(testbed, at),
        leader,
        seeds: selected.slice(0, seeds.length),
      };
    }
  return testbed;
}

export const orderedByWork = (testbed: Testbed): Testbed =>
  withIdleRolesLast(withEntryFirst(testbed));

/**
 * In place of a leader that nobody has declared, the server to which all requests go is first. Beside a leader or declared
 * sites it must not change the regions, as when a gateway shares the first position with the leader.
 */
function withEntryFirst(testbed: Testbed): Testbed {
  const { system, positions, leader, deployment } = testbed;
  if (areCallersServers(testbed)) return withDirectServerFirst(testbed);
  const entrySite = entrySiteOf(testbed) ?? 0;
  if (entrySite > 0 && positions[entrySite] === 0) return withFirst(testbed, entrySite);
  if (leader !== undefined) return testbed;
  const site = hubOf(withClientPerSite(testbed)) ?? entrySite;
  const declared = system.benchmark?.sites?.(testbed.instance.parameters).length ?? 0;
  const isFree = declared === 0 || (site >= declared && new Set(deployment.regions).size < 2);
  return site > 0 && isFree ? { ...withFirst(testbed, site), isEntryMoved: true } : testbed;
}

/**
 * A server that takes the requests which all others forward or refuse is first, as a leader is. If several do, one moves only
 * without regions. The only server that declares them keeps a declared region.
 */
function withDirectServerFirst(given: Testbed): Testbed {
  const direct = directServersOf(given);
  const testbed = { ...withDirectCaller(given, direct), refusers: refusersOf(given) };
  const site = siteIn(testbed)(testbed.callers[0] ?? '');
  const isFree =
    direct.length === 1 ||
    new Set(given.deployment.regions).size < 2 ||
    (serversOf(given).length === 0 && given.system.benchmark?.sites === undefined);
  return site > 0 && isFree && given.leader === undefined ? withFirst(testbed, site) : testbed;
}

/** The site to which a client sends all its messages, or that alone answers them, unless that is only because its own keys are there. */
function entrySiteOf(testbed: Testbed): number | undefined {
  const {
    isOnce,
    seeds: [seed = 1],
  } = testbed;
  const { entrySite } = countWork(withCallersAtHome(testbed), isOnce ? 1 : trialRequests, seed);
  if (!entrySite || isOnce || withClientPerSite(testbed).homes) return entrySite;
  return alwaysAskedIn(testbed, 0)(entrySite) ? entrySite : undefined;
}

/**
 * The sites are ordered for the costliest operation and its declared key. A mix can mostly ask another server, as reads ask
 * the tail of a chain, and that one is then first in its runs. With regions, a leader and declared sites keep their place.
 */
export function withMixEntryFirst(mixed: Testbed, main: Testbed): Testbed {
  const { mix, system, instance, deployment, callers, clients, leader } = mixed;
  const areClients = callers.every((caller) => clients.includes(nodeOfAddress(caller)));
  const isFixed =
    new Set(deployment.regions).size > 1 && (leader !== undefined || system.benchmark?.sites);
  if (!mix || mixed.isOnce || !areClients || isFixed || withClientPerSite(mixed).homes)
    return mixed;
  const entry = main.sites[entrySiteOf(main) ?? -1];
  const shares = askedShares(mixed);
  const isUnused = main.isEntryMoved && entry === main.sites[0] && shares.get(entry) === 0;
  const { sites, positions } = placementOf(instance, deployment.nodes);
  const base = isUnused ? withIdleRolesLast({ ...mixed, sites, positions }) : mixed;
  const ordered = [...(isUnused ? askedShares(base) : shares)];
  const most = Math.max(...ordered.map(([, share]) => share));
  const site = ordered.findIndex(([, share]) => share === most);
  return site > 0 && base.sites[site] !== entry ? withFirst(base, site) : base;
}

/** For each site, the share of the operations of a mix whose requests all ask it. */
function askedShares(mixed: Testbed): ReadonlyMap<readonly NodeId[] | undefined, number> {
  const shares = [...(mixed.mix?.shares ?? [])];
  const isAsked = alwaysAskedIn(mixed, trialRequests * shares.length);
  return new Map(
    mixed.sites.map((nodes, site) => [
      nodes,
      shares.reduce((sum, [type, share]) => sum + (isAsked(site, type) ? share : 0), 0),
    ]),
  );
}

/** Whether all requests, or all of one operation, ask a site. They are the warm-up of the most clients, and `count` more. */
function alwaysAskedIn(given: Testbed, count: number): (site: number, type?: string) => boolean {
  const testbed = withClients(given, maxClients);
  const siteOf = siteIn(testbed);
  const requests = followRequests(testbed, testbed.seeds[0] ?? 1, count);
  return (site, type) => {
    const own = requests
      .filter(({ operation }) => operation.type === (type ?? operation.type))
      .map(({ sent, awaited }) => sent.slice(0, awaited).map(({ to }) => siteOf(to)))
      .filter(({ length }) => length > 0);
    return own.length > 0 && own.every((asked) => asked.includes(site));
  };
}

/** If clients have homes: the one whose requests need the fewest messages, since the others forward to it, or else the first site. */
function hubOf(testbed: Testbed): number | undefined {
  const { homes } = testbed;
  if (homes === undefined) return undefined;
  const byHome = Map.groupBy(testbed.callers, (caller) => homes.get(nodeOfAddress(caller)));
  const homed = [...byHome].flatMap(([site, callers]) =>
    site === undefined ? [] : { ...testbed, callers: callers.slice(0, 1), clientSites: homes },
  );
  const [best, next] = costsOf(homed);
  return best && next && saves(best, next) ? homes.get(nodeOfAddress(best.caller)) : 0;
}

/** A role that takes no part in a request, such as a monitor, comes last. Its place in the list must not move the others to farther regions. */
function withIdleRolesLast(testbed: Testbed): Testbed {
  const { instance, sites, seeds, isOnce, leader = '' } = testbed;
  if (!isFreeRound(testbed) || !hasSeveralRoles(testbed, sites)) return testbed;
  const { activeServers, askedSites } = countWork(
    testbed,
    isOnce ? 1 : trialRequests,
    seeds[0] ?? 1,
  );
  // Messages within the client's own site are not counted as work.
  const asked = sites.filter((_, at) => askedSites.has(at)).flat();
  const working = [...activeServers, ...asked].map((node) => roleOf(instance.node(node)));
  const isIdle = (site: readonly NodeId[]): boolean =>
    !site.includes(leader) && !working.includes(roleAt(testbed, site));
  const sorted = sites.toSorted((a, b) => Number(isIdle(a)) - Number(isIdle(b)));
  return { ...testbed, sites: sorted, ...(sorted[0] !== sites[0] && { isEntryMoved: true }) };
}

const roleAt = ({ instance }: Testbed, site: readonly NodeId[]): string =>
  roleOf(instance.node(site.at(-1) as NodeId));

const hasSeveralRoles = (testbed: Testbed, sites: Sites): boolean =>
  new Set(sites.map((site) => roleAt(testbed, site))).size > 1;

/** Whether the sites are undeclared, and take the regions one after another. */
const isFreeRound = ({ system, positions }: Testbed): boolean =>
  system.benchmark?.sites === undefined && positions.every((position, at) => position === at);

/** Whether a server has left its place in the list of nodes, or that list has decided which role is in which region. */
export function needsLayout(testbed: Testbed): boolean {
  const { instance, sites, deployment } = testbed;
  const places = sites.map((site) => instance.node(site.at(-1) as NodeId).index);
  return (
    new Set(deployment.regions).size > 1 &&
    isFreeRound(testbed) &&
    (places.some((place, at) => place < (places[at - 1] ?? 0)) ||
      hasSeveralRoles(testbed, sites.slice(1)))
  );
}

/** Each role that has a site at this one's position moves that to its front, so that the first region keeps all roles. */
function withFirst(testbed: Testbed, site: number): Testbed {
  const moved = <T>(list: readonly T[]): readonly T[] => [
    list[site] as T,
    ...list.toSpliced(site, 1),
  ];
  const own = testbed.positions[site] ?? 0;
  const positions = testbed.positions.map((one, at, all) =>
    one === own ? 0 : one < own && all[at + own - one] === own ? one + 1 : one,
  );
  return { ...testbed, sites: moved(testbed.sites), positions: moved(positions) };
}

/** A caller that leads, or that runs the only transaction, is a coordinator. It fails with the first site. */
export function withCallerPlaced(testbed: Testbed): Testbed {
  const { system, sites, clients, callers, leader, isOnce, startUpMs } = testbed;
  const isTransaction = system.benchmark?.once === true || startUpMs === 0;
  const node = nodeOfAddress(callers[0] ?? '');
  const isCoordinator =
    leader === undefined ? isOnce && (isTransaction || clients.length === 1) : leader === node;
  if (!isCoordinator || !clients.includes(node)) return testbed;
  const placed = { ...testbed, clients: clients.filter((client) => client !== node) };
  // A primary that takes the requests itself is the node that its backups lack.
  if (leader === node && sites.length < testbed.deployment.nodes)
    return {
      ...placed,
      sites: [[node], ...sites],
      positions: [0, ...testbed.positions.map((one) => one + 1)],
    };
  return {
    ...placed,
    ...(leader === undefined && { coordinator: node }),
    sites: sites.with(0, [node, ...(sites[0] ?? [])]),
  };
}
