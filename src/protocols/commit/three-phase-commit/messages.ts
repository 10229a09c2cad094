/**
 * The messages and log records of three-phase commit. A system runs one transaction, so they carry no transaction id.
 */
import type { Address } from '../../../model/machine/effects.ts';

/** A site's report to the elected coordinator. A site that has not voted aborts before it reports. */
export type LocalState = 'uncertain' | 'committable' | 'committed' | 'aborted';

/** A site's epoch, and the sites that it believes to be operational (its UP set). */
export interface Membership {
  /** 0 under the first coordinator; each election has a higher one. */
  readonly epoch: number;
  readonly up: readonly Address[];
}

export type Message =
  /** The coordinator's vote request. */
  | { readonly type: 'PREPARE' }
  /** A participant's vote. */
  | { readonly type: 'VOTE'; readonly yes: boolean }
  /** Sent by the coordinator of `epoch` once all have voted yes: makes a participant committable. */
  | { readonly type: 'PRE_COMMIT'; readonly epoch: number }
  /** Acknowledges PRE_COMMIT: the participant is committable. */
  | { readonly type: 'ACK'; readonly epoch: number }
  /** The decision, from a coordinator or in response to an inquiry. */
  | { readonly type: 'COMMIT' }
  | { readonly type: 'ABORT' }
  /** An elected coordinator's request for the states of the sites that it believes to be operational. */
  | ({ readonly type: 'STATE_REQUEST' } & Membership)
  /** The response to STATE_REQUEST, sent to the coordinator of `epoch`. */
  | { readonly type: 'STATE'; readonly epoch: number; readonly state: LocalState }
  /** A request for the decision, which may have been lost, from a participant in doubt to its current coordinator. */
  | { readonly type: 'INQUIRE' }
  /** Broadcast by a site that recovered in doubt: it is not operational, and requests the decision. */
  | ({ readonly type: 'RECOVERING' } & Membership);

/** Records of the first coordinator. `commit` is its commit point. */
export type CoordinatorRecord = { readonly record: 'commit' } | { readonly record: 'abort' };

/** Records of a participant. */
export type ParticipantRecord =
  | { readonly record: 'prepared' }
  /** Not forced. It becomes durable with the `standing` record that a site forces when it detects a failure. */
  | { readonly record: 'pre-commit' }
  | ({ readonly record: 'standing' } & Membership)
  | { readonly record: 'commit' }
  | { readonly record: 'abort' };
