/** The state of a Multi-Paxos server, its events, and the XState setup that all rules share. */

import { canonical, type PlainData } from '../../../model/data/plain-data.ts';
import type { Address, Effect, Received } from '../../../model/machine/effects.ts';
import { portableSetup } from '../../../model/machine/portable-setup.ts';
import { ballotOf, ownerOf, roundAfter } from '../../consensus/paxos/ballots.ts';
import type { Ballot } from '../../consensus/paxos/messages.ts';
import type { Command, Entry, Message, ServerRecord } from './messages.ts';
import { indexOfSlot, type Reports, type Votes } from './slots.ts';

export interface ServerInput {
  readonly self: Address;
  readonly servers: readonly Address[];
  /** The quorum sizes of phase 1 and phase 2. */
  readonly phase1: number;
  readonly phase2: number;
  /** The highest allowed ballot: a bound that makes checks finite. */
  readonly ballots: Ballot;
  /** The initial state of the state machine, if there is one. */
  readonly initial?: PlainData;
  /** Present if the leader uses group commit. */
  readonly batch?: Batch;
  /** The state recovered from the log after a crash; absent at the first start. */
  readonly recovered?: { readonly maxBal: Ballot; readonly votes: Votes };
}

/** A leader's entries whose write is in progress, and the requests that wait for its end. */
export interface Batch {
  readonly writing: readonly Entry[];
  readonly waiting: readonly { readonly command: Command; readonly client: Address }[];
}

export const emptyBatch: Batch = { writing: [], waiting: [] };

export interface ServerContext extends Omit<ServerInput, 'recovered' | 'initial'> {
  readonly maxBal: Ballot;
  readonly votes: Votes;
  /** The applied commands in slot order. They are not persisted, because they can be learnt again. */
  readonly log: readonly Command[];
  /** The state of the state machine; null without one. */
  readonly state: PlainData;
  /** The last slot that the leader of a ballot has announced as chosen. */
  readonly announced: { readonly ballot: Ballot; readonly chosen: number };
  /** Chosen commands that another server sent during catch-up, starting at slot `first`. */
  readonly told: { readonly first: number; readonly commands: readonly Command[] };
  /** As candidate: the servers that have promised, with the votes that they reported. */
  readonly reports: Reports;
  /** As leader: the servers that have voted in each open slot. */
  readonly counts: Readonly<Record<number, readonly Address[]>>;
  /** As leader: the client that is waiting for each slot. */
  readonly clients: Readonly<Record<number, Address>>;
}

/** SAVED is the completion of a write with group commit. It comes from the disk, and has no sender. */
export type ServerEvent = Received<Message> | { readonly type: 'SAVED'; readonly from: never };

export const serverSetup = portableSetup({
  types: {
    context: {} as ServerContext,
    input: {} as ServerInput,
    events: {} as ServerEvent,
    emitted: {} as Effect<Message, ServerRecord>,
  },
  delays: { suspicion: 200, heartbeat: 50, resend: 100 },
});

/** The arguments of a guard. */
export interface RuleArgs {
  readonly context: ServerContext;
  readonly event: ServerEvent;
}

export const otherServers = ({ self, servers }: ServerContext): readonly Address[] => {
  // Use a loop, because `filter` is slow on a frozen array.
  const others: Address[] = [];
  for (const server of servers) if (server !== self) others.push(server);
  return others;
};
export const leaderOf = ({ servers }: ServerContext, ballot: Ballot): Address =>
  servers[ownerOf(ballot, servers.length) - 1] as Address;
/** The highest ballot that the server knows of. A heartbeat can carry a ballot that it has not promised. */
export const knownBallot = ({ maxBal, announced }: ServerContext): Ballot =>
  Math.max(maxBal, announced.ballot);
export const nextSlot = ({ log }: ServerContext): number => log.length + 1;
export const lastSlot = ({ log, votes }: ServerContext): number =>
  Math.max(log.length, votes.at(-1)?.slot ?? 0);

/**
 * The server's next ballot above all that it has promised. The server promises that ballot to itself first, so it
 * cannot reuse it after a restart.
 */
export function ownBallotAbove({ self, servers, maxBal }: ServerContext): Ballot {
  const index = servers.indexOf(self) + 1;
  return ballotOf(roundAfter(0, maxBal, index, servers.length), index, servers.length);
}

/** The entries that a leader has proposed and that are not yet applied. */
export const openEntries = ({ votes, maxBal, log }: ServerContext): readonly Entry[] =>
  votes
    .slice(indexOfSlot(votes, log.length + 1))
    .filter(({ ballot }) => ballot === maxBal)
    .map(({ slot, command }) => ({ slot, command }));

/** Adds a server's vote to those of the slots that are still counted. */
export function withVoter(
  counts: ServerContext['counts'],
  slots: readonly number[],
  voter: Address,
): ServerContext['counts'] {
  const after = { ...counts };
  for (const slot of slots) {
    const before = after[slot];
    if (before !== undefined && !before.includes(voter)) after[slot] = [...before, voter].sort();
  }
  return after;
}

/** The command of a client request; null for any other event. */
export const requestedCommand = (event: ServerEvent): Command =>
  event.type === 'REQUEST' ? event.command : null;
export const isSameCommand = (a: Command, b: Command): boolean => canonical(a) === canonical(b);
