/** If servers take the requests themselves: which of them forward or refuse one. No name or declaration decides that. */
import type { Address } from '../../model/machine/effects.ts';
import { poolsOf } from './callers.ts';
import { countWork, type Work } from './count-work.ts';
import { areCallersServers, isLocal, type Testbed } from './testbed.ts';

/** The hashed keys of fewer requests can all belong to one server. */
export const trialRequests = 20;

/** The servers that refuse the operation, or need a message more for it than another. Empty if none accepts it. */
export function detoursOf(testbed: Testbed): readonly Address[] {
  const servers = serversOf(testbed);
  const [best, ...rest] = costsOf(servers.map((caller) => ({ ...testbed, callers: [caller] })));
  if (best === undefined) return [];
  const direct = [best, ...rest.filter((one) => !saves(best, one))];
  return servers.filter((server) => direct.every(({ caller }) => caller !== server));
}

/** The caller is a server that makes no detour, and that of the first site if possible. */
export function withDirectCaller(testbed: Testbed): Testbed {
  const detours = detoursOf(testbed);
  const direct = serversOf(testbed).filter((server) => !detours.includes(server));
  const caller = direct.find((server) => isLocal(testbed, server)) ?? direct[0];
  return caller === undefined ? testbed : { ...testbed, callers: [caller], detours };
}

/** The caller is the first server that accepts a single request, since a refusal says nothing about its cost. */
export function withAcceptingCaller(testbed: Testbed): Testbed {
  const accepts = (caller: Address): boolean =>
    costsOf([{ ...testbed, isOnce: true, callers: [caller] }]).length > 0;
  const servers = serversOf(testbed);
  const caller = servers.length > 0 && [...new Set([...testbed.callers, ...servers])].find(accepts);
  return caller ? { ...testbed, callers: [caller] } : testbed;
}

/** The servers among which there is a choice. */
export function serversOf(testbed: Testbed): readonly Address[] {
  const isServer = (caller: Address): boolean =>
    areCallersServers({ ...testbed, callers: [caller] });
  const servers = areCallersServers(testbed) ? (poolsOf(testbed)[0] ?? []).filter(isServer) : [];
  return servers.length > 1 ? servers : [];
}

/** The callers whose requests succeed, those with the fewest messages first. */
export const costsOf = (testbeds: readonly Testbed[]) =>
  testbeds
    .map((one) => ({
      caller: one.callers[0] ?? '',
      ...countWork(one, one.isOnce ? 1 : trialRequests, one.seeds[0] ?? 1),
    }))
    .filter(({ successShare }) => successShare > 0)
    .sort((a, b) => a.messages - b.messages);

export const saves = (a: Pick<Work, 'messages'>, b: Pick<Work, 'messages'>): boolean =>
  a.messages + 1 <= b.messages;
