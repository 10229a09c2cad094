/** When a run with membership changes has settled, and when it is legitimately blocked. */
import type { Address } from '../../../../model/machine/effects.ts';
import { exhaustedBound } from '../bounds.ts';
import { liveServers, type RaftView, serversOf } from '../observer.ts';
import { isRequester, reaches } from '../quorum.ts';
import { laggards } from '../waiting.ts';
import { isVoter } from './configuration.ts';
import { appliedConfiguration, quorumOfAll } from './properties.ts';
import { membershipGuards } from './single-server.ts';

/**
 * All clients and the administrator have their responses, and every live voter has caught up. Without clients, some
 * entry has been committed.
 */
export function settled(view: RaftView): boolean {
  const { all, observed } = view;
  const requesters = all.filter(({ address }) => isRequester(address));
  if (requesters.length === 0) return Object.keys(observed.entries).length > 0;
  if (requesters.some((requester) => requester.up && !requester.in('idle'))) return false;
  const { voters } = appliedConfiguration(view);
  return !laggards(view).some((server) => isVoter(voters, server));
}

/** Why the run is blocked: no quorum of the configurations in force, or a node partitioned from a server. */
export function blocked(view: RaftView): string | undefined {
  const down = serversOf(view).filter(({ up }) => !up);
  const live = liveServers(view).map(({ address }) => address);
  const quorum = quorumOfAll(view);
  if (quorum === undefined) {
    const names = down.map(({ address }) => address).join(', ');
    const reason = down.length === 0 ? '' : `; ${names} ${down.length === 1 ? 'is' : 'are'} down`;
    return `no quorum of the configurations in force is up and connected${reason}`;
  }
  const up = view.all.filter((process) => process.up);
  // To a waiting client, a server without any link is the same as one that is down.
  const isRequesterWaiting = up.some((one) => isRequester(one.address) && !one.in('idle'));
  const isIsolated = (server: Address): boolean =>
    up.every(
      ({ address }) =>
        address === server ||
        !(view.isConnected(address, server) || view.isConnected(server, address)),
    );
  const isolated = live.filter(isIsolated);
  // A lone server can be a quorum, and then the client is the one that is cut off.
  const hasQuorum = !quorum.some((server) => isolated.includes(server));
  const absent = isRequesterWaiting && hasQuorum ? isolated : [];
  const present = live.filter((server) => !absent.includes(server));
  const cutOff = up.find(
    ({ address }) =>
      !absent.includes(address) && !present.every((server) => reaches(view, address, server)),
  );
  if (cutOff !== undefined) return `${cutOff.address} does not reach every server`;
  const bound = exhaustedBound(liveServers(view));
  if (bound !== undefined) return bound;
  const removed = disruptiveServer(view);
  return removed === undefined
    ? undefined
    : `${removed} does not know that it was removed and forces out leaders by ever higher terms`;
}

/**
 * Finds a removed server that does not know of its removal and disrupts the cluster (4.2.3). PreVote or CheckQuorum
 * prevents this.
 */
function disruptiveServer(view: RaftView): Address | undefined {
  const { preVote, checkQuorum } = view.parameters;
  if (preVote === true || checkQuorum === true) return undefined;
  const { voters } = appliedConfiguration(view);
  return liveServers(view).find(
    ({ address, context }) =>
      !isVoter(voters, address) && membershipGuards.isElectable({ context }),
  )?.address;
}
