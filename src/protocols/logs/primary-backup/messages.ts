/** The messages and records of primary-backup replication. */

import type { PlainData } from '../../../model/data/plain-data.ts';
import type { Address } from '../../../model/machine/effects.ts';
import type { Replica, Request, RequestId } from './replica.ts';

/**
 * A server and its incarnation, counted from 1. A crash loses the server's state, so a view must distinguish a
 * restarted server from the incarnation that held the state.
 */
export interface Member {
  readonly server: Address;
  readonly life: number;
}

/** The primary and the backup. Views are numbered from 1; view 0 is the start and has no primary. */
export interface View {
  readonly number: number;
  readonly primary: Member | null;
  readonly backup: Member | null;
}

export type Message =
  /** A server's periodic heartbeat to the view server, with the last view that it has started. */
  | { readonly type: 'PING'; readonly life: number; readonly view: number }
  /** A client's query for the current view. */
  | { readonly type: 'GET_VIEW' }
  /** The response to PING and GET_VIEW. */
  | { readonly type: 'VIEW'; readonly view: View }
  /** Client to primary. */
  | { readonly type: 'REQUEST'; readonly request: Request }
  /** Primary to client. */
  | { readonly type: 'REPLY'; readonly to: RequestId; readonly result: PlainData }
  /** Tells a client that this server is not the primary. */
  | { readonly type: 'NOT_PRIMARY'; readonly to: RequestId }
  /** State transfer to a new backup: the store and the cached responses. */
  | { readonly type: 'TRANSFER'; readonly view: number; readonly replica: Replica }
  /** The backup's acknowledgement of the state transfer. */
  | { readonly type: 'TRANSFERRED'; readonly view: number }
  /** Forwards a request to the backup, before the primary executes it. */
  | { readonly type: 'FORWARD'; readonly view: number; readonly request: Request }
  /** Backup to primary: it has executed the request. */
  | { readonly type: 'FORWARDED'; readonly view: number; readonly to: RequestId }
  /** Rejects a primary that wrongly believes this server to be its backup. */
  | { readonly type: 'NOT_BACKUP'; readonly view: number };

/** The view server's record of each view that it has started. */
export type ViewRecord = View;

export function isSameMember(a: Member | null, b: Member | null): boolean {
  return a?.server === b?.server && a?.life === b?.life;
}

export function isSameRequest(a: RequestId, b: RequestId): boolean {
  return a.client === b.client && a.life === b.life && a.sequence === b.sequence;
}

export function idOf({ client, life, sequence }: RequestId): RequestId {
  return { client, life, sequence };
}
