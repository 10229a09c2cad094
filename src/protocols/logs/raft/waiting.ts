/**
 * Classifies the end of a Raft run. It is legitimately blocked if the waiting processes reach no server that leads, or
 * could lead, a majority, or reach only leaders that are repeatedly deposed. If they reach a stable leader and still
 * wait, the run is stuck.
 */
import type { Address } from '../../../model/machine/effects.ts';
import { exhaustedBound } from './bounds.ts';
import { electionGuards } from './core/election.ts';
import { isAtLeastAsUpToDate, lastPosition } from './core/log.ts';
import { type LiveServer, liveServers, type RaftView, serversOf } from './observer.ts';
import { isClient, quorumOf, reaches } from './quorum.ts';

const waitingClients = ({ all }: RaftView): readonly Address[] =>
  all
    .filter((one) => isClient(one.address) && one.up && !one.in('idle'))
    .map(({ address }) => address);

/**
 * Servers that have not applied a command that another live server has. No-ops are ignored: while leaders change, some
 * server always lacks the last one.
 */
export function laggards(view: RaftView): readonly Address[] {
  const live = liveServers(view);
  const maxApplied = Math.max(0, ...live.map(({ context }) => context.applied));
  let last = maxApplied;
  while (last > 0 && view.observed.entries[last]?.command === null) last -= 1;
  return live.filter(({ context }) => context.applied < last).map(({ address }) => address);
}

/**
 * Every live client has its responses, and all servers have applied the same commands. Without clients, some entry has
 * been committed.
 */
export function settled(view: RaftView): boolean {
  if (waitingClients(view).length > 0 || laggards(view).length > 0) return false;
  const hasClients = view.all.some(({ address }) => isClient(address));
  return hasClients || Object.keys(view.observed.entries).length > 0;
}

/** Why no client can get a response; undefined if one can. */
export function blocked(view: RaftView): string | undefined {
  const bound = exhaustedBound(liveServers(view));
  return bound !== undefined && quorumOf(view) !== undefined
    ? bound
    : (blockingFault(view) ?? bound);
}

function blockingFault(view: RaftView): string | undefined {
  const progressing = serversThatCanProgress(view);
  if (progressing.length === 0) {
    if (quorumOf(view) !== undefined) return 'no server that could be elected reaches a majority';
    const down = serversOf(view).filter(({ up }) => !up);
    const names = down.map(({ address }) => address).join(', ');
    const reason = down.length === 0 ? '' : `; ${names} ${down.length === 1 ? 'is' : 'are'} down`;
    return `no majority of the servers is up and connected${reason}`;
  }
  const clients = waitingClients(view);
  // A client that reaches servers but gets no response keeps retrying, so some server always lacks the last command.
  const isBusy = clients.some((client) =>
    liveServers(view).some(({ address }) => view.isConnected(client, address)),
  );
  const waiting = [...clients, ...(isBusy ? [] : laggards(view))];
  if (waiting.length === 0) return undefined;
  const reachable = progressing.filter((other) => waiting.some((one) => reaches(view, one, other)));
  const disruptors = reachable.map((one) => disruptiveServer(view, one));
  if (reachable.length > 0)
    return disruptors.includes(undefined)
      ? undefined
      : `${disruptors[0]} is partly disconnected, and deposes leaders with ever higher terms`;
  const verb = waiting.length === 1 ? 'reaches' : 'reach';
  return `${waiting.join(', ')} ${verb} no leader of a majority`;
}

/** Leaders that reach a majority, and servers without a leader that can be elected. */
function serversThatCanProgress(view: RaftView): readonly Address[] {
  const live = liveServers(view);
  const needed = Math.floor(serversOf(view).length / 2) + 1;
  const leading = live.filter((one) => one.in('leader'));
  const reached = (one: LiveServer): readonly LiveServer[] =>
    live.filter(({ address }) => reaches(view, one.address, address));
  const hasMajority = (one: LiveServer): boolean => reached(one).length >= needed;
  /**
   * Whether the server can win an election within the term bound: it reaches a majority whose logs are not ahead
   * (5.4.1).
   */
  const isElectable = (one: LiveServer): boolean =>
    one.context.term < one.context.lastTerm &&
    // With PreVote a failed election does not raise the term, so a server that may not be a candidate in the next term
    // never can.
    (!one.context.preVote || electionGuards.mayStand(one)) &&
    reached(one).filter(({ context: { log } }) =>
      isAtLeastAsUpToDate(lastPosition(one.context.log), lastPosition(log)),
    ).length >= needed;
  /** Heartbeats suppress elections even if the leader gets no responses, unless it uses CheckQuorum (6.2). */
  const isSuppressed = (one: LiveServer): boolean =>
    leading.some(
      (other) =>
        other !== one &&
        view.isConnected(other.address, one.address) &&
        other.context.term >= one.context.term &&
        (hasMajority(other) || !other.context.checkQuorum),
    );
  return live
    .filter((one) => (one.in('leader') ? hasMajority(one) : isElectable(one)) && !isSuppressed(one))
    .map(({ address }) => address);
}

/**
 * A server that cannot hear this leader, but whose higher terms reach it directly or through another server. It deposes
 * the leader repeatedly, possibly before anything is committed (Howard and Abraham 2020). PreVote, CheckQuorum and
 * leases each prevent this.
 */
function disruptiveServer(view: RaftView, leader: Address): Address | undefined {
  const live = liveServers(view);
  const canSend = (from: Address, to: Address): boolean =>
    from === to || view.isConnected(from, to);
  const isDisruptive = ({ address, context }: LiveServer): boolean =>
    !context.preVote &&
    !context.checkQuorum &&
    context.leaseMs === 0 &&
    !canSend(leader, address) &&
    live.some((other) => canSend(address, other.address) && reaches(view, other.address, leader));
  return live.find(isDisruptive)?.address;
}
