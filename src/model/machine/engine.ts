/** What an orchestrator tells the simulator about its workflow engine, in whichever system it runs. */
import type { NodeId } from './effects.ts';

export interface EngineSettings {
  /** The shortest election timeout. All other timers of the replication protocol are in proportion to it. */
  readonly timeoutMs?: number | undefined;
  readonly groupCommit?: boolean | undefined;
}

export interface Engine {
  readonly nodes: readonly NodeId[];
  /** Who adds group commit under a workload: the simulated disk, or the protocol. Absent if the protocol always has it. */
  readonly groupCommitBy?: 'disk' | 'protocol' | undefined;
  /** A bound on the election timeouts, with the given value of the parameter `engine.timeoutMs`. */
  longestTimeoutMs?(timeoutMs: number | undefined): number;
  /** Absent if the engine has no timeout, or the system has chosen one. */
  readonly defaultTimeout?: {
    readonly ms: number;
    /** A longer one, if these typical durations never meet the default. */
    raisedFor(roundTripMs: (a: NodeId, b: NodeId) => number, fsyncMs: number): number | undefined;
  };
  /** The default time for the votes of a transaction, if one had to be retried before this view of the system. */
  missedVoteTimeoutMs?(view: never): number | undefined;
  /** Two orchestrators whose committed logs contradict each other in this view of the system. */
  divergedNodes?(view: never): readonly [NodeId, NodeId] | undefined;
}
