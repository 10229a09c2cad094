/**
 * The messages and log records of linear two-phase commit. A system runs one transaction, so they carry no transaction
 * id.
 */

export type Message =
  /** To the next site in the chain: the sender and all before it have voted yes. A no vote is sent as ABORT. */
  | { readonly type: 'VOTE' }
  /** The decision, forwarded from neighbour to neighbour, or sent in response to an inquiry. */
  | { readonly type: 'COMMIT' }
  | { readonly type: 'ABORT' }
  /**
   * A request for the decision, from a site in doubt to its neighbours, or to all sites under cooperative termination.
   */
  | { readonly type: 'INQUIRE' };

/** Records of a site. `commit` at the last site of the chain is the commit point. */
export type SiteRecord =
  { readonly record: 'prepared' } | { readonly record: 'commit' } | { readonly record: 'abort' };
