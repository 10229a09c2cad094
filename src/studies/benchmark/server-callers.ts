/** If servers take the requests themselves: which of them refuse one, and which is asked without load. */
import { type Address, nodeOfAddress } from '../../model/machine/effects.ts';
import { estimate } from '../../statistics/estimate.ts';
import { poolsOf } from './callers.ts';
import { countWork, type Work } from './count-work.ts';
import { clearLead, meanOf } from './steady-state.ts';
import { areCallersServers, isLocal, type Testbed } from './testbed.ts';
import type { TimedRequest } from './time-requests.ts';

/** The hashed keys of fewer requests can all belong to one server. */
export const trialRequests = 20;

/** The servers among which there is a choice. */
export function serversOf(testbed: Testbed): readonly Address[] {
  const isServer = (caller: Address) => areCallersServers({ ...testbed, callers: [caller] });
  const declaring = areCallersServers(testbed) ? new Set(poolsOf(testbed).flat()) : [];
  const servers = [...declaring].filter(isServer);
  return servers.length > 1 ? servers : [];
}

/** The servers at which the operation never succeeds, unless that is all of them, as for a read before the first write. */
export function refusersOf(testbed: Testbed): readonly Address[] {
  const accepting = acceptingOf(testbed).map(({ caller }) => caller);
  return accepting.length > 0 ? serversOf(testbed).filter((one) => !accepting.includes(one)) : [];
}

const acceptingOf = (testbed: Testbed) =>
  costsOf(serversOf(testbed).map((caller) => ({ ...testbed, callers: [caller] })));

/** The caller accepts a single request, since a refusal says nothing about its cost. */
export function withAcceptingCaller(testbed: Testbed): Testbed {
  const refusers = refusersOf({ ...testbed, isOnce: true });
  const caller = [...testbed.callers, ...serversOf(testbed)].find((one) => !refusers.includes(one));
  return { ...testbed, callers: [caller as Address] };
}

/** The leader, or else the servers that no other beats by a message or, at the same cost, by a hop. Those that refuse are left out. */
export function directServersOf(testbed: Testbed): readonly Address[] {
  const costs = acceptingOf(testbed);
  const leading = costs.filter(({ caller }) => nodeOfAddress(caller) === testbed.leader);
  const beats = (a: Work, b: Work): boolean => saves(a, b) || (!saves(b, a) && isFaster(a, b));
  const direct =
    leading.length > 0 ? leading : costs.filter((b) => !costs.some((a) => beats(a, b)));
  return direct.map(({ caller }) => caller);
}

/** The network of a trial has no jitter, so any gap beyond rounding is a hop or an fsync. */
const isFaster = (a: Work, b: Work): boolean =>
  Math.max(...a.latenciesMs) + 0.001 < Math.min(...b.latenciesMs);

/** The caller is one of the `direct` servers, and that of the first site if possible. */
export function withDirectCaller(testbed: Testbed, direct = directServersOf(testbed)): Testbed {
  const servers = direct.length > 0 ? direct : serversOf(testbed);
  const caller = servers.find((server) => isLocal(testbed, server)) ?? servers[0];
  return caller === undefined ? testbed : { ...testbed, callers: [caller] };
}

/**
 * Whether an operation is clearly faster at one of the callers that share it, as at a primary. Each run can elect another,
 * so its first half selects that caller, and its second half gives the gain.
 */
export function hasFasterCaller(runs: readonly (readonly TimedRequest[])[]): boolean {
  const meanMsOf = (some: readonly TimedRequest[]): number => meanOf(some.map(({ ms }) => ms));
  return [...new Set(runs.flat().map(({ type }) => type))].some((name) => {
    const gainsMs = runs.flatMap((run) => {
      const all = run.filter(({ type, ms }) => type === name && ms < Infinity);
      const [early, late] = [all.slice(0, all.length / 2), all.slice(all.length / 2)];
      const [best] = [...Map.groupBy(early, ({ process }) => process)].sort(
        ([, a], [, b]) => meanMsOf(a) - meanMsOf(b),
      );
      const own = late.filter(({ process }) => process === best?.[0]);
      return own.length > 0 ? meanMsOf(late) - clearLead * meanMsOf(own) : [];
    });
    return (estimate(gainsMs)?.low ?? 0) > 0;
  });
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
