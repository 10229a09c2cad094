/**
 * Faults of a run as data. Times are milliseconds of virtual time. src/simulator/faults/catalogue.ts describes each
 * kind and its options.
 */
import type { Distribution } from '../data/distribution.ts';
import type { NodeId } from '../machine/effects.ts';

/** The point at which a node crashes: before or after its n-th message, record, write or step (`decision`). */
export interface CrashPoint {
  readonly moment: 'before' | 'after';
  /** Counted from 1, among the node's messages and records with this name. */
  readonly nth: number;
  /** The name of the message or record that identifies the crash point. */
  readonly message?: string;
  /**
   * Instead of matching a name, counts all of the node's sent messages, received messages, written records, or steps
   * other than restarts (`decision`).
   */
  readonly any?: 'send' | 'receive' | 'write' | 'decision';
}

/** A crash point that is identified by the name of a message or record. */
export type NamedPoint = CrashPoint & { readonly message: string };

/** When a fault begins (default 0), how long it lasts (default: until the end), and how often it is repeated. */
export interface Span {
  readonly atMs?: number;
  readonly forMs?: number;
  /** Repeats the fault every `everyMs`, `times` times in total, to model flapping. */
  readonly repeat?: { readonly everyMs: number; readonly times: number };
}

/** Directed links: messages from the first node to the second. */
export type LinkList = readonly (readonly [NodeId, NodeId])[];

/**
 * The links that a fault affects: links between groups, a list of links, or the links of a shape. Exactly one of
 * `groups`, `links` and `shape` is given.
 */
export interface LinkChoice {
  /** Links between nodes of different groups. Nodes that are in no group form another group. */
  readonly groups?: readonly (readonly NodeId[])[];
  /** With `groups`: only links out of the first group, or only links into it. */
  readonly direction?: 'out' | 'in';
  readonly links?: LinkList;
  readonly shape?: PartitionShape;
  /**
   * The nodes to which `shape` applies, in the order in which it assigns their roles. Default: all nodes, in a random
   * order.
   */
  readonly nodes?: readonly NodeId[];
  /** With the shape `primaries`: the nodes of each machine, which are isolated together. Default: each node has its own. */
  readonly machines?: readonly (readonly NodeId[])[];
}

/** Shapes of partitions, after Jepsen's nemeses. */
export type PartitionShape =
  /** The first node is separated from all others. */
  | 'isolate-one'
  /** The first half of the nodes, rounded down, is separated from the rest. */
  | 'halves'
  /** The other nodes form two halves. Only the first node is connected to both. */
  | 'bridge'
  /** The nodes form a ring. Each is connected to the majority nearest to it, a different one for each node. */
  | 'majorities-ring'
  /** Each current primary of the system is isolated. */
  | 'primaries';

/** A crash at a time or at a point. The node restarts after `forMs`, or never. */
export interface CrashFault {
  readonly fault: 'crash';
  readonly node: NodeId;
  readonly atMs?: number;
  readonly point?: CrashPoint;
  readonly forMs?: number;
  /** The node loses its disk too. Default false. */
  readonly loseDisk?: boolean;
  /** Which unforced log entries survive the crash. Default: a random prefix, each length equally likely. */
  readonly tail?: 'drawn' | 'lost' | 'kept' | 'torn';
}

/**
 * Restarts a crashed node at a given time, or whenever a process emits a mark. The second form models an operator who
 * restarts a node on request; a node that is up is stopped first.
 */
export interface RestartFault {
  readonly fault: 'restart';
  readonly node: NodeId;
  readonly atMs?: number;
  readonly mark?: string;
  /** The downtime of a restart that a mark triggers. Default 0. */
  readonly takesMs?: number;
}

/** Messages that arrive over the links are dropped. */
export interface PartitionFault extends LinkChoice, Span {
  readonly fault: 'partition';
}

/** Messages on these links are held back, and delivered when the fault ends. */
export interface HoldFault extends LinkChoice, Span {
  readonly fault: 'hold';
}

/** Each message is lost or duplicated with this probability, drawn at its delivery. */
interface ChanceFault<K extends string> extends Span {
  readonly fault: K;
  readonly probability: number;
  /** Default: every link. */
  readonly links?: LinkList;
}
export type LossFault = ChanceFault<'loss'>;
export type DuplicationFault = ChanceFault<'duplication'>;

/** Messages that are sent during the fault have an additional delay with this distribution. */
export interface DelayFault extends Span {
  readonly fault: 'delay';
  readonly by: Distribution;
  readonly links?: LinkList;
}

/** Packet loss on a connection that retransmits, as TCP does: no message is lost, but some are delayed. */
export interface PacketLossFault extends ChanceFault<'packet-loss'> {
  /** The retransmission timeout, doubled after each loss. Default 200. */
  readonly resendAfterMs?: number;
}

/** A fault of one node. */
interface NodeFault<K extends string> extends Span {
  readonly fault: K;
  readonly node: NodeId;
}
export type PauseFault = NodeFault<'pause'>;

/** Slows a node down: all its work takes `factor` times as long, and each event takes `handlingMs` longer. */
export interface SlowFault extends NodeFault<'slow'> {
  readonly factor?: number;
  readonly handlingMs?: number;
  /** If true, a crash of the node ends the slowdown, as with a memory leak in its processes. Default false. */
  readonly untilCrash?: boolean;
}
export interface ClockOffsetFault extends NodeFault<'clock-offset'> {
  readonly byMs: number;
}
export interface ClockDriftFault extends NodeFault<'clock-drift'> {
  /** Speed of the node's clock: 1.001 gains one millisecond each second. */
  readonly rate: number;
}
export interface ClockJumpFault extends NodeFault<'clock-jump'> {
  readonly byMs: number;
}
export interface ClockStrobeFault extends NodeFault<'clock-strobe'> {
  readonly byMs: number;
  /** The time between two jumps in opposite directions. */
  readonly periodMs: number;
  readonly forMs: number;
}
export interface SlowDiskFault extends NodeFault<'slow-disk'> {
  readonly factor: number;
}

/** A disk fault that hits each forced write completing while it is active, with the given probability (default 1). */
interface WriteFault<K extends string> extends NodeFault<K> {
  readonly probability?: number;
}
/** The disk acknowledges the write without persisting it, so a crash can lose it. */
export type LostForceFault = WriteFault<'lost-force'>;
/** The write fails, as on a full disk. A node that stops because of it restarts when the fault ends. */
export type FailedWriteFault = WriteFault<'failed-write'>;
/** The node cannot read its log, so it cannot restart before the fault ends. */
export type ReadErrorFault = NodeFault<'read-error'>;

/** Each call whose service time ends during the fault fails with this probability, and has no effect. */
export interface BrownoutFault extends NodeFault<'error'> {
  readonly probability: number;
  readonly point?: never;
}

/** Ends all current faults of these nodes, and cancels all later ones. */
export interface HealFault {
  readonly fault: 'heal';
  readonly atMs?: number;
  /** The nodes that are healed; faults of other nodes continue. Default: all nodes. */
  readonly nodes?: readonly NodeId[];
}

/** The faults that have a duration. */
export type LastingFault =
  | PartitionFault
  | HoldFault
  | LossFault
  | DuplicationFault
  | DelayFault
  | PacketLossFault
  | PauseFault
  | SlowFault
  | ClockOffsetFault
  | ClockDriftFault
  | ClockJumpFault
  | ClockStrobeFault
  | SlowDiskFault
  | LostForceFault
  | FailedWriteFault
  | ReadErrorFault
  | BrownoutFault;

/** A fault of a real process or its connections, at a time or at a point. */
interface TriggeredFault<K extends string> {
  readonly fault: K;
  readonly node: NodeId;
  readonly atMs?: number;
  readonly point?: CrashPoint;
}

/** The process dies, as by SIGKILL. Its host closes its connections, and refuses new ones for `forMs`. */
export interface KillFault extends TriggeredFault<'kill'> {
  readonly forMs: number;
}

/** A program gets SIGTERM, and is killed if it has not exited after `graceMs`. It starts again `forMs` after its end. */
export interface TerminateFault extends TriggeredFault<'terminate'> {
  /** Default 30,000, as in Kubernetes. */
  readonly graceMs?: number;
  readonly forMs: number;
}

/** Resets the connection of the message at `point`, or at `atMs` all connections of the node. */
export type ResetFault = TriggeredFault<'reset'>;

/** The message at `point`, and what follows it on its connection, arrives `forMs` late. */
export interface StallFault extends TriggeredFault<'stall'> {
  /** Only messages from this time on are counted. Default 0. */
  readonly atMs?: number;
  readonly point: CrashPoint;
  readonly forMs: number;
}

/** The call at `point`, or the first after `atMs`, fails at a modelled service with an `errorRate`. */
interface ErrorFault extends TriggeredFault<'error'> {
  readonly probability?: never;
}

/** The faults that only real services have. */
export type ProcessFault = KillFault | TerminateFault | ResetFault | StallFault | ErrorFault;

/** The events by which such faults reach a real process. Each is a decision `choose`, so it replays. */
export type FaultEvent =
  | { readonly type: 'fault.kill' | 'fault.start' }
  | { readonly type: 'fault.terminate'; readonly graceMs: number; readonly forMs: number }
  | { readonly type: 'fault.reset'; readonly peer?: NodeId; readonly connection?: string };

/** The decision `choose` by which a brownout fails a call. No process declares it, so no check takes it. */
export const injectedError = { type: 'INJECTED_ERROR' } as const;

export const isFaultEvent = (event: { readonly type: string }): event is FaultEvent =>
  event.type.startsWith('fault.');

export type Fault = CrashFault | RestartFault | HealFault | LastingFault | ProcessFault;

/** The faults of a run, as data. */
export type Schedule = readonly Fault[];
