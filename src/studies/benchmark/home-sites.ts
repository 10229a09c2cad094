/** The server that each client turns to, such as the replica from which it reads. */
import { memoize } from '../../model/data/memoize.ts';
import { type NodeId, nodeOfAddress } from '../../model/machine/effects.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { type FollowedRequest, followRequests } from './follow-requests.ts';
import { lapOf, siteIn, type Testbed } from './testbed.ts';

type Homes = ReadonlyMap<NodeId, number>;

/** The laps of the clients that tell a home from a server which a key or chance has chosen. */
export const confirmingLaps = 4;

const knownHomes = memoize((_: AnySystem) => new Map<string, Homes>());

/**
 * The site that a client asks in all its requests, and others do not. That is for the most frequent operation in
 * which the clients differ. Empty if there is none.
 */
export function homesOf(testbed: Testbed): Homes {
  const { system, sites, callers, mix, cycle, roundFields, operation } = testbed;
  // `deploy` copies the system, so its testbeds differ only in these.
  const requests = mix ? [...mix.shares] : (cycle ?? operation(callers[0] ?? '', 0, 0).type);
  const key = JSON.stringify([sites, callers, requests, roundFields !== undefined]);
  const known = knownHomes(system);
  if (!known.has(key)) known.set(key, findHomes(testbed));
  return known.get(key) as Homes;
}

function findHomes({ judge: _, fired: __, ...given }: Testbed): Homes {
  if (given.callers.length < 2) return new Map();
  const testbed = { ...given, callerPeriod: 1 };
  const [seed = 1, otherSeed = 2] = testbed.seeds;
  const warmUp = followRequests(testbed, seed, 0);
  if (homesIn(testbed, warmUp).size === 0) return new Map();
  const laps = confirmingLaps * (testbed.mix?.shares.size ?? 1);
  const later = followRequests(testbed, otherSeed, laps * lapOf(testbed));
  return homesIn(testbed, [...warmUp, ...later]);
}

function homesIn(testbed: Testbed, requests: readonly FollowedRequest[]): Homes {
  const siteOf = siteIn(testbed);
  const types = [...new Set(requests.map(({ operation }) => operation.type))].sort();
  const shareOf = (type: string): number => testbed.mix?.shares.get(type) ?? 0;
  const byType = types
    .sort((a, b) => shareOf(b) - shareOf(a))
    .map((type): Homes => {
      const own = requests
        .filter(({ operation }) => operation.type === type)
        .map(({ process, sent, awaited }) => ({
          node: nodeOfAddress(process),
          asked: sent.slice(0, awaited).map(({ to }) => siteOf(to)),
        }))
        .filter(({ asked }) => asked.length > 0);
      const always = new Map<NodeId, readonly number[]>();
      for (const { node, asked } of own)
        always.set(
          node,
          (always.get(node) ?? asked).filter((site) => asked.includes(site)),
        );
      const lists = [...always.values()];
      const ownSites = testbed.sites
        .map((_, site) => site)
        .filter((site) => lists.some((sites) => !sites.includes(site)));
      const isOwn = (site: number): boolean => ownSites.includes(site);
      // Among many clients with several keys, some stay on one shard by chance. With two shards, that can be half of them.
      const roaming = own.filter(
        ({ node, asked }) => asked.some(isOwn) && !always.get(node)?.some(isOwn),
      );
      if (
        2 * lists.filter((sites) => sites.some(isOwn)).length < lists.length ||
        10 * new Set(roaming.map(({ node }) => node)).size > lists.length
      )
        return new Map();
      return new Map(
        [...always]
          .filter(([, { length }]) => length > 0)
          .map(([node, sites]) => [node, sites.find(isOwn) ?? (sites[0] as number)]),
      );
    });
  return byType.find((homes) => new Set(homes.values()).size > 1) ?? new Map();
}
