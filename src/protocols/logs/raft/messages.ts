/** The messages and disk records of Raft. Every message between servers carries a term, which identifies stale ones. */

import type { PlainData } from '../../../model/data/plain-data.ts';
import type { Address } from '../../../model/machine/effects.ts';

/** A log entry. Commands are opaque: only the state machine interprets them. */
export type Entry =
  /** Appended by a new leader, so that entries of earlier terms can be committed (3.6.2). */
  | { readonly term: number; readonly type: 'no-op' }
  /** `isInitial` is set for a command of the parameter `logs`, which was proposed before the run. */
  | ({ readonly term: number; readonly type: 'command'; readonly isInitial?: true } & Command)
  /** A new configuration, which takes effect as soon as it is in a server's log. */
  | {
      readonly term: number;
      readonly type: 'configuration';
      readonly voters: Voters;
      /** The administrator that gets a response when this entry is committed. */
      readonly client: Address | null;
      readonly serial: number;
    };

/** One set of voters, or two in a joint configuration (C_old,new). A quorum needs a majority of each set. */
export type Voters = readonly (readonly Address[])[];

/** An admin request to the leader. */
export type AdminRequest =
  | { readonly kind: 'add' | 'remove'; readonly server: Address }
  /** An arbitrary change, by joint consensus. */
  | { readonly kind: 'replace'; readonly voters: readonly Address[] }
  | { readonly kind: 'transfer'; readonly to: Address };

/** A client's command, with the client and serial number that the response needs. */
export interface Command {
  readonly command: PlainData;
  /** The client that gets the response; null for a local operation of the server. */
  readonly client: Address | null;
  /** The client's serial number for the request. */
  readonly serial: number;
}

/**
 * The state of the state machine after applying the entry at `index` (lastIncludedIndex). It replaces the log up to and
 * including that entry (Raft 7; dissertation 5.1).
 */
export interface Snapshot {
  readonly type: 'snapshot';
  readonly index: number;
  /** lastIncludedTerm. */
  readonly term: number;
  /** The state of the state machine, including the table of client sessions. */
  readonly state: PlainData;
  /** The latest configuration at that index. Omitted if it is the initial one, which all servers know. */
  readonly voters?: Voters;
}

/** A pending read-only query. */
export interface Read {
  readonly client: Address;
  readonly serial: number;
  readonly query: PlainData;
}

/** The index and term of an entry; both are 0 before the first entry. */
export interface Position {
  readonly index: number;
  readonly term: number;
}

/**
 * A hint about where the follower's log diverges, so that the leader can skip a whole term instead of one entry (5.3).
 */
export interface Conflict {
  /** The first index of the conflicting term, or the index after the follower's last entry. */
  readonly index: number;
  /** The follower's term at prevLogIndex; 0 if its log is too short. */
  readonly term: number;
}

/** The RPC requests and responses between servers. */
export type ServerMessage =
  /** `last` holds the candidate's lastLogIndex and lastLogTerm. */
  | {
      readonly type: 'RequestVote';
      readonly term: number;
      readonly last: Position;
      /** Set during a leadership transfer: servers may vote although they have a leader (4.2.3). */
      readonly transfer?: true;
    }
  /** The response to RequestVote. `granted` is voteGranted. */
  | { readonly type: 'Vote'; readonly term: number; readonly granted: boolean }
  /** Asks whether the receiver would vote in that term. No server changes its term. */
  | { readonly type: 'PreVote'; readonly term: number; readonly last: Position }
  /** The response to PreVote: granted for the requested term, or denied with the receiver's currentTerm. */
  | { readonly type: 'PreVoted'; readonly term: number; readonly granted: boolean }
  /** Tells the target of a leadership transfer to start an election immediately (3.10). */
  | { readonly type: 'TimeoutNow'; readonly term: number }
  /** `previous` holds prevLogIndex and prevLogTerm, and `commit` is leaderCommit. Without entries it is a heartbeat. */
  | {
      readonly type: 'AppendEntries';
      readonly term: number;
      readonly previous: Position;
      readonly entries: readonly Entry[];
      readonly commit: number;
      /** The ReadIndex round, echoed in the response. */
      readonly round: number;
      /** With leases, the leader's clock, echoed in the response. */
      readonly sentAt?: number;
    }
  /** Sent to a follower that needs entries which the leader has compacted. */
  | {
      readonly type: 'InstallSnapshot';
      readonly term: number;
      readonly snapshot: Snapshot;
      readonly round: number;
      readonly sentAt?: number;
    }
  /** A successful response: the follower's log matches the leader's up to `match`, and is durable. */
  | {
      readonly type: 'Appended';
      readonly term: number;
      readonly match: number;
      readonly round: number;
      readonly sentAt?: number;
    }
  /** A rejection: the consistency check failed at `previous` (prevLogIndex), or the sender's term is stale. */
  | {
      readonly type: 'Refused';
      readonly term: number;
      readonly previous: number;
      readonly conflict: Conflict;
      readonly round: number;
      readonly sentAt?: number;
    };

/** The messages between clients and servers. */
export type ClientMessage =
  /** A command, sent to the presumed leader. */
  | { readonly type: 'Request'; readonly serial: number; readonly command: PlainData }
  /** A read-only query, which is not appended to the log. */
  | { readonly type: 'Read'; readonly serial: number; readonly query: PlainData }
  /** An admin request. */
  | { readonly type: 'Order'; readonly serial: number; readonly order: AdminRequest }
  /** The result of an applied command or of a query. */
  | { readonly type: 'Response'; readonly serial: number; readonly result: PlainData }
  /** From a server that is not the leader, with the leader if it is known. */
  | { readonly type: 'Redirect'; readonly serial: number; readonly leader: Address | null };

export type Message = ServerMessage | ClientMessage;

/** A record on a server's disk; see core/persistence.ts. */
export type ServerRecord =
  | { readonly record: 'term'; readonly term: number; readonly votedFor: Address | null }
  /** The start of the log. It supersedes all earlier entries. */
  | { readonly record: 'snapshot'; readonly snapshot: Snapshot }
  /** Truncates the log after index `after` and appends the entries. */
  | { readonly record: 'entries'; readonly after: number; readonly entries: readonly Entry[] };
