/** Whether each client has keys of its own that choose its servers. No single client then stands for the others. */
import { type Address, nodeOfAddress } from '../../model/machine/effects.ts';
import type { Seed } from '../../simulator/kernel/random.ts';
import { estimate } from '../../statistics/estimate.ts';
import { periodOf } from './caller-period.ts';
import { maxClients, rolesOf, withClients } from './callers.ts';
import { followRequests, type Hop, hops, routesAt, serversAt } from './follow-requests.ts';
import { homesOf } from './home-sites.ts';
import { withHomedClients } from './homed-clients.ts';
import {
  areCallersServers,
  lapOf,
  type OwnKeys,
  siteIn,
  type Testbed,
  turnSizeOf,
} from './testbed.ts';

/** So many keys hardly ever all belong to one server. */
const trial = { clients: 24, rounds: 12, laterClients: 6 };

/** A random choice of servers passes for keys about once in a thousand tests, which costs only time. */
const confidence = 0.998;

const maxGroups = 10;

/** The keys that the clients have together, the most that a trial finds for one, and the warm-up for keys without a period. */
const keyCounts = { inAll: 200, mostPerClient: 100, assumed: 10 };

/** The requests that each server gets from a caller. */
type Counts = ReadonlyMap<Address, number>;

/**
 * The result is undefined unless callers with the same home, or with none, differ more from each other than from
 * themselves in another run. So it is if each has so many hashed keys that a long run samples them well.
 */
export function ownKeysOf(given: Testbed): OwnKeys | undefined {
  const few = withClients(given, trial.clients);
  if (few.callers.length < 2 || areCallersServers(few)) return undefined;
  const most = withClients(given, maxClients);
  const peersIn = (testbed: Testbed) => {
    const homes = homesOf(most).size > 0 ? homesOf(testbed) : undefined;
    return [...Map.groupBy(testbed.callers, (one) => homes?.get(nodeOfAddress(one))).values()];
  };
  const pairs = peersIn(few).flatMap((peers) =>
    peers.map((own, at) => [own, peers.at(at - 1) as Address] as const),
  );
  const [seed = 1, otherSeed = 2] = given.seeds;
  const first = countsIn(few, seed);
  const unequal = hops.filter((hop) =>
    pairs.some(([own, peer]) => distance(first(own, hop), first(peer, hop), 1) > 0),
  );
  if (unequal.length === 0) return undefined;
  const second = countsIn(few, otherSeed);
  const keyed = unequal.filter((hop) => {
    const between = (a: Address, b: Address) => distance(first(a, hop), second(b, hop));
    const excess = pairs.map(([own, peer]) => between(own, peer) - between(own, own));
    return (
      pairs.every(([own]) => between(own, own) === 0) ||
      (estimate(excess, confidence)?.low ?? 0) > 0
    );
  });
  if (keyed.length === 0) return undefined;
  const gapOf = ([a, b]: readonly [Address, Address]): number =>
    Math.max(...keyed.map((hop) => distance(first(a, hop), first(b, hop))));
  const unlike = new Set(pairs.toSorted((a, b) => gapOf(b) - gapOf(a)).flat());
  const routes = laterRoutesOf(
    { ...few, callers: [...unlike].slice(0, trial.laterClients) },
    keyed,
  );
  // Callers also differ in the misses of a cache that they share, but only while it is cold.
  if (routes.length === 0) return undefined;
  const period = keyPeriodOf(routes);
  if (period === undefined && given.isHashed) return undefined;
  const clients = Math.max(
    maxGroups,
    Math.min(maxClients, Math.ceil(keyCounts.inAll / (period ?? 1))),
  );
  const rounds = (period ?? keyCounts.assumed) - 1;
  const sample = withHomedClients(
    { ...given, ownKeys: { clients, rounds, extremes: [] } },
    clients,
  );
  const all = countsIn(sample, seed);
  const extremes = peersIn(sample).flatMap((peers) =>
    keyed.flatMap((hop) =>
      [...new Set(peers.flatMap((one) => [...all(one, hop).keys()]))].map((server) => {
        const usesOf = (caller: Address): number => all(caller, hop).get(server) ?? 0;
        return peers.reduce((a, b) => (usesOf(b) > usesOf(a) ? b : a));
      }),
    ),
  );
  return { clients, rounds, extremes: [...new Set(extremes)] };
}

/** For each hop that varies, the servers of each caller's rounds. */
type Routes = readonly (readonly (readonly string[])[])[];

/** A caller that looks up the server of each key takes other routes in its first pass, so that is left out. */
function laterRoutesOf(testbed: Testbed, keyed: readonly Hop[]): Routes {
  const most = keyCounts.mostPerClient;
  const requests = followRequests(testbed, testbed.seeds[0] ?? 1, 2.5 * most * lapOf(testbed));
  const rounds = [...Map.groupBy(requests, ({ process }) => process)].map(([caller, own]) =>
    own.filter((_, at) => at % turnSizeOf(testbed, caller) === 0).slice(most),
  );
  return keyed
    .map((hop) => rounds.map((own) => routesAt(testbed, own, hop)))
    .filter((byCaller) => new Set(byCaller.flat()).size > 1);
}

/** The keys of one caller can all belong to one server, which hides their number. So this is the longest period of several. */
function keyPeriodOf(routes: Routes): number | undefined {
  const periods = (routes[0] ?? []).map((_, caller) => {
    const found = routes.flatMap(
      (hop) => periodOf(hop[caller] ?? [], keyCounts.mostPerClient) ?? [],
    );
    return found.length > 0 ? Math.max(...found) : Infinity;
  });
  return periods.includes(Infinity) ? undefined : Math.max(...periods);
}

/** Leaves out the warm-up, in which a caller may still look for its server. */
function countsIn(testbed: Testbed, seed: Seed): (caller: Address, hop: Hop) => Counts {
  const count = trial.rounds * lapOf(testbed);
  const byCaller = Map.groupBy(
    followRequests(testbed, seed, count).slice(-count),
    (one) => one.process,
  );
  return (caller, hop) => {
    const used = (byCaller.get(caller) ?? []).flatMap((request) =>
      serversAt(testbed, request, hop),
    );
    return new Map([...Map.groupBy(used, String)].map(([server, { length }]) => [server, length]));
  };
}

/** Callers that go round the servers differ by one request where a run ends, so such a `tolerance` makes them equal. */
const distance = (a: Counts, b: Counts, tolerance = 0): number =>
  [...new Set([...a.keys(), ...b.keys()])]
    .map((server) => Math.abs((a.get(server) ?? 0) - (b.get(server) ?? 0)))
    .reduce((sum, gap) => sum + Math.max(0, gap - tolerance), 0);

/** Groups of callers with like shares of each role and site. Their spread shows how much other keys would change a figure. */
export function callerGroupsOf(testbed: Testbed): readonly (readonly Address[])[] {
  const siteOf = siteIn(testbed);
  const sorted = rolesOf(testbed).flatMap((role) => [...Map.groupBy(role, siteOf).values()].flat());
  return [...Map.groupBy(sorted, (one) => sorted.indexOf(one) % maxGroups).values()];
}
