/**
 * Scenarios as data: the latencies, the workload and the faults of a run. Times are milliseconds of virtual time.
 */
import type { Distribution } from '../data/distribution.ts';
import type { ParameterValue } from '../data/parameters.ts';
import type { Address } from '../machine/effects.ts';
import type { Schedule } from './faults.ts';
import type { Latency, LinkRule } from './latency.ts';
import type { Loops, Operation } from './loops.ts';

/** An operation of a process, with its time. The process must declare an operation of this type. */
export interface PlannedOperation {
  readonly process: Address;
  readonly operation: Operation;
  /**
   * The delay before the operation starts, counted from when the process is ready for it. Default: the scenario's
   * `think`.
   */
  readonly afterMs?: number;
  /** Instead of `afterMs`, the time of arrival. The operation waits in a queue until the process can start it. */
  readonly atMs?: number;
}

/** The operations of a run, in order. Each process starts its own operations one after the other. */
export type Workload = readonly PlannedOperation[];

/** The settings of a run. The simulator has defaults for all of them. */
export interface Scenario {
  /** One sentence on what happens in it. */
  readonly description: string;
  /** Values for the system's parameters. The others keep their defaults. */
  readonly parameters?: Readonly<Record<string, ParameterValue>>;
  /** One-way latency of messages between nodes. Default `uniform(5, 15)`, or `uniform(0.5, 4)` for real services. */
  readonly latency?: Latency;
  /** Rules for single links: latency, bandwidth, bounded queues, order. */
  readonly links?: readonly LinkRule[];
  /** Sizes of messages by type, in bytes. Default: the size of their canonical JSON in UTF-8. */
  readonly messageBytes?: Readonly<Record<string, number>>;
  /** How long a forced write takes. Default `constant(2)`, or `constant(0.1)` for real services. */
  readonly forceLatency?: Distribution;
  /** The pause before each operation, the first included. Default: none, or `uniform(0, 100)` for real services. */
  readonly think?: Distribution;
  /** The operations of the run. They replace those that the processes declare. */
  readonly operations?: Workload;
  /** Loops that generate the operations, instead of a list. */
  readonly workload?: Loops;
  /** The faults to inject. Default: none. */
  readonly faults?: Schedule;
  /**
   * The latest end of the run, in virtual time. Default 10,000, counted from the end of a load or fault that lasts
   * longer.
   */
  readonly horizonMs?: number;
  /** The response deadline for the availability metrics, in ms. Default 1,000. */
  readonly answerWithinMs?: number;
  /** Which message a queue of a design delivers next in `run`. Default: the `oldest` under a workload, and otherwise `any`. */
  readonly queueOrder?: 'oldest' | 'any';
  /**
   * Whether a run also ends as soon as no node can ever change again, although timers and messages continue, as when a
   * client retries a crashed server every second. Useful with a horizon of days. Default false.
   */
  readonly endsAtRest?: boolean;
}

/** How long a run without a given horizon lasts. */
export interface HorizonPlan {
  /** The least horizon, which covers the start of every fault and operation. */
  readonly firstMs: number;
  /** The horizon that also covers their ends, and `loadEndMs`. */
  readonly lastMs: number;
  /** The end of the last loop that only time limits, or 0. */
  readonly loadEndMs: number;
  /** The time that follows the last of these ends. */
  readonly marginMs: number;
  /** False if the scenario has set the horizon of this load. */
  readonly coversLoad: boolean;
}
