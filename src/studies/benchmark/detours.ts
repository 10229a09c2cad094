/** If servers take the requests themselves: which of them forward or refuse one. */
import { type Address, nodeOfAddress } from '../../model/machine/effects.ts';
import { estimate } from '../../statistics/estimate.ts';
import { poolsOf } from './callers.ts';
import { countWork, type Work } from './count-work.ts';
import { clearLead, meanOf } from './steady-state.ts';
import { areCallersServers, isLocal, type Testbed } from './testbed.ts';
import type { TimedRequest } from './time-requests.ts';

/** The hashed keys of fewer requests can all belong to one server. */
export const trialRequests = 20;

/**
 * The servers that refuse the operation, or at which it is always slower or needs a message more than at another.
 * If it fails everywhere, as a read can before the first write, only a declared leader tells them apart.
 */
export function detoursOf(testbed: Testbed): readonly Address[] {
  const servers = serversOf(testbed);
  const costs = costsOf(servers.map((caller) => ({ ...testbed, callers: [caller] })));
  const direct = costs
    .filter(
      (own) => !costs.some((one) => isFaster(one, own) || (saves(one, own) && !isFaster(own, one))),
    )
    .map(({ caller }) => caller);
  const leading = servers.filter((server) => nodeOfAddress(server) === testbed.leader);
  const kept = [direct, leading].find(({ length }) => length > 0) ?? servers;
  return servers.filter((server) => !kept.includes(server));
}

/** The network of a trial has no jitter, so any gap beyond rounding is a hop or an fsync. */
const isFaster = (a: Work, b: Work): boolean =>
  Math.max(...a.latenciesMs) + 0.001 < Math.min(...b.latenciesMs);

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

/** Whether an operation is clearly faster at one of the callers that share it, as a read is where no write invalidates it. */
export function hasFasterCaller(runs: readonly (readonly TimedRequest[])[]): boolean {
  const routes = Map.groupBy(runs.flat(), ({ type, process }) => `${type} ${process}`);
  return [...routes.values()].some(([route]) => {
    const gainsMs = runs.flatMap((run) => {
      const all = run.filter(({ type, ms }) => type === route?.type && ms < Infinity);
      const own = all.filter(({ process }) => process === route?.process);
      return own.length > 0 ? meanMsOf(all) - clearLead * meanMsOf(own) : [];
    });
    return (estimate(gainsMs, 0.99)?.low ?? 0) > 0;
  });
}

const meanMsOf = (requests: readonly TimedRequest[]): number =>
  meanOf(requests.map(({ ms }) => ms));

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
