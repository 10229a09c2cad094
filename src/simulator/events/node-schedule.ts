/** The simulator's state for one node: timers, the current write, deferred events and planned crashes. */
import type { Address } from '../../model/machine/effects.ts';
import type { CrashFault } from '../../model/situation/faults.ts';
import type { PlannedCrash } from '../faults/crash-points.ts';
import type { NodeClock } from '../kernel/clock.ts';
import type { PendingEvent, PendingTimer } from '../kernel/pending.ts';
import type { NodeFacts } from '../prepared.ts';
import { ScheduledChoices } from './choices.ts';

export interface NodeSchedule extends NodeFacts {
  /** The incarnation number: it counts crashes. Events of an earlier incarnation are ignored. */
  incarnation: number;
  /** The armed timers, by process and timer id. */
  readonly timers: Map<Address, Map<string, PendingTimer>>;
  /** Events that are deferred until the node is free. */
  waiting: PendingEvent[];
  /** The event that completes the current forced write. */
  writing: PendingEvent | undefined;
  /** The number of further forced writes that the current fsync makes durable. */
  sharedWrites: number;
  /** The event that a slow node is processing. */
  handling: PendingEvent | undefined;
  readonly choices: ScheduledChoices;
  readonly operating: Set<number>;
  /** The planned crashes whose crash points the node has not reached yet. */
  crashes: readonly PlannedCrash[];
  /** How much of the unforced log tail the next restart finds, as configured by the last crash. */
  tail: CrashFault['tail'];
  /** Whether the node is down only because of its disk: a write failed, or the restart could not read. */
  awaitsDisk: boolean;
  /** The node's own clock. Present only after a clock fault. */
  clock: NodeClock | undefined;
}

export function newSchedule(facts: NodeFacts): NodeSchedule {
  const { definition, hasChoices, hasImmediate, hasOperations, hasClock, start } = facts;
  return {
    definition,
    hasChoices,
    hasImmediate,
    hasOperations,
    hasClock,
    start,
    incarnation: 0,
    timers: new Map(),
    waiting: [],
    writing: undefined,
    sharedWrites: 0,
    handling: undefined,
    choices: new ScheduledChoices(),
    operating: new Set(),
    crashes: [],
    tail: undefined,
    awaitsDisk: false,
    clock: undefined,
  };
}

/** What the node's clock reads at a virtual time, in ms; undefined if none of its processes has a clock. */
export function readingOf({ hasClock, clock }: NodeSchedule, nowUs: number): number | undefined {
  return hasClock ? (clock?.reading ?? nowUs) / 1000 : undefined;
}

/**
 * Clears the node's volatile state after a crash, and returns the event that it was processing. Deferred messages stay
 * queued, so that they are dropped later.
 */
export function clearAfterCrash(schedule: NodeSchedule): PendingEvent | undefined {
  const { handling } = schedule;
  schedule.incarnation++;
  schedule.timers.clear();
  schedule.choices.clear();
  schedule.operating.clear();
  schedule.writing = undefined;
  schedule.sharedWrites = 0;
  if (handling !== undefined) schedule.waiting.unshift(handling);
  schedule.handling = undefined;
  schedule.waiting = schedule.waiting.filter(({ kind }) => kind === 'arrival');
  // Disable crash points that were waiting for a record to become durable, since the crash may have lost the record.
  schedule.crashes = schedule.crashes.map((crash) =>
    crash.countdown.awaitsDurable > 0
      ? {
          ...crash,
          countdown: { ...crash.countdown, awaitsDurable: 0, remaining: Number.POSITIVE_INFINITY },
        }
      : crash,
  );
  return handling;
}
