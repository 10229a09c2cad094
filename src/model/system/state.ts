/** The global state of a system, on which the transition relation is defined. */

import type { NodeState, RoutedEnvelope } from '../node/node.ts';
import type { Decision } from '../relation/decision.ts';
import type { ClientHistory } from './client-history.ts';
import type { InFlightMessages } from './network.ts';

/**
 * Fault counters, which the scope bounds. Message losses are counted only in metrics, because a counter here would make
 * otherwise equivalent states distinct.
 */
export interface FaultCount {
  readonly crashes: number;
  readonly restarts: number;
  readonly partitions: number;
  readonly diskLosses: number;
  /** Forced writes that a disk acknowledged without persisting them. */
  readonly lostForces: number;
  readonly failedWrites: number;
}

export const noFaults: FaultCount = {
  crashes: 0,
  restarts: 0,
  partitions: 0,
  diskLosses: 0,
  lostForces: 0,
  failedWrites: 0,
};

/** The faults that the scope bounds, as counted in a state. */
export const faultNames = Object.keys(noFaults) as readonly (keyof FaultCount)[];

/** The counters after one more fault of this kind. */
export function countFault(faults: FaultCount, kind: keyof FaultCount): FaultCount {
  const { crashes, restarts, partitions, diskLosses, lostForces, failedWrites } = faults;
  const after = { crashes, restarts, partitions, diskLosses, lostForces, failedWrites };
  after[kind]++;
  return after;
}

/** The kind of fault that a decision counts as, apart from a crash that may interrupt it. */
export function faultKindOf({ type }: Decision): keyof FaultCount | undefined {
  switch (type) {
    case 'crash':
      return 'crashes';
    case 'restart':
      return 'restarts';
    case 'cut':
      return 'partitions';
    case 'loseDisk':
      return 'diskLosses';
    case 'loseForce':
      return 'lostForces';
    case 'failWrite':
      return 'failedWrites';
    default:
      return undefined;
  }
}

export interface State {
  /** The state of each node, by node index. */
  readonly nodes: readonly NodeState[];
  readonly flight: InFlightMessages;
  /** On a duplicating network, the last delivered message. */
  readonly delivered?: RoutedEnvelope;
  /** The cut links, each encoded as source * nodes + target, sorted. */
  readonly cuts: readonly number[];
  readonly faults: FaultCount;
  /** The observer's state after the marks so far. */
  readonly observed: unknown;
  /** The client history. Present only if a property needs it. */
  readonly history?: ClientHistory;
}

/** A state under construction. */
export type StateDraft = { -readonly [K in keyof State]: State[K] };

/**
 * Builds a state from these parts. Avoids object spread, which would give states many V8 hidden classes and slow down
 * property access.
 */
export function stateWith(
  { observed, history, delivered }: Pick<State, 'observed' | 'history' | 'delivered'>,
  nodes: State['nodes'],
  flight: State['flight'],
  cuts: State['cuts'],
  faults: FaultCount,
): StateDraft {
  const state: StateDraft =
    history === undefined
      ? { nodes, flight, cuts, faults, observed }
      : { nodes, flight, cuts, faults, observed, history };
  if (delivered !== undefined) state.delivered = delivered;
  return state;
}

/** The node of that index. */
export function nodeAt(state: State, index: number): NodeState {
  const node = state.nodes[index];
  if (node === undefined) throw new Error(`invariant broken: the state has no node ${index}`);
  return node;
}
