/**
 * The messages and log records of quorum three-phase commit and E3PC. A system runs one transaction, so they carry no
 * transaction id. Messages to and from an elected coordinator carry its epoch, which identifies stale ones.
 */

/** The durable state of a participant that has voted yes (Skeen's states w, pc and pa). */
export type DurablePhase = 'waiting' | 'pre-committed' | 'pre-aborted';

/** A participant's report to an elected coordinator. A participant that has not voted aborts before it reports. */
export interface Report {
  readonly standing: DurablePhase | 'committed' | 'aborted';
  /** The epoch in which it last moved to pre-commit or pre-abort (E3PC's last attempt); 0: never. */
  readonly attempt: number;
}

export type Message =
  /** The coordinator's vote request. */
  | { readonly type: 'PREPARE' }
  /** A participant's vote. */
  | { readonly type: 'VOTE'; readonly yes: boolean }
  /** Sent by the coordinator of `epoch` once all have voted yes: moves a participant to the pre-committed state. */
  | { readonly type: 'PRE_COMMIT'; readonly epoch: number }
  /** Sent by an elected coordinator: moves a participant to the pre-aborted state. */
  | { readonly type: 'PRE_ABORT'; readonly epoch: number }
  /** Acknowledges that the pre-commit or pre-abort is durable. */
  | { readonly type: 'ACK'; readonly epoch: number; readonly standing: DurablePhase }
  /** The decision, from a coordinator or in response to an inquiry. */
  | { readonly type: 'COMMIT' }
  | { readonly type: 'ABORT' }
  /** An elected coordinator's request for the participants' states. */
  | { readonly type: 'STATE_REQUEST'; readonly epoch: number }
  /** The response to STATE_REQUEST, sent to the coordinator of `epoch`. */
  | ({ readonly type: 'STATE'; readonly epoch: number } & Report)
  /** A request for the decision, from a participant in doubt to a coordinator that may know it. */
  | { readonly type: 'INQUIRE' };

/** Records of the first coordinator. Without `pre-commit` no site can have committed; `commit` is its commit point. */
export type CoordinatorRecord =
  { readonly record: 'pre-commit' } | { readonly record: 'commit' } | { readonly record: 'abort' };

/** Records of a participant. */
export type ParticipantRecord =
  | { readonly record: 'prepared' }
  /** The participant has joined this epoch's election, and rejects lower epochs from now on (E3PC's Last_Elected). */
  | { readonly record: 'elected'; readonly epoch: number }
  /** The participant has moved to pre-commit or pre-abort at the request of this epoch's coordinator. */
  | { readonly record: 'pre-commit'; readonly epoch: number }
  | { readonly record: 'pre-abort'; readonly epoch: number }
  | { readonly record: 'commit' }
  | { readonly record: 'abort' };
