/**
 * A plan determines a run. By default, messages take no time, and each piece of work runs until it ends or waits. The
 * plan lists the points at which the run deviates from that.
 */
import { hash } from 'node:crypto';
import type { NodeId } from '../../model/machine/effects.ts';
import type { ScheduleStage } from '../../model/system/schedule-report.ts';

/** A request, statement, command or response that is about to arrive; a commit; or a `choose` of a modelled service. */
export interface Step {
  readonly kind: 'message' | 'commit' | 'choice';
  readonly from: NodeId;
  readonly to: NodeId;
  /** What it is, without its values. */
  readonly name: string;
  readonly data: string;
  readonly isWrite?: boolean;
  /** For a message: the endpoints of its sender and its receiver. */
  readonly ends?: readonly [string, string];
  /** For a message: whether its sender has sent others that have not arrived. */
  readonly hasSiblings?: boolean;
  /** For a choice: the indices of the alternatives with different results. */
  readonly alternatives?: readonly number[];
}

/** The end of a burst: all work has ended or waits. */
export interface Rest {
  readonly kind: 'rest';
  /** What began the burst: an operation, the start or the end of a disturbance, or else a timer of this node. */
  readonly cause: 'operation' | 'disturbance' | { readonly node: NodeId; readonly timerMs: number };
  /** Whether any segment has arrived in it, even one that only closes a connection. */
  readonly hasTraffic: boolean;
}

export type Point = (Step | Rest) & { readonly atMs: number; readonly isHolding: boolean };

export type Action =
  /** Holds a commit, or a message with the rest of its connection. */
  | { readonly kind: 'hold'; readonly untilMs: number }
  | { readonly kind: 'release' | 'reset' }
  /** The receiver dies before the message, and the sender after it. */
  | { readonly kind: 'kill receiver' | 'kill sender'; readonly forMs: number }
  | { readonly kind: 'choose'; readonly alternative: number };

/** `at` is the index of a point. Its time shows whether the run has come there in the same way. */
export type Deviation = Action & { readonly at: number; readonly atMs: number };

export interface Plan {
  /** The indices of the operations, in the order in which they begin. */
  readonly order: readonly number[];
  /** The time from the start of one operation to that of the next. */
  readonly gapMs: number;
  /** The operations from this position of the order on begin later. */
  readonly pause?: { readonly position: number; readonly untilMs: number };
  /** Whether the run goes on for the whole time in which it may settle, even if it is quiet. */
  readonly awaitsRecovery?: boolean;
  readonly deviations: readonly Deviation[];
}

/** The times that a trial run without disturbances has suggested. */
export interface Timing {
  readonly firstOperationMs: number;
  /** With this gap, operations do not overlap unless they are disturbed. */
  readonly gapMs: number;
  /** A run goes on for so long after its last new work. */
  readonly quietMs: number;
  /** The longest delay and outage. It outlasts the timers. */
  readonly longMs: number;
}

export interface Job {
  readonly stage: ScheduleStage['name'];
  readonly plan: Plan;
  /** Jobs of one kind do the same at similar points, so the first of each kind runs before the second of any. */
  readonly kind: string;
  /** Whether its point is next to an effect, where most bugs show. */
  readonly isPromising: boolean;
}

/** A hash, since many jobs wait and the statements of an ORM are long. */
export const kindOf = (...parts: readonly unknown[]): string =>
  hash('sha1', parts.join(' '), 'base64url').slice(0, 12);

export const shortOutageMs = 50;

/** The plan with one more deviation. */
export const deviate = (plan: Plan, at: number, { atMs }: Point, action: Action): Plan => ({
  ...plan,
  deviations: [...plan.deviations, { ...action, at, atMs }],
});

/** When the last operation begins. */
export const lastStartMs = ({ order, gapMs }: Plan, firstOperationMs: number): number =>
  firstOperationMs + Math.max(0, order.length - 1) * gapMs;
