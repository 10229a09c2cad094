/** What a search of the schedules of real services has done. It is all that the verdict claims. */
import type { Activity } from './activity.ts';

export interface ScheduleStage {
  readonly name: 'orders' | 'preemption' | 'fault' | 'late message' | 'pairs' | 'random';
  /**
   * `reduced`: it has run all its schedules but those that are left out. `sampled`: it has made its fixed number of
   * runs, which are not all that exist.
   */
  readonly status: 'exhausted' | 'reduced' | 'sampled' | 'unfinished';
  /** The messages and commits at which it places its disturbance, counted once for each undisturbed schedule. */
  readonly points: number;
  readonly runs: number;
  /** The schedules that resemble one that runs, without those that only their runs would show. */
  readonly leftOut: number;
}

/** With a pause of this length between two operations, a run seems to fail without a fault, as when a key expires. */
export interface PauseLimit {
  readonly ms: number;
  /** Empty if that run cannot be judged, or follows a clean-up that breaks a property. */
  readonly properties: readonly string[];
}

export interface ScheduleReport {
  readonly stages: readonly ScheduleStage[];
  /** The runs of all stages. */
  readonly runs: number;
  /** The schedules that all stages have left out, and that `allSchedules` runs. */
  readonly leftOut: number;
  /** If any are left out: what the others cover, in words. */
  readonly coverage?: readonly string[];
  /** The most rounds of long or endless loops in one order that write new values and get no disturbance. */
  readonly undisturbedRounds: number;
  /** The runs with at most one disturbance whose conformance is undecided. Any makes the verdict unknown. */
  readonly undecidedRuns: number;
  /** The orders, faults and delays that the stages try, in words. Empty if the search ended before it knew them. */
  readonly bounds: readonly string[];
  /** The verdict claims nothing about such a pause, or a longer one. */
  readonly pauseLimit?: PauseLimit;
  /** The stage that found the violation. */
  readonly foundIn?: ScheduleStage['name'];
  /** The stage whose disturbance the counterexample has, if shrinking has changed that. */
  readonly shrunkTo?: ScheduleStage['name'];
  /** The entry of `setAside` with which the search would go on past the violation. */
  readonly finding?: string;
  /** Each entry of `setAside`, with the violating runs that it has matched and the properties that they violate. */
  readonly setAside?: readonly {
    readonly finding: string;
    readonly runs: number;
    readonly properties: readonly string[];
  }[];
  /** Why the verdict is unknown, unless the search was stopped. */
  readonly reason?: string;
  readonly activity?: Activity;
}
