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
      const always = new Map<NodeId, readonly number[]>();
      for (const { process, operation, sent, awaited } of requests) {
        const asked = sent.slice(0, awaited).map(({ to }) => siteOf(to));
        if (operation.type !== type || asked.length === 0) continue;
        const earlier = always.get(nodeOfAddress(process)) ?? asked;
        always.set(
          nodeOfAddress(process),
          earlier.filter((site) => asked.includes(site)),
        );
      }
      const lists = [...always.values()];
      const isOwn = (site: number): boolean => lists.some((sites) => !sites.includes(site));
      // Among many clients that draw their keys, a few stay on one shard by chance.
      if (2 * lists.filter((sites) => sites.some(isOwn)).length < lists.length) return new Map();
      return new Map(
        [...always]
          .filter(([, { length }]) => length > 0)
          .map(([node, sites]) => [node, sites.find(isOwn) ?? (sites[0] as number)]),
      );
    });
  return byType.find((homes) => new Set(homes.values()).size > 1) ?? new Map();
}
