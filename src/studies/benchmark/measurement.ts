/** What the benchmark reports of one system. It is also a row of the JSON. */
import type { Values } from '../protocols/placement.ts';
import type { Caveat } from './caveats.ts';
import type { Trend } from './drift.ts';
import type { Figure } from './figure.ts';
import type { LoadPoint } from './load-curve.ts';
import type { Outages } from './measure-outages.ts';
import type { Usage } from './usage.ts';

export type FigureName =
  | 'p50Ms'
  | 'p99Ms'
  | 'messages'
  | 'fsyncs'
  | 'abortRate'
  | 'survivedCrashes'
  | `${'crash' | 'partition'}${'Failover' | 'Outage' | 'Settled'}Ms`;

/** A figure of the compared operation, or of the other operation or the load that precedes its name. */
export type CellName = FigureName | `${string} ${FigureName}`;

type ByRegion = readonly { readonly region: string; readonly p50Ms: Figure }[];

export interface Measurement {
  readonly operation: string;
  /** The types of its requests, if they are made in turn. */
  readonly cycle?: readonly string[];
  /** Whether another operation costs as much, and the system names none. */
  readonly isTied?: true;
  readonly parameters: Values;
  readonly sites: readonly { readonly nodes: readonly string[]; readonly region: string | null }[];
  readonly caller: string;
  /** The servers that take the requests themselves, if there are several. Each is asked if a fault hits the caller. */
  readonly askedServers?: readonly string[];
  readonly isOnce: boolean;
  /** Whether the only request of a run comes at its start. */
  readonly isAtStart?: true;
  readonly requests: number;
  /** The number of the runs for latency, the requests and clients of each, and the mean time from its warm-up to its last request. */
  readonly latencyRuns: Readonly<Record<'count' | 'requests' | 'clients' | 'ms', number>> & {
    /** Without load: the pause after a request that has lost a message. */
    readonly pauseMs?: number;
  };
  /** The median latency with fewer clients, if it is clearly lower. */
  readonly fewerClientsP50Ms?: number;
  /** How the latency changes over those runs. */
  readonly trend?: Trend;
  readonly unanswered: number;
  readonly figures: Readonly<Record<FigureName, Figure>>;
  readonly isOverloaded: boolean;
  /** How the measured requests differ from those that were asked for. */
  readonly mismatch?: string;
  /** Without load: whether an added fault begins or ends among the requests. */
  readonly hasTimedFault?: true;
  /** Whether each run for latency has drawn its own added faults. */
  readonly hasDrawnFaults?: true;
  /** A timer whose effect on the median latency the runs may have missed. */
  readonly missedTimerMs?: number;
  /** Empty unless the deployment has several regions. */
  readonly byRegion: ByRegion;
  /** The operations of `--workload`. */
  readonly mix: readonly {
    readonly operation: string;
    readonly percent: number;
    /** Its weight in the workload, if that has a `mix`. */
    readonly weight?: number;
    readonly p50Ms: Figure;
    readonly p99Ms: Figure;
    readonly byRegion: ByRegion;
  }[];
  /** The operations of a cycle, unless a mix replaces it. */
  readonly inTurn?: readonly ({ readonly operation: string } & Record<'p50Ms' | 'p99Ms', Figure>)[];
  /** At the requested load. */
  readonly underLoad?: Usage;
  /** Whether any timer, and whether one of a client, has fired in the runs with a crash. */
  readonly crashTimers: { readonly any: boolean; readonly client: boolean };
  /** How long the end of an outage is awaited. */
  readonly patienceMs: number;
  /** The outage after a crash with five requests per timeout, if it is clearly shorter. */
  readonly sparseOutageMs?: number;
  /** The longest time to settle after a crash. */
  readonly longestSettledMs?: number;
  /** The names of the properties that the system claims. */
  readonly claims: readonly string[];
  readonly clientTimersMs: readonly (number | null)[];
  /** A property whose check has exhausted its budget in some run. */
  readonly undecided?: string;
  readonly caveats: readonly Caveat[];
  /** A property that a run of a figure violates. It is not certain if a repeated request may be the cause. */
  readonly violation?: {
    readonly property: string;
    readonly figure: CellName;
    readonly isCertain: boolean;
  };
  readonly distribution: readonly { readonly percent: number; readonly ms: number }[];
  readonly load: readonly LoadPoint[];
  readonly waits: Readonly<Record<'crash' | 'partition', Outages['waits']>>;
  readonly otherOperations: readonly ({
    readonly operation: string;
    readonly byRegion: ByRegion;
  } & Record<'p50Ms' | 'messages' | 'fsyncs', Figure>)[];
}
