/**
 * The state of primary and backup: the store, and each client's last response, which gives at-most-once execution. The
 * response cache is part of the state transfer, or a new primary would execute retries again.
 */

import type { PlainData } from '../../../model/data/plain-data.ts';
import type { Address } from '../../../model/machine/effects.ts';
import type { StoreQuery, StoreWrite } from '../key-value-store/key-value.ts';
import { keyValueStore } from '../key-value-store/key-value.ts';

/** A request is identified by its client, the client's incarnation, and a serial number. */
export interface RequestId {
  readonly client: Address;
  readonly life: number;
  readonly sequence: number;
}

export interface Request extends RequestId {
  readonly operation: StoreWrite | StoreQuery;
}

export interface Executed {
  readonly life: number;
  readonly sequence: number;
  readonly result: PlainData;
}

export interface Replica {
  readonly store: PlainData;
  /** The number of requests that the replica has executed. */
  readonly index: number;
  readonly executed: Readonly<Record<Address, Executed>>;
}

export const emptyReplica: Replica = { store: keyValueStore.initial, index: 0, executed: {} };

/** Whether this request or a later one of its client has been executed. */
export function isExecuted(
  { executed }: Pick<Replica, 'executed'>,
  { client, life, sequence }: RequestId,
): boolean {
  const last = executed[client];
  if (last === undefined || last.life < life) return false;
  return last.life > life || last.sequence >= sequence;
}

/** The cached result of a request; undefined if it was not executed, or if its client has since sent a later one. */
export function cachedResponse(
  { executed }: Replica,
  { client, life, sequence }: RequestId,
): PlainData | undefined {
  const last = executed[client];
  return last?.life === life && last.sequence === sequence ? last.result : undefined;
}

/** Executes a new request. Primary and backup use the same function. */
export function execute(replica: Replica, request: Request): Replica {
  const { client, life, sequence, operation } = request;
  const index = replica.index + 1;
  const { state, result } = keyValueStore.apply(
    replica.store,
    { ...operation },
    { index, client, serial: sequence },
  );
  return {
    store: state,
    index,
    executed: { ...replica.executed, [client]: { life, sequence, result } },
  };
}
