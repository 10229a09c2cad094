/**
 * Classifies the end of a Multi-Paxos run. It is blocked if the waiting processes reach no server that leads, or could
 * lead, a quorum. If they reach one and still wait, the run is stuck.
 */
import { type Address, nodeOfAddress } from '../../../model/machine/effects.ts';
import type { LiveProcess, ProcessView } from '../../../model/system/view.ts';
import { reaches } from '../../consensus/properties.ts';
import { leadingGuards } from './leading.ts';
import type { ServerRecord } from './messages.ts';
import { type MultiPaxosView, quorumsOf } from './observer.ts';
import type { ServerContext } from './server-state.ts';

type LiveServer = Omit<LiveProcess, 'context'> & { readonly context: ServerContext };

export const servers = ({ all }: MultiPaxosView): readonly ProcessView[] =>
  all.filter(({ address }) => /^s\d+$/.test(address));
const liveServers = (view: MultiPaxosView): readonly LiveServer[] =>
  servers(view).filter((one): one is LiveServer => one.up);
const waitingClients = ({ all }: MultiPaxosView): readonly Address[] =>
  all.filter((one) => /^c\d+$/.test(one.address) && one.in('asking')).map(({ address }) => address);

/** The live servers that have applied fewer commands than some other live server. */
function laggards(view: MultiPaxosView): readonly Address[] {
  const maxApplied = Math.max(0, ...liveServers(view).map(({ context }) => context.log.length));
  return liveServers(view)
    .filter(({ context }) => context.log.length < maxApplied)
    .map(({ address }) => address);
}

/** Whether no server has promised the last ballot. Promises are read from the disks, since some servers may be down. */
export const hasBallotLeft = (view: MultiPaxosView): boolean =>
  servers(view).every(({ address }) => {
    const { durable, tail } = view.records(address);
    const last = (tail.at(-1) ?? durable.at(-1)) as ServerRecord | undefined;
    return (last?.ballot ?? 0) < Number(view.parameters.ballots);
  });

/** No client waits, and all servers that are up have applied as much as any of them. */
export const settled = (view: MultiPaxosView): boolean =>
  waitingClients(view).length === 0 && laggards(view).length === 0;

/** Why waiting clients and lagging servers are blocked; undefined if one of them can make progress. */
export function blocked(view: MultiPaxosView): string | undefined {
  const waiting = [...waitingClients(view), ...laggards(view)];
  const progressing = serversThatCanProgress(view);
  const reachAny = (others: readonly Address[]): boolean =>
    waiting.some((one) => others.some((other) => reaches(view, one, other)));
  if (waiting.length === 0 || reachAny(progressing)) return undefined;
  const waitingNodes = waiting.map(nodeOfAddress).join(', ');
  const verb = waiting.length === 1 ? 'reaches' : 'reach';
  if (liveServers(view).length > 0 && !liveServers(view).some(canLead))
    return `${waitingNodes} ${verb} no leader, and no ballot is left (ballots=${view.parameters.ballots})`;
  const serversWithQuorum = liveServers(view).filter((one) => hasQuorums(view, one));
  return reachAny(serversWithQuorum.map(({ address }) => address))
    ? `${waitingNodes} ${verb} no leader that reaches a quorum`
    : `${waitingNodes} ${verb} no server that reaches a quorum`;
}

/** Whether the server is the leader, is in phase 1, or has a ballot left within the bound. */
const canLead = (one: LiveServer): boolean =>
  one.in('serving.leading') || one.in('serving.preparing') || leadingGuards.mayTakeBallot(one);

/** Whether the server reaches a quorum for each phase that it still has to run. */
function hasQuorums(view: MultiPaxosView, one: LiveServer): boolean {
  const { phase1, phase2 } = quorumsOf(view.parameters);
  const reached = liveServers(view).filter(({ address }) => reaches(view, one.address, address));
  return reached.length >= (one.in('serving.leading') ? phase2 : Math.max(phase1, phase2));
}

/**
 * The leaders that reach a quorum, plus the servers that could be elected: those that get no heartbeats, reach both
 * quorums and have a ballot left.
 */
function serversThatCanProgress(view: MultiPaxosView): readonly Address[] {
  const leading = liveServers(view).filter((one) => one.in('serving.leading'));
  /**
   * Whether another leader's heartbeats keep this server from starting an election, even if that leader gets no
   * responses.
   */
  const isSuppressed = (one: LiveServer): boolean =>
    leading.some(
      (other) =>
        other !== one &&
        view.isConnected(other.address, one.address) &&
        other.context.maxBal >= one.context.maxBal,
    );
  return liveServers(view)
    .filter((one) => canLead(one) && hasQuorums(view, one) && !isSuppressed(one))
    .map(({ address }) => address);
}
