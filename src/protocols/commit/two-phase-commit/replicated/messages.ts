/** The events between a coordinator and the Raft server on its node, and the addresses of both. */
import type { Address, NodeId } from '../../../../model/machine/effects.ts';
import type { CoordinatorRecord } from '../messages.ts';

/** The coordinator's decision record, which is a command of the replicated log here. */
export type DecisionRecord = Extract<CoordinatorRecord, { readonly record: 'commit' | 'abort' }>;

export type LogEvent =
  /** The server has applied this decision, so the log has committed it. */
  | { readonly type: 'APPLIED'; readonly decision: DecisionRecord }
  /** The server is the leader, and has applied an entry. */
  | { readonly type: 'LEADS' };

export const serverAddress = (node: NodeId): Address => `${node}/server`;
export const coordinatorAddress = (node: NodeId): Address => `${node}/coordinator`;
