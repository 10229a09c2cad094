/** One simulated run after a proof, within a budget of steps. */
import type { CheckedProperty } from '../../checker/check-contract.ts';
import { isUserError } from '../../model/data/errors.ts';
import { formatRoughly } from '../../model/data/format-duration.ts';
import { hasDeadline } from '../../model/system/deadlines.ts';
import { isTemporalKind } from '../../model/system/property.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { Simulation } from '../../simulator/events/simulation.ts';
import type { Run, RunOptions } from '../../simulator/options.ts';
import { type RunLength, simulate } from '../../simulator/run.ts';
import { EvaluationLimit } from './evaluation-limit.ts';
import { FastForward } from './fast-forward.ts';
import { horizonMs, horizonsOfTimers } from './run-length.ts';
import { stuck } from './stuck.ts';

export type Goal = Pick<CheckedProperty, 'name' | 'kind'>;

/** A livelock shows only after several rounds of a continuation, so one with longer rounds than this can show none. */
const maxStepsPerRound = 5000;

const eventsPerPoll = 256;

interface Limits {
  readonly maxSteps: number;
  readonly timeline: EvaluationLimit;
  /** Whether the run waits for the design's long timers, even if no work or goal is pending. */
  readonly isLong: boolean;
  mayContinue(): boolean;
}

interface SampledRun {
  readonly run: Run;
  /** The same run, with its continuation in its trace. */
  whole(): Run;
  /** A remark, if the run has ended too early. */
  readonly unfinished?: string;
}

export function sampledRun(system: AnySystem, given: RunOptions, limits: Limits): SampledRun {
  const { maxSteps, timeline, mayContinue, isLong } = limits;
  const evaluations = timeline.left;
  const options = { ...given, horizonMs, trace: 'decisions' } as const;
  const until = (ms: number) =>
    simulate(system, { ...options, horizonMs: ms }, false, new EvaluationLimit(evaluations));
  const horizons = horizonsOfTimers();
  let isCut = false;
  let events = 0;
  const length: RunLength = {
    nextHorizon(simulation) {
      const nextMs = isLong ? horizons(simulation) : undefined;
      isCut = nextMs !== undefined && (simulation.trace.length >= maxSteps || !mayContinue());
      return isCut ? undefined : nextMs;
    },
    // Beyond its share, a run is continued only while it makes no progress.
    budget: ({ steps, rounds, stepsWithProgress }) =>
      (++events % eventsPerPoll !== 0 || mayContinue()) &&
      stepsWithProgress < maxSteps &&
      steps < maxStepsPerRound * (rounds + 1),
  };
  try {
    const run = simulate(system, options, length, timeline);
    const { end, steps = 0, untilMs = run.virtualMs } = run.continuation ?? {};
    const whole = () => (steps > 0 || end === 'failure' ? until(untilMs) : run);
    if (end === 'failure') return { run: whole(), whole };
    if (end !== 'budget' && !isCut) return { run, whole };
    const unfinished = `The simulated runs did not finish: one ran out of steps after ${formatRoughly(untilMs)}, so they have not tested the design's longer durations.`;
    return { run, whole, unfinished };
  } catch (error) {
    if (!isUserError(error)) throw error;
    // The search has met no such error within its bounds. One before the first horizon is thrown again.
    const run = until(horizonMs);
    return {
      run,
      whole: () => run,
      unfinished: `A simulated run did not finish: ${error.message}`,
    };
  }
}

/** Repeats an unfinished run with idle time skipped, and returns a goal that it still does not reach. */
export function unreachedGoal(
  system: AnySystem,
  given: RunOptions,
  limits: Limits,
): Goal | undefined {
  const goals = system.properties.filter((one) => isTemporalKind(one.kind) && !hasDeadline(one));
  const { properties, outcome, continuation } = skippingRun(
    { ...system, properties: goals },
    given,
    limits,
  );
  const goal = properties.find(({ verdict }) => verdict !== 'holds');
  const hasWork = outcome === 'stuck' || ['budget', 'failure'].includes(continuation?.end ?? '');
  return goal ?? (hasWork ? { name: stuck, kind: 'eventually' } : undefined);
}

function skippingRun(system: AnySystem, given: RunOptions, limits: Limits): Run {
  const { maxSteps, timeline, mayContinue, isLong } = limits;
  const [horizons, forward] = [horizonsOfTimers(), new FastForward()];
  let running: Simulation | undefined;
  let events = 0;
  const length: RunLength = {
    nextHorizon(simulation) {
      running = simulation;
      const steps = simulation.trace.length;
      forward.skipIdleTime(simulation, steps);
      return isLong && steps < 2 * maxSteps && mayContinue() ? horizons(simulation) : undefined;
    },
    budget({ steps }) {
      if (running) forward.skipIdleTime(running, running.trace.length + steps);
      return ++events % eventsPerPoll !== 0 || mayContinue();
    },
  };
  try {
    const options = { ...given, horizonMs, trace: 'decisions' } as const;
    return simulate(system, options, length, new EvaluationLimit(timeline.left));
  } catch (error) {
    if (!isUserError(error) || !isLong) throw error;
    // A continuation ends at such an error, and tells which goals were pending.
    return skippingRun(system, given, { ...limits, isLong: false });
  }
}
