/**
 * Classifies the end of a Raft run. The run is legitimately blocked if the waiting processes cannot reach a current or
 * electable leader with a majority, or reach only leaders that are repeatedly deposed. If they reach a stable leader
 * and still wait, the run is stuck.
 */
import type { Address } from '../../../model/machine/effects.ts';
import { exhaustedBound } from './bounds.ts';
import { electionGuards } from './core/election.ts';
import { isAtLeastAsUpToDate, lastPosition } from './core/log.ts';
import { configurationOf } from './core/state.ts';
import { type ClockRates, isOutpaced } from './election-race.ts';
import { isQuorum } from './membership/configuration.ts';
import { membershipGuards } from './membership/single-server.ts';
import { type LiveServer, liveServers, type RaftView, serversOf } from './observer.ts';
import { isClient, quorumOf, reaches } from './quorum.ts';

const waitingClients = ({ all }: RaftView): readonly Address[] =>
  all
    .filter((client) => isClient(client.address) && client.up && !client.in('idle'))
    .map(({ address }) => address);

/**
 * Servers that have not applied a command that another live server has. No-op entries are ignored: during leader
 * changes, some server always lacks the latest no-op.
 */
export function laggards(view: RaftView): readonly Address[] {
  const live = liveServers(view);
  const maxApplied = Math.max(0, ...live.map(({ context }) => context.applied));
  let lastCommandIndex = maxApplied;
  while (lastCommandIndex > 0 && view.observed.entries[lastCommandIndex]?.command === null)
    lastCommandIndex -= 1;
  return live
    .filter(({ context }) => context.applied < lastCommandIndex)
    .map(({ address }) => address);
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

/**
 * The measure of progress: how far the lagging servers have caught up. Terms rise in a livelock too, and so do the logs
 * while a client retries.
 */
export function catchUp(view: RaftView): readonly number[] {
  const lagging = waitingClients(view).length > 0 ? [] : laggards(view);
  return liveServers(view)
    .filter(({ address }) => lagging.includes(address))
    .map(({ context }) => context.applied);
}

/** The reason why no client can get a response, or undefined if progress is possible. */
export function blocked(view: RaftView, clockRateOf?: ClockRates): string | undefined {
  const bound = exhaustedBound(liveServers(view));
  return bound !== undefined && quorumOf(view) !== undefined
    ? bound
    : (blockingFault(view, clockRateOf) ?? bound);
}

function blockingFault(view: RaftView, clockRateOf?: ClockRates): string | undefined {
  const progressing = serversThatCanProgress(view);
  if (progressing.length === 0) {
    if (quorumOf(view) !== undefined) return 'no server that could be elected reaches a majority';
    const down = serversOf(view).filter(({ up }) => !up);
    const names = down.map(({ address }) => address).join(', ');
    const reason = down.length === 0 ? '' : `; ${names} ${down.length === 1 ? 'is' : 'are'} down`;
    return `no majority of the servers is up and connected${reason}`;
  }
  const clients = waitingClients(view);
  // Ignore lagging servers while a client keeps retrying: each retry can append another command, so some server always
  // lags behind.
  const isClientRetrying = clients.some((client) =>
    liveServers(view).some(({ address }) => view.isConnected(client, address)),
  );
  const waiting = [...clients, ...(isClientRetrying ? [] : laggards(view))];
  if (waiting.length === 0) return undefined;
  const reachable = progressing.filter((server) =>
    waiting.some((waiter) => reaches(view, waiter, server)),
  );
  const disruptions = reachable.map((leader) => disruptionOf(view, leader, clockRateOf));
  if (reachable.length > 0) return disruptions.includes(undefined) ? undefined : disruptions[0];
  const verb = waiting.length === 1 ? 'reaches' : 'reach';
  return `${waiting.join(', ')} ${verb} no leader of a majority`;
}

/** The servers that lead a majority or can be elected to, and that no partly disconnected server disrupts. */
export const stableLeaders = (view: RaftView, clockRateOf?: ClockRates): readonly Address[] =>
  serversThatCanProgress(view).filter(
    (leader) => disruptionOf(view, leader, clockRateOf) === undefined,
  );

/** Leaders that reach a majority, and electable servers whose elections are not suppressed by a leader's heartbeats. */
function serversThatCanProgress(view: RaftView): readonly Address[] {
  const live = liveServers(view);
  const isMajorityFor = ({ context }: LiveServer, supporters: readonly LiveServer[]): boolean =>
    isQuorum(
      configurationOf(context).voters,
      supporters.map((one) => one.context.self),
    );
  const leaders = live.filter((server) => server.in('leader'));
  const reachableFrom = (server: LiveServer): readonly LiveServer[] =>
    live.filter(({ address }) => reaches(view, server.address, address));
  const hasMajority = (server: LiveServer): boolean => isMajorityFor(server, reachableFrom(server));
  const keepsLeading = (leader: LiveServer): boolean =>
    hasMajority(leader) || !leader.context.checkQuorum;
  /**
   * Whether the server can win an election within the term bound: it reaches a majority whose logs are not ahead
   * (5.4.1).
   */
  const isElectable = (server: LiveServer): boolean =>
    membershipGuards.isElectable(server) &&
    server.context.term < server.context.lastTerm &&
    // With PreVote a failed election does not raise the term, so a server that is not allowed to be a candidate in the
    // next term never becomes one.
    (!server.context.preVote || electionGuards.mayStand(server)) &&
    isMajorityFor(
      server,
      reachableFrom(server).filter(
        (voter) =>
          !isLoyal(voter) &&
          isAtLeastAsUpToDate(lastPosition(server.context.log), lastPosition(voter.context.log)),
      ),
    );
  /** Heartbeats suppress elections even if the leader gets no responses, unless it uses CheckQuorum (6.2). */
  const isSuppressed = (server: LiveServer): boolean =>
    leaders.some(
      (leader) =>
        leader !== server &&
        view.isConnected(leader.address, server.address) &&
        leader.context.term >= server.context.term &&
        keepsLeading(leader),
    );
  /**
   * With PreVote, CheckQuorum or a lease, a server that has a leader supports no candidate. Without CheckQuorum, that can
   * be a leader that has lost its majority for good (Howard and Abraham 2020).
   */
  const isLoyal = (server: LiveServer): boolean => {
    const { preVote, leaseMs, checkQuorum } = server.context;
    const hasLeader = server.in('leader') ? keepsLeading(server) : isSuppressed(server);
    return (preVote || checkQuorum || leaseMs > 0) && hasLeader;
  };
  return live
    .filter(
      (server) =>
        (server.in('leader') ? hasMajority(server) : isElectable(server)) && !isSuppressed(server),
    )
    .map(({ address }) => address);
}

/**
 * How a partly disconnected server keeps this one from leading, if one does. The links alone are no reason: if this
 * server has a fair chance in every term and still nobody is elected, the election itself is broken.
 */
function disruptionOf(
  view: RaftView,
  leader: Address,
  clockRateOf: ClockRates = () => 1,
): string | undefined {
  const voters = liveServers(view).filter(({ address }) => reaches(view, leader, address));
  const rivals = rivalsOf(view, voters);
  const addresses = rivals.map(({ address }) => address);
  const isHopeless = isOutpaced(view, leader, addresses, clockRateOf);
  const disruptor = disruptiveServer(view, leader);
  if (disruptor !== undefined && (isHopeless || hadRecentLeader(view, voters)))
    return `${disruptor} is partly disconnected, and deposes leaders with ever higher terms`;
  if (!isHopeless || voters.some((voter) => voter.address === leader && voter.in('leader')))
    return undefined;
  const spoiler = rivals.find(
    (rival) =>
      rival.in('candidate') &&
      voters.some((voter) => voter !== rival && voter.context.votedFor === rival.context.self),
  );
  return (
    spoiler &&
    `${spoiler.address} is partly disconnected, and takes votes in elections that it cannot win`
  );
}

/** The partly disconnected servers that cannot win an election, but ask these voters. Only PreVote prevents that. */
function rivalsOf(view: RaftView, voters: readonly LiveServer[]): readonly LiveServer[] {
  const live = liveServers(view);
  const progressing = serversThatCanProgress(view);
  return live.filter(
    ({ address, context }) =>
      !context.preVote &&
      membershipGuards.isElectable({ context }) &&
      !progressing.includes(address) &&
      voters.some(
        (voter) => voter.address !== address && view.isConnected(address, voter.address),
      ) &&
      live.some((other) => !reaches(view, address, other.address)),
  );
}

/** A correct cluster that has a fair chance in each term seldom goes without a leader for this many. */
const recentTerms = 30;

function hadRecentLeader({ observed }: RaftView, voters: readonly LiveServer[]): boolean {
  const term = Math.max(...voters.map(({ context }) => context.term));
  return Object.keys(observed.leaders).some((led) => Number(led) > term - recentTerms);
}

/**
 * Finds a server that cannot receive from this leader, but whose higher terms reach the leader directly or through
 * another server. It deposes the leader repeatedly, possibly before anything is committed (Howard and Abraham 2020).
 * PreVote, CheckQuorum and leases each prevent this.
 */
function disruptiveServer(view: RaftView, leader: Address): Address | undefined {
  const live = liveServers(view);
  const canSend = (from: Address, to: Address): boolean =>
    from === to || view.isConnected(from, to);
  const isDisruptive = ({ address, context }: LiveServer): boolean =>
    !context.preVote &&
    !context.checkQuorum &&
    context.leaseMs === 0 &&
    membershipGuards.isElectable({ context }) &&
    !canSend(leader, address) &&
    live.some((relay) => canSend(address, relay.address) && reaches(view, relay.address, leader));
  return live.find(isDisruptive)?.address;
}
