/** Whether each client has a few keys of its own that choose its servers. A run then samples only as many keys as it has clients. */
import { groupBy } from '../../model/data/group-by.ts';
import { type Address, nodeOfAddress } from '../../model/machine/effects.ts';
import { periodOf, roundsByCaller } from './caller-period.ts';
import { maxClients, withClients } from './callers.ts';
import { type FollowedRequest, followRequests } from './follow-requests.ts';
import { homesOf } from './home-sites.ts';
import { areCallersServers, type Testbed, turnSizeOf } from './testbed.ts';

/** So many keys hardly ever all belong to one server. */
const trialClients = 12;

/** The difference between two clients in the share of a route that the end of a trial run cannot explain. */
const clearShare = 0.1;

/** Clients with the same home, or with none, repeat different routes. Clients whose number is fixed are no sample. */
export function hasOwnKeys(given: Testbed): boolean {
  const testbed = withClients(given, trialClients);
  if (areCallersServers(testbed) || testbed.callers.length <= withClients(given, 1).callers.length)
    return false;
  const homes = homesOf(withClients(given, maxClients)).size > 0 ? homesOf(testbed) : undefined;
  const peers = [...groupBy(testbed.callers, (one) => homes?.get(nodeOfAddress(one))).values()];
  const servers = testbed.sites.flat();
  const routeOf = ({ receiver, relay, lastReceiver }: FollowedRequest): string =>
    [receiver, relay, lastReceiver]
      .filter((one) => servers.includes(nodeOfAddress(one ?? '')))
      .join();
  const differ = (routesOf: (caller: Address) => readonly string[]): boolean =>
    peers.some((callers) =>
      differInShares(callers.map(routesOf).filter(({ length }) => length > 0)),
    );
  const [seed = 1] = testbed.seeds;
  const warmUp = groupBy(followRequests(testbed, seed, 0), ({ process }) => process);
  if (
    !differ(
      (caller) => warmUp.get(caller)?.slice(0, turnSizeOf(testbed, caller)).map(routeOf) ?? [],
    )
  )
    return false;
  const rounds = roundsByCaller(testbed, seed);
  return differ((caller) => {
    const routes = (rounds.get(caller) ?? []).map(routeOf).filter(Boolean);
    return periodOf(routes) === undefined ? [] : routes;
  });
}

const differInShares = (lists: readonly (readonly string[])[]): boolean =>
  [...new Set(lists.flat())].some((route) => {
    const shares = lists.map((list) => list.filter((one) => one === route).length / list.length);
    return Math.max(...shares) - Math.min(...shares) > clearShare;
  });
