/** How a system tells a run about the requests of its services. A meter reads steps, and is no part of the state. */

import type { ParameterValue } from '../data/parameters.ts';
import type { NodeId } from '../machine/effects.ts';
import type { Executed, NodeDefinition } from '../node/node.ts';
import type { Decision } from '../relation/decision.ts';
import type { DefaultInEffect } from './caveats.ts';
import type { State } from './state.ts';

/**
 * How a request ended. *degraded*: a fallback responded. *rejected*: a business rule refused it, which is a correct
 * response. *cancelled*: its caller no longer needed it, so it counts in no rate.
 */
export type RequestOutcome = 'succeeded' | 'degraded' | 'rejected' | 'failed' | 'cancelled';

/** Stands for the operations of clients, in place of the name of a service. */
export const endToEnd = 'endToEnd';

export interface OpenRequest {
  readonly service: string;
  readonly operation: string;
  readonly caller: NodeId;
  readonly startedUs: number;
  /** A long poll that waits for work is never late. */
  readonly isIdle?: boolean;
}

/** The messages of a message queue at one moment. */
export interface Backlog {
  /** Those that are neither acknowledged nor dead letters. */
  readonly messages: number;
  /** Those of them that a consumer has received. */
  readonly inFlight: number;
  /** When the oldest of them was stored. */
  readonly oldestSinceUs: number | null;
  /** For each message in flight: when it was last received, and how often so far. */
  readonly deliveries: readonly { readonly atUs: number; readonly count: number }[];
  /** For each message that was acknowledged since the previous backlog: when it was last received. */
  readonly handledSinceUs: readonly number[];
  /** Totals since the start. */
  readonly sent: number;
  readonly deadLetters: number;
}

export interface MeterOutput {
  ended(request: OpenRequest, outcome: RequestOutcome, code: string, atUs: number): void;
  /** The numbers of queued requests and of busy workers. They need not have changed. */
  load(service: string, queued: number, busy: number, atUs: number, backlog?: Backlog): void;
}

export interface Meter {
  /** The number of workers of each service; null if it has no queue and workers. */
  readonly capacities: Readonly<Record<string, number | null>>;
  /** The backlog of each message queue at the start. */
  readonly backlogs?: ReadonlyMap<string, Backlog>;
  /** The operations of a service, or the workflows for `endToEnd`. Absent if only runs can tell them. */
  operationsOf?(name: string): readonly string[];
  /** Called before the effects of the decision. */
  decided(decision: Decision, after: State, atUs: number): void;
  /** Returns the effect; a mark that ends an operation gets `degraded` or `rejected` in its data if that applies. */
  effect(effect: Executed, atUs: number): Executed;
  crashed(node: NodeId, atUs: number): void;
  openRequests(): Iterable<OpenRequest>;
  /** For each node, the calls that were sent to it again because they had no response yet. */
  readonly resends?: ReadonlyMap<NodeId, number>;
  defaultsInEffect?(run: MeasuredRun): readonly DefaultInEffect[];
}

/** The part of a run's metrics from which a meter tells whether a default has mattered. */
export interface MeasuredRun {
  readonly nodes: Readonly<Record<NodeId, { readonly restarts: number }>>;
  readonly services?: Readonly<Record<string, MeasuredService>>;
}

interface MeasuredService {
  readonly load: Readonly<Record<'utilisation' | 'meanQueueLength', number | null>> | null;
  readonly backlog?: object;
}

export interface MeteredInstance {
  readonly parameters: Readonly<Record<string, ParameterValue>>;
  readonly nodes: readonly NodeDefinition[];
}

/** Called once for each run. */
export type MeterFactory = (instance: MeteredInstance, output: MeterOutput) => Meter;
