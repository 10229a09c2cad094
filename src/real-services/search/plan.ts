/**
 * A plan determines a run. By default, messages take no time, and each piece of work runs until it ends or waits. The
 * plan lists the points at which the run deviates from that.
 */
import { hash } from 'node:crypto';
import type { NodeId } from '../../model/machine/effects.ts';
import type { NodeRole } from '../../model/system/opaque-execution.ts';
import type { ScheduleStage } from '../../model/system/schedule-report.ts';
import type { Pace } from '../judge/pace.ts';
import type { Classification, Protocol } from '../node/roles.ts';

/**
 * A request, statement, command or response that is about to arrive; a commit or a file call that is
 * about to complete; or, of a modelled service, a call that may fail or a `choose`.
 */
export interface Step {
  readonly kind: 'message' | 'commit' | 'file' | 'call' | 'choice';
  readonly from: NodeId;
  readonly to: NodeId;
  /** What it is, without its values. */
  readonly name: string;
  readonly data: string;
  readonly role?: Classification['role'];
  readonly protocol?: Protocol;
  readonly isWrite?: boolean;
  readonly isCommit?: boolean;
  /** If its sender is a store that has just committed changes: their tables, or an empty text for keys. */
  readonly writes?: string | undefined;
  /** Those of its nodes that listen for SIGTERM. */
  readonly handlingSigterm?: readonly NodeId[];
  /** For a message: the endpoints of its sender and its receiver. */
  readonly ends?: readonly [string, string];
  /** For a message: whether its sender has sent others that have not arrived. */
  readonly hasSiblings?: boolean;
  /** For a choice: the indices of the alternatives with different results. */
  readonly alternatives?: readonly number[];
}

/** The end of a burst: all work has ended or waits. */
export interface QuiescentPoint {
  readonly kind: 'quiescent';
  /** What began the burst: an operation, the start or the end of a disturbance, or else a timer of this node. */
  readonly cause: 'operation' | 'disturbance' | { readonly node: NodeId; readonly timerMs: number };
  /** Whether any segment has arrived in it, even one that only closes a connection. */
  readonly hasTraffic: boolean;
}

export type Point = (Step | QuiescentPoint) & {
  readonly atMs: number;
  readonly isHolding: boolean;
  /** Whether the clients still wait for the programs to listen, or for a preparation. */
  readonly isDuringStart: boolean;
  /** Whether any idle time before it was skipped. */
  readonly followsJump: boolean;
  /** Whether a held message has waited for it. */
  readonly isTakeover?: boolean;
};

export type Action =
  /** Holds a commit, a file call, or a message with the rest of its connection. */
  | {
      readonly kind: 'hold';
      readonly untilMs: number;
      /** It then goes on until this work occurs, and for its own length after that. */
      readonly outlasts?: string;
    }
  | { readonly kind: 'release' | 'reset' | 'fail' }
  /** The program gets SIGTERM before the step. */
  | { readonly kind: 'terminate'; readonly node: NodeId; readonly forMs: number }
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
  readonly pause?: {
    readonly position: number;
    readonly untilMs: number;
    /** From then on, its idle time is skipped. */
    readonly idleFromMs?: number;
  };
  /** Default: that of the timing. The indices of the points after a jump depend on it. */
  readonly pace?: Pace;
  readonly deviations: readonly Deviation[];
}

/** The times that a trial run without disturbances has suggested. */
export interface Timing {
  readonly firstOperationMs: number;
  /** With this gap, operations do not overlap unless they are disturbed. */
  readonly gapMs: number;
  readonly pace: Pace;
  /** The longest delay and outage. It outlasts the timers. */
  readonly longMs: number;
}

export interface Rules {
  readonly timing: Timing;
  readonly roles: Readonly<Record<NodeId, NodeRole>>;
  /** Whether to leave out the plans whose runs differ from another's only in the order of independent steps. */
  readonly prunes: boolean;
  /** False if the points before the clients are ready get no deviations. */
  readonly disturbsStart: boolean;
  readonly lookAheadMs: number;
  readonly allSchedules: boolean;
}

export interface Job {
  readonly stage: ScheduleStage['name'];
  readonly plan: Plan;
  /** Jobs of one kind do the same at similar points, so the first of each kind runs before the second of any. */
  readonly kind: string;
  /** Whether its point is next to an effect, where most bugs show. */
  readonly isPromising: boolean;
  readonly isDuringStart?: boolean;
  /** Whether it disturbs an idle poll. */
  readonly isPoll?: boolean;
  /** It is left out if earlier jobs have all these goals. */
  readonly goals?: readonly string[] | undefined;
  /** The work of the run that it varies. For a fault, it is only what comes long after its point. */
  readonly knownWork?: readonly string[];
  /** Whether its plan has run, and is now to be tried with longer pauses. */
  readonly isProbe?: boolean;
}

/** A job that is needed only once for all the runs that are likely to leave the same work. */
export interface Proposal {
  readonly key: string;
  readonly job: Job;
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
