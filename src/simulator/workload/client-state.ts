/** The state of the workload driver: client queues, users, arrival streams and open calls. */
import type { EventObject } from 'xstate';
import type { Distribution } from '../../model/data/distribution.ts';
import type { Address } from '../../model/machine/effects.ts';
import type { ClientLoop } from '../../model/situation/loop-rules.ts';
import type { Retries } from '../../model/situation/loops.ts';
import type { PlannedOperation } from '../../model/situation/scenario.ts';
import type { ArrivalTimes } from './arrivals.ts';
import type { Fifo } from './fifo.ts';
import type { DrawnOperation } from './operation-mix.ts';

/** An operation that is queued at its client. */
export interface QueuedOperation {
  readonly operation: EventObject;
  /** The call that tracks the operation's result; undefined if no user waits for it. */
  readonly call: OpenCall | undefined;
  /**
   * The user that waits for the operation, if the operation has no call id. Its completion is then detected from the
   * state of the client's machine.
   */
  readonly watcher: User | undefined;
  /** Whether this is a retry. */
  readonly isRetry: boolean;
}

/** An operation with a call id, whose result a user waits for. */
export interface OpenCall {
  readonly name: string;
  readonly operation: EventObject;
  readonly line: ClientQueue;
  readonly user: User | undefined;
  readonly retries: Retries | undefined;
  readonly owner: string;
  attempts: number;
  stage: 'waiting' | 'asked' | 'pausing' | 'over';
}

/** The queue of a client: operations that have arrived and have not started. */
export interface ClientQueue {
  readonly process: Address;
  readonly node: number;
  readonly position: number;
  readonly waiting: Fifo<QueuedOperation>;
  /** The number of operations that have arrived so far, not counting retries. */
  arrived: number;
  /**
   * Users whose operations have no call id, so that the end of an operation can be detected only from the state of the
   * client's machine.
   */
  readonly watchers: User[];
}

export interface OperationSource {
  readonly loop: ClientLoop;
  readonly owner: string;
  readonly line: ClientQueue;
  /** The number of operations still to generate; infinite if the loop sets no limit. */
  left: number;
}

/** A simulated user in a closed-loop workload. */
export interface User extends OperationSource {
  readonly kind: 'user';
  readonly think: Distribution;
  next: DrawnOperation | undefined;
  isIdle: boolean;
}

export interface ArrivalStream extends OperationSource {
  readonly kind: 'stream';
  readonly times: ArrivalTimes;
}

/** Listed operations that have their own arrival times. */
export interface ListedOperations {
  readonly kind: 'listed';
  readonly line: ClientQueue;
  readonly operations: readonly PlannedOperation[];
  next: number;
}

/** The cause of a workload event: an arrival, the end of a think time, a timeout, or the end of a retry backoff. */
export type WorkloadCause =
  | User
  | ArrivalStream
  | ListedOperations
  | { readonly kind: 'timeout'; readonly call: OpenCall; readonly attempt: number }
  | { readonly kind: 'again'; readonly call: OpenCall };
