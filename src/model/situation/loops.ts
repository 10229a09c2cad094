/**
 * Generated workloads, as data. In a closed loop each user waits for a response, thinks, and starts the next operation.
 * In an open loop the arrivals do not depend on the responses (Schroeder, Wierman, Harchol-Balter, "Open Versus Closed:
 * A Cautionary Tale", NSDI 2006).
 */
import type { EventObject } from 'xstate';
import type { Distribution } from '../data/distribution.ts';
import type { Address } from '../machine/effects.ts';

/** How the value of a generated field is chosen. */
export type FieldDistribution =
  /** One of `keys` keys, `k1` and so on, all equally likely. */
  | { readonly kind: 'uniform'; readonly keys: number; readonly prefix?: string }
  /**
   * One of `keys` keys, with the i-th key's probability proportional to `1 / i ** exponent` (default exponent 0.99).
   */
  | {
      readonly kind: 'zipf';
      readonly keys: number;
      readonly exponent?: number;
      readonly prefix?: string;
    }
  /** One of the values, by weight. Without weights all are equally likely. */
  | {
      readonly kind: 'values';
      readonly values: readonly unknown[];
      readonly weights?: readonly number[];
    }
  /** `client#1`, `client#2`: the serial number of the operation at its client. Unique in the run. */
  | { readonly kind: 'serial' };

export type Fields = Readonly<Record<string, FieldDistribution>>;

/** An operation: an event of the client's machine, with any fields. */
export type Operation = EventObject | (EventObject & Readonly<Record<string, unknown>>);

/** One kind of operation of a mix. */
export interface MixedOperation {
  readonly operation: Operation;
  /** Relative frequency. Default 1. */
  readonly weight?: number;
  /** Generated fields. They replace the same fields of `operation`. */
  readonly fields?: Fields;
}

/** When the operations of an open loop arrive. */
export type Arrivals =
  /** A Poisson process: exponential gaps. */
  | { readonly kind: 'poisson'; readonly perSecond: number }
  /** One arrival every `everyMs`. */
  | { readonly kind: 'constant'; readonly everyMs: number }
  /** Independent gaps with any distribution. */
  | { readonly kind: 'renewal'; readonly gap: Distribution }
  /** Alternates between on (first) and off. While on, a Poisson process with `perSecond`. */
  | {
      readonly kind: 'bursts';
      readonly perSecond: number;
      readonly on: Distribution;
      readonly off: Distribution;
      /** The arrival rate during off periods. Default 0. */
      readonly offPerSecond?: number;
    }
  /**
   * A Poisson process whose rate follows a sine wave around `perSecond`, with the period `periodMs` and the peak at
   * `peakAtMs`.
   */
  | {
      readonly kind: 'diurnal';
      readonly perSecond: number;
      /** The relative amplitude of the rate: 0 is a constant rate, and with 1 the rate falls to zero. Default 0.5. */
      readonly amplitude?: number;
      /** The length of one cycle of the arrival rate. Default: a day. */
      readonly periodMs?: number;
      /** The time at which the arrival rate peaks. Default: half a period. */
      readonly peakAtMs?: number;
    };

/**
 * Retries of operations. A client recognises a retry by the field `call`, so the loop needs a field `call` of kind
 * `serial`.
 */
export interface Retries {
  /** The maximum number of attempts, including the first. With 1, users give up after `timeoutMs` without retrying. */
  readonly attempts: number;
  /** An attempt times out if it has no response after this time. Default: never. */
  readonly timeoutMs?: number;
  /** The pause before each retry. Default none. */
  readonly pause?: Distribution;
}

interface LoopBase {
  /** The name that identifies the loop's random number streams. Default: its position in the list, from 1. */
  readonly name?: string;
  /** The clients; each has its own copy of the loop. Default: all processes that declare operations. */
  readonly processes?: readonly Address[];
  /** The operations to draw from, by weight. Default: those that the process declares, all equally likely. */
  readonly mix?: readonly MixedOperation[];
  /** Fields of all operations of the mix. */
  readonly fields?: Fields;
  /** The greatest number of operations of each client. Default: no limit. */
  readonly operations?: number;
  /** Start of the loop. Default 0. */
  readonly fromMs?: number;
  /** End of the loop. Default: the end of the run. */
  readonly untilMs?: number;
  /** How users repeat an operation that fails or times out. Default: no retries. */
  readonly retries?: Retries;
}

export interface ClosedLoop extends LoopBase {
  readonly loop: 'closed';
  /**
   * The number of concurrent users of each client, each with one operation at a time. With several users, operations
   * need a `call` id. Default 1.
   */
  readonly users?: number;
  /** Think time before the first operation and after each response. Default: the run's `think`. */
  readonly think?: Distribution;
}

export interface OpenLoop extends LoopBase {
  readonly loop: 'open';
  /** When the operations of each client arrive. */
  readonly arrivals: Arrivals;
}

export type Loop = ClosedLoop | OpenLoop;

/** The loops of a run. A client can have several. */
export type Loops = readonly Loop[];

/**
 * Returns the unique id of an operation: its string field `call`, if it has one. A client can have several operations
 * with ids pending at once; the marks `returned` and `failed` carry the id of the operation that ends.
 */
export function callOf(data: unknown): string | undefined {
  if (typeof data !== 'object' || data === null || !('call' in data)) return undefined;
  return typeof data.call === 'string' ? data.call : undefined;
}
