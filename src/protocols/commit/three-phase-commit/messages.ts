/**
 * The messages and log records of three-phase commit. A system runs one transaction, so they carry no transaction id.
 */
import type { Address } from '../../../model/machine/effects.ts';

/** A site's report to the elected coordinator. A site that has not voted aborts before it reports. */
export type LocalState = 'uncertain' | 'committable' | 'committed' | 'aborted';

/** A site's epoch, and the sites that it believes to be operational (its UP set). */
export interface Standing {
  /** 0 under the first coordinator; each election has a higher one. */
  readonly epoch: number;
  readonly up: readonly Address[];
}

export type Message =
  /** Coordinator to participant: vote. */
  | { readonly type: 'PREPARE' }
  /** Participant to coordinator. */
  | { readonly type: 'VOTE'; readonly yes: boolean }
  /** The coordinator of that epoch to participant: all voted yes; be ready to commit. */
  | { readonly type: 'PRE_COMMIT'; readonly epoch: number }
  /** Acknowledges PRE_COMMIT: the participant is committable. */
  | { readonly type: 'ACK'; readonly epoch: number }
  /** The decision, from a coordinator or in response to an inquiry. */
  | { readonly type: 'COMMIT' }
  | { readonly type: 'ABORT' }
  /** An elected coordinator to those it believes operational. */
  | ({ readonly type: 'STATE_REQUEST' } & Standing)
  /** The response, to the coordinator of that epoch. */
  | { readonly type: 'STATE'; readonly epoch: number; readonly state: LocalState }
  /** A participant in doubt to the coordinator it follows: the decision may have been lost. */
  | { readonly type: 'INQUIRE' }
  /** Broadcast by a site that recovered in doubt: it is not operational, and requests the decision. */
  | ({ readonly type: 'RECOVERING' } & Standing);

/** Records of the first coordinator. `commit` is its commit point. */
export type CoordinatorRecord = { readonly record: 'commit' } | { readonly record: 'abort' };

/** Records of a participant. */
export type ParticipantRecord =
  | { readonly record: 'prepared' }
  /** Not forced: a site that notices a failure forces its next `standing` record, and this one with it. */
  | { readonly record: 'pre-commit' }
  | ({ readonly record: 'standing' } & Standing)
  | { readonly record: 'commit' }
  | { readonly record: 'abort' };
