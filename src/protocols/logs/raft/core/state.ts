/** What a server knows (figure 2 of the paper), the events that it takes, and the setup that its rules share. */
import { setup } from 'xstate';
import type { PlainData } from '../../../../model/data/plain-data.ts';
import type { Address, Effect, Received } from '../../../../model/machine/effects.ts';
import { isQuorum, membersOf, newestConfiguration } from '../membership/configuration.ts';
import type { Command, Message, Order, Read, ServerRecord } from '../messages.ts';
import type { PersistentState } from './persistence.ts';

export interface CatchUpProgress {
  readonly round: number;
  /** The index that ends the round. */
  readonly goal: number;
  /** Whether the round has lasted as long as an election timeout. */
  readonly isSlow: boolean;
  /** How far all newcomers together were when that was last looked at. */
  readonly reached: number;
}

/** The client that gets the result of an order; null for an operation of the server itself. */
export interface Requester {
  readonly client: Address | null;
  readonly serial: number;
}

/** When each other server was sent what it has last answered, by the leader's clock. */
export type Renewals = Readonly<Record<Address, number>>;

/** A round of heartbeats that confirms leadership for some reads; none is under way where there are no reads. */
export interface ReadRound {
  readonly number: number;
  /** What was committed when it began. */
  readonly index: number;
  readonly reads: readonly Read[];
  readonly answered: readonly Address[];
}

/** A change that is not in the log yet: the newcomers are being brought up to date. */
export interface MembershipChange extends Requester, CatchUpProgress {
  readonly voters: readonly Address[];
  /** The future voters: they get entries, and do not count yet (4.2.1). */
  readonly newcomers: readonly Address[];
}

export interface Transfer extends Requester {
  readonly to: Address;
  /** Whether TimeoutNow has been sent. */
  readonly isSent: boolean;
}

export interface ServerInput {
  readonly self: Address;
  /** The voters before any change. Servers that join later know them too. */
  readonly servers: readonly Address[];
  /** The last term in which this server stands for election: a bound that only checks need. */
  readonly lastTerm: number;
  /** The only candidates of the first term, of the second, and so on; empty: any server in any term. */
  readonly standing: readonly (readonly Address[])[];
  /** Whether leaders send heartbeats; without, a check of what they send when there is something new. */
  readonly heartbeats: boolean;
  /** The entries that one AppendEntries carries at most. */
  readonly batch: number;
  /** Whether the leader sends on before earlier entries are acknowledged. */
  readonly pipelining: boolean;
  /** Whether it asks whether it could win before it stands (9.6). */
  readonly preVote: boolean;
  /** Whether a leader that no majority answers steps down, and servers that hear a leader ignore candidates (6.2). */
  readonly checkQuorum: boolean;
  /** How long, by its own clock, a leader answers reads by itself; 0: never (6.4.1). */
  readonly leaseMs: number;
  /** After how many applied entries it compacts its log; 0: never. */
  readonly snapshotEvery: number;
  /** In how many rounds a newcomer must catch up (4.2.1). */
  readonly catchUpRounds: number;
  /** What is on its disk. */
  readonly durable: PersistentState;
  /** Whether it has been up before. */
  readonly isRestarted?: boolean;
  /** The state machine before the first command. */
  readonly initial: PlainData;
}

export interface ServerContext
  extends Omit<ServerInput, 'durable' | 'initial' | 'isRestarted'>,
    PersistentState {
  /** The highest index known to be committed; volatile. */
  readonly commit: number;
  /** The highest index applied to `state`; volatile, as `state` is. */
  readonly applied: number;
  readonly state: PlainData;
  /** Whom it takes for the leader of its term. */
  readonly leader: Address | null;
  /** Whether it has heard that leader within the shortest election timeout; kept where a rule asks for it. */
  readonly hearsLeader: boolean;
  /** As candidate: the servers that voted for it, sorted; as pre-candidate: those that would. */
  readonly votes: readonly Address[];
  /** As leader: the next entry to send to each other server. */
  readonly next: Readonly<Record<Address, number>>;
  /** As leader: the highest index known to be on each other server's disk. */
  readonly match: Readonly<Record<Address, number>>;
  /** As leader: the highest index on its own disk. */
  readonly saved: number;
  /** As leader: the servers that have answered since the last check of the quorum, sorted; only with checkQuorum. */
  readonly heard: readonly Address[];
  /**
   * As leader: when each other server was sent what it has last answered; kept where there are leases. Null when it
   * has given up its lease for the rest of its term.
   */
  readonly renewed: Renewals | null;
  /** As leader: reads that wait for a round to begin, and the round that is under way. */
  readonly reads: readonly Read[];
  readonly round: ReadRound;
  /** As leader: commands that wait for its disk, to be appended as one batch. */
  readonly waiting: readonly Command[];
  /** As leader: the change of membership that is being prepared. */
  readonly change: MembershipChange | null;
  /** As leader: to whom it hands over. */
  readonly transfer: Transfer | null;
}

/** SAVED: the leader's disk has what it last wrote. PROPOSE and ADMINISTER are operations of the environment. */
export type ServerEvent =
  | Received<Message>
  | { readonly type: 'ELECTION_TIMEOUT' }
  | { readonly type: 'LEADER_SILENT' }
  | { readonly type: 'QUORUM_TIMEOUT' }
  | { readonly type: 'SAVED' }
  | { readonly type: 'CATCH_UP_TIMEOUT' }
  | { readonly type: 'TRANSFER_TIMEOUT' }
  | { readonly type: 'PROPOSE'; readonly command: PlainData }
  | { readonly type: 'ADMINISTER'; readonly order: Order };

export const base = setup({
  types: {
    context: {} as ServerContext,
    input: {} as ServerInput,
    events: {} as ServerEvent,
    emitted: {} as Effect<Message, ServerRecord>,
  },
  delays: {
    electionTimeout: 150,
    shortestTimeout: 150,
    quorumTimeout: 300,
    heartbeat: 75,
    catchUpTimeout: 150,
    transferTimeout: 300,
  },
});

export interface RuleArgs {
  readonly context: ServerContext;
  readonly event: ServerEvent;
}

/** All other members of the newest configuration; for a leader also the newcomers. */
export const peers = (context: ServerContext): readonly Address[] => {
  const { self, change } = context;
  const members = membersOf(configurationOf(context).voters);
  const newcomers = change?.newcomers.filter((one) => !members.includes(one)) ?? [];
  return [...members, ...newcomers].filter((one) => one !== self);
};

/** A server uses the newest configuration in its log, committed or not (4.1). */
export const configurationOf = ({ log, servers }: ServerContext) =>
  newestConfiguration(log, servers);

/** The term of a message from a server; 0 for what clients and the environment say. */
export const termOf = (event: ServerEvent): number => ('term' in event ? event.term : 0);

export const senderOf = (event: ServerEvent): Address => ('from' in event ? event.from : '');

/** More than half of the voters: of both sets while the configuration is joint. Only voters count. */
export const isMajority = (context: ServerContext, servers: readonly Address[]): boolean =>
  isQuorum(configurationOf(context).voters, servers);
