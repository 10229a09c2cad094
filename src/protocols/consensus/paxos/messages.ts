/** The messages and log records of single-decree Paxos, named as in Lamport's specifications. */

/** A ballot number; ballots.ts assigns them to proposers. */
export type Ballot = number;

/** Values are opaque; the proposers of this system propose v1, v2, ... */
export type Value = string;

/** An acceptor's last vote: maxVBal and maxVal. */
export interface Vote {
  readonly ballot: Ballot;
  readonly value: Value;
}

export type Message =
  /** Prepare: requests an acceptor's promise not to vote in lower ballots. */
  | { readonly type: '1a'; readonly ballot: Ballot }
  /** Promise, with the acceptor's last vote. */
  | { readonly type: '1b'; readonly ballot: Ballot; readonly vote: Vote | null }
  /** Accept: requests an acceptor's vote for this value. */
  | { readonly type: '2a'; readonly ballot: Ballot; readonly value: Value }
  /** Accepted: an acceptor reports its vote to the learners. */
  | { readonly type: '2b'; readonly ballot: Ballot; readonly value: Value }
  /** Rejects a ballot that is too low, and names the promised one. */
  | { readonly type: 'NACK'; readonly ballot: Ballot; readonly promised: Ballot }
  /** A learner's query for the votes of acceptors and the value of other learners. */
  | { readonly type: 'INQUIRE' }
  /** Announces the chosen value, to the sender of a query and to the proposer on the learner's node. */
  | { readonly type: 'LEARNT'; readonly value: Value };

/** An acceptor's records. Each is forced before the 1b or 2b that depends on it is sent. */
export type AcceptorRecord =
  { readonly record: 'promise'; readonly ballot: Ballot } | ({ readonly record: 'vote' } & Vote);

/** A proposer's record of a used round, which it must not reuse after a restart. */
export interface ProposerRecord {
  readonly record: 'round';
  readonly round: number;
}
