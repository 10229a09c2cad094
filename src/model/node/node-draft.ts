/** The mutable working copy of a node during a step: its processes, its disk, and its pending effects and events. */
import type { BlockedWork, Executed, NodeDefinition, NodeState, RunningProcess } from './node.ts';

export interface NodeDraft {
  readonly definition: NodeDefinition;
  /** The node's clock in ms, for processes that read it. */
  readonly now: number | undefined;
  running: readonly RunningProcess[];
  /** Whether the step has copied `running`, and so may change it in place. */
  ownsRunning: boolean;
  disk: NodeState['disk'];
  /** The effects to execute. All of them run before the next event is handled. */
  readonly effects: BlockedWork['effects'][number][];
  /** The events to handle, in FIFO order. */
  readonly events: BlockedWork['events'][number][];
  readonly executed: Executed[];
  /** The number of sends and writes so far. Each is a possible crash point. */
  points: number;
}

export type EmittedMark = Extract<Executed, { readonly type: 'mark' }>;
