/** Finds majorities of live servers that are connected in both directions. */

import type { Address } from '../../../model/machine/effects.ts';
import type { RaftView } from './observer.ts';
import { isServer, liveServers } from './observer.ts';

/** Whether two nodes are connected in both directions. */
export function reaches(view: RaftView, a: Address, b: Address): boolean {
  return a === b || (view.isConnected(a, b) && view.isConnected(b, a));
}

/** The live servers that this one reaches, including itself. */
export const serversReachedBy = (view: RaftView, server: Address): readonly Address[] =>
  liveServers(view)
    .map(({ address }) => address)
    .filter((other) => reaches(view, server, other));

/** A majority of servers that are up and all reach each other, if there is one. */
export function quorumOf(view: RaftView): readonly Address[] | undefined {
  const servers = view.all.filter(({ address }) => isServer(address)).length;
  return findQuorum(view, ({ length }) => 2 * length > servers);
}

/** A set of live, mutually connected servers that satisfies `isEnough`, if there is one. */
export function findQuorum(
  view: RaftView,
  isEnough: (servers: readonly Address[]) => boolean,
): readonly Address[] | undefined {
  const servers = view.all.filter(({ address, up }) => up && isServer(address));
  return findClique(
    view,
    [],
    servers.map(({ address }) => address),
    isEnough,
  );
}

/** A maximal clique that contains `chosen`, is extended only from `rest`, and satisfies `isEnough`. */
function findClique(
  view: RaftView,
  chosen: readonly Address[],
  rest: readonly Address[],
  isEnough: (servers: readonly Address[]) => boolean,
): readonly Address[] | undefined {
  if (!isEnough([...chosen, ...rest])) return undefined;
  const [next, ...others] = rest;
  if (next === undefined) return chosen;
  const neighbours = others.filter((other) => reaches(view, next, other));
  return (
    findClique(view, [...chosen, next], neighbours, isEnough) ??
    (neighbours.length === others.length ? undefined : findClique(view, chosen, others, isEnough))
  );
}
/** A client or an administrator. */
export const isRequester = (address: Address): boolean => /^[ac]\d+$/.test(address);
export const isClient = (address: Address): boolean => /^c\d+$/.test(address);
