/**
 * The termination protocol as pure functions: which site leads after a failure, and which decides after a total failure
 * (Skeen 1981, 1983; Bernstein, Hadzilacos and Goodman 1987, section 7.5).
 */
import type { Address } from '../../../model/machine/effects.ts';
import type { Membership } from './messages.ts';

/** The participants, in the order in which they are elected. */
export interface Sites {
  readonly coordinator: Address;
  readonly participants: readonly Address[];
}

/** Epoch 0 belongs to the first coordinator; later epochs are assigned to the participants round-robin. */
export function leaderOf({ coordinator, participants }: Sites, epoch: number): Address {
  if (epoch === 0) return coordinator;
  return participants[(epoch - 1) % participants.length] as Address;
}

/**
 * Removes a failed site from the UP set. If the failed site was the coordinator, the epoch advances to the next one
 * whose leader is in the set. There is always such an epoch, since a site never removes itself.
 */
export function withoutSite(sites: Sites, { epoch, up }: Membership, failed: Address): Membership {
  const remaining = up.filter((site) => site !== failed);
  if (failed !== leaderOf(sites, epoch)) return { epoch, up: remaining };
  if (!sites.participants.some((site) => remaining.includes(site)))
    throw new Error('invariant broken: a site has removed itself from its UP set');
  let next = epoch + 1;
  while (!remaining.includes(leaderOf(sites, next))) next += 1;
  return { epoch: next, up: remaining };
}

/** Merges the site's epoch and UP set with those of a coordinator of the same or a later epoch. */
export function mergeMembership(local: Membership, received: Membership): Membership {
  return { epoch: received.epoch, up: local.up.filter((site) => received.up.includes(site)) };
}

/** The recovered states of the sites that have restarted. */
export type RecoveredSites = Readonly<Record<Address, Membership>>;

/**
 * After a total failure: the site that may decide from its own log. Undefined until the recovered sites include every
 * site that may have been the last to fail (Skeen 1983). It is the site with the highest epoch, preferably that epoch's
 * coordinator. Its state shows any decision that was made, and every later set of recovered sites selects the same
 * site.
 */
export function lastSiteToFail(sites: Sites, recovered: RecoveredSites): Address | undefined {
  const allSites = [sites.coordinator, ...sites.participants];
  const restarted = allSites.filter((site) => recovered[site] !== undefined);
  const membershipOf = (site: Address): Membership => recovered[site] as Membership;
  const maybeLast = allSites.filter((site) =>
    restarted.every((restartedSite) => membershipOf(restartedSite).up.includes(site)),
  );
  if (!maybeLast.every((site) => restarted.includes(site))) return undefined;
  const highest = Math.max(...restarted.map((site) => membershipOf(site).epoch));
  const latest = restarted.filter((site) => membershipOf(site).epoch === highest);
  const leader = leaderOf(sites, highest);
  return latest.includes(leader) ? leader : latest[0];
}
