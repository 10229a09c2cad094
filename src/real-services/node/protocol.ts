/** What the simulator and the worker thread of a real node say to each other. Bytes are Latin-1 strings. */
import type { SourceLine } from '../../model/data/source-line.ts';
import type { NodeId } from '../../model/machine/effects.ts';
import type { PreparationEvent, StoreDetail } from '../../model/system/opaque-execution.ts';

export type SocketEvent =
  | {
      readonly type: 'incoming';
      readonly socket: string;
      readonly peer: NodeId;
      readonly port: number;
    }
  | { readonly type: 'connected' | 'end'; readonly socket: string }
  | { readonly type: 'data'; readonly socket: string; readonly data: string }
  | { readonly type: 'reset'; readonly socket: string; readonly code: string };

export type SocketAction =
  | {
      readonly type: 'connect';
      readonly socket: string;
      readonly peer: NodeId;
      readonly port: number;
    }
  /** `end` closes the sending half, `close` both, and `abort` resets the connection. */
  | { readonly type: 'accept' | 'refuse' | 'end' | 'close' | 'abort'; readonly socket: string }
  | {
      readonly type: 'write';
      readonly socket: string;
      data: string;
      /** Becomes the type of the message, by which metrics and crash points name it. */
      label: string;
      /** Whether it is known to belong to an operation of a client that expects no rejection. */
      readonly expectsSuccess?: true;
      /** The operation to which it belongs, counted from 0 in the order in which they began. */
      readonly operation?: number;
      /** In a detailed step: the user's frames that have caused it, innermost first, and the HTTP request that they serve. */
      readonly frames?: readonly SourceLine[];
      readonly request?: number | undefined;
    };

/** An operation of a client: the name of an exported function, and its argument. */
export interface ClientOperation {
  readonly type: string;
  readonly input?: unknown;
  readonly call?: string;
  /**
   * Declares that the programs reject it, so that its errors are no sign of a mistake in the set-up. That covers the
   * errors while it is open, except on routes that other operations request.
   */
  readonly expectsRejection?: boolean;
}

export type NodeEvent<TSettings = unknown> =
  | SocketEvent
  | PreparationEvent
  | { readonly type: 'start'; readonly settings: TSettings }
  /** The time that the last output named in `wakeAt` has come. */
  | { readonly type: 'wake' }
  | { readonly type: 'operation'; readonly operation: ClientOperation }
  /** SIGTERM, and SIGKILL after `graceMs`. The program starts again `forMs` after its end. */
  | { readonly type: 'terminate'; readonly graceMs: number; readonly forMs: number }
  /** The work that a `work` action began is done. */
  | { readonly type: 'worked'; readonly socket: string }
  /** The response of a modelled service to a `call` action. */
  | {
      readonly type: 'response';
      readonly attempt: string;
      readonly output?: unknown;
      readonly error?: string;
    };

/** An asynchronous call of `fs`. */
export interface FileCall {
  readonly name: string;
  readonly isWrite: boolean;
}

export type Action =
  | SocketAction
  | { readonly type: 'mark'; readonly name: string; readonly data: unknown }
  /** Everything up to this step must survive a crash. The later actions wait for the disk. */
  | { readonly type: 'sync' }
  /** A commit or a file call. It takes some time, which a `slow` fault multiplies. */
  | { readonly type: 'work'; readonly socket: string; readonly file?: FileCall }
  /** Calls an operation of the modelled service on this node. */
  | {
      readonly type: 'call';
      readonly operation: string;
      readonly input: unknown;
      readonly key: string;
      readonly attempt: string;
    };

export interface Input<TSettings = unknown> {
  /** The node's clock, in ms. */
  readonly now: number;
  readonly events: readonly NodeEvent<TSettings>[];
  /** Whether the node notes what only a trace needs, which makes it slow. */
  readonly isDetailed?: true;
}

export interface Output {
  readonly actions: readonly Action[];
  /** When the next timer is due. */
  readonly wakeAt: number | null;
  // The other fields never reach the state of the model. They tell what a run has tested.
  /** The timers that are pending after the step. Of those with one length, the earliest is enough. */
  readonly timers?: readonly PendingTimer[];
  /** The tables or keys whose changes the step has committed. */
  readonly writes?: readonly string[];
  /** What those commits have done, as the store itself counts it. */
  readonly changes?: readonly RowChanges[];
  readonly sqlWrites?: readonly SqlWrite[];
  /** The tables or keys that each condition reads, once they are known. `*` matches any text. */
  readonly reads?: Readonly<Record<string, readonly string[]>>;
  /** For each statement that has begun to wait: its session, and those that hold the lock. */
  readonly lockWaits?: readonly { readonly session: number; readonly holders: readonly number[] }[];
  /** The names of the databases that the step has used, and at a start those of the set-up. */
  readonly databases?: readonly string[];
  /** Only in a detailed step of a store. */
  readonly details?: readonly StoreDetail[];
  /** The ports on which a program listens. */
  readonly ports?: readonly number[];
  /** Whether a program listens for SIGTERM. */
  readonly handlesSigterm?: true;
  /** The `process.exitCode` of a program, unless it is 0. */
  readonly exitCode?: number;
}

/** The rows of a table that one commit has changed. Those of a key are its elements, and a string has one. */
export interface RowChanges {
  readonly name: string;
  readonly inserted: number;
  readonly updated: number;
  /** A TRUNCATE counts as one. */
  readonly deleted: number;
}

/** What one statement of a committed transaction has done to one table, with its functions, triggers and cascades. */
export interface SqlWrite {
  readonly statement: string;
  readonly parameters: readonly (string | null)[];
  /** The first word of the server's command tag, if that describes these changes. */
  readonly tag: string;
  readonly changes: RowChanges;
}

export interface PendingTimer {
  readonly ms: number;
  readonly dueAt: number;
  /** Whether it is not the node's own, but ends the grace period or the downtime of a fault. */
  readonly isFault?: boolean;
  /** Whether the program starts again when it is due. */
  readonly isRestart?: boolean;
  /** Whether all timers of this length only close connections that are idle. */
  readonly isKeepAlive?: boolean;
  /** Whether it is not the node's own, but the time at which the clock changes a condition. */
  readonly isCondition?: boolean;
}

/** What a worker thread hosts. Its outputs must depend only on the inputs since `reset`. */
export interface Engine<TSettings = unknown> {
  reset(): Promise<void> | void;
  step(input: Input<TSettings>): Promise<Output>;
  /** The uncontrolled sources of nondeterminism that were used, if any. */
  suspects(): readonly string[];
  /** For a store: ends all sessions, and makes the committed data the state to which `reset` returns. */
  keep?(): Promise<void>;
}

export type Request =
  | { readonly type: 'step'; readonly input: string; readonly isFirst: boolean }
  | { readonly type: 'suspects' }
  | { readonly type: 'keep' };
