/** The messages and log records of Paxos Commit. A system runs one transaction, so they carry no transaction id. */
import type { Address } from '../../../model/machine/effects.ts';

/** The value that a participant's consensus instance chooses. */
export type Value = 'prepared' | 'aborted';

/** Values by instance, which is identified by its participant. */
export type Values = Readonly<Record<Address, Value>>;

/** An acceptor's last vote: its ballot (`noBallot` before the first vote) and the values accepted in it. */
export interface LastVote {
  readonly maxVBal: number;
  readonly values: Values;
}

/** The ballot of an acceptor that has not voted: below all others. */
export const noBallot = -1;

export type Message =
  /** Sent by the initiating participant to the first leader when a client wants to commit. */
  | { readonly type: 'BEGIN_COMMIT' }
  /** The first leader's vote request to the other participants. */
  | { readonly type: 'PREPARE' }
  /**
   * In ballot 0, a participant's vote, sent directly to the acceptors. In later ballots, a leader's proposal for all
   * instances.
   */
  | { readonly type: 'PHASE_2A'; readonly ballot: number; readonly values: Values }
  /** Accepted (2b): an acceptor reports the values that it has accepted to the ballot's learners. */
  | { readonly type: 'PHASE_2B'; readonly ballot: number; readonly values: Values }
  /** Prepare (1a): a leader requests a promise to accept no lower ballot. */
  | { readonly type: 'PHASE_1A'; readonly ballot: number }
  /** Promise (1b), with the acceptor's last vote. */
  | ({ readonly type: 'PHASE_1B'; readonly ballot: number } & LastVote)
  /** An acceptor's rejection of a ballot below the one that it has promised. */
  | { readonly type: 'NACK'; readonly maxBal: number }
  /** The decision, from a leader. */
  | { readonly type: 'COMMIT' }
  | { readonly type: 'ABORT' }
  /** From a participant in doubt to a leader, in case no leader is working on the decision. */
  | { readonly type: 'INQUIRE' };

/**
 * A participant's log records. `prepared` is forced before the vote is sent. The decision is not forced, since the
 * acceptors store it.
 */
export type ParticipantRecord =
  { readonly record: 'prepared' } | { readonly record: 'commit' } | { readonly record: 'abort' };

/** An acceptor's log record, forced before each 1b and 2b. It holds the acceptor's whole state. */
export type AcceptorRecord = {
  readonly record: 'promised' | 'accepted';
  readonly maxBal: number;
} & LastVote;

/** A leader's log record, forced before 1a so that no ballot is used twice. */
export type LeaderRecord = { readonly record: 'ballot'; readonly ballot: number };
