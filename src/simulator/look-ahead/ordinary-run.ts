/** The look-ahead after the recorded part of a run of `run` or `fuzz`. It is in no trace or metric. */
import { formatMeasured } from '../../model/data/format-duration.ts';
import type { Activity, LookAheadActivity } from '../../model/system/activity.ts';
import type { OpaqueExecution } from '../../model/system/opaque-execution.ts';
import type { State } from '../../model/system/state.ts';
import type { Simulation } from '../events/simulation.ts';
import type { Progress } from '../verdicts/progress.ts';
import type { BreachEvaluator } from './breaches.ts';
import { LookAhead } from './look-ahead.ts';
import { activityOf, conclude, type Outlook } from './outlook.ts';
import { confirmation, defaultPace, type Pace } from './pace.ts';
import { type RoutinePurges, whyPurged } from './purges.ts';

/** Asks a run to look ahead even if its end conditions hold. */
export interface LookAheadRequest {
  readonly pace: Pace;
  readonly onOutlook?: (outlook: Outlook) => void;
}

/** A simulation at the end of its recorded part, or of its fair continuation. */
export interface EndedRun {
  readonly simulation: Simulation;
  readonly evaluator: BreachEvaluator;
}

interface Circumstances {
  readonly request: LookAheadRequest | undefined;
  readonly hasFaults: boolean;
  /** Executes the recorded part again. */
  readonly repeat: () => EndedRun;
  readonly withoutFaults: (request: LookAheadRequest) => unknown;
}

export interface LateProgress extends Progress {
  /** The state to audit, unless it is the last one of the simulation. */
  readonly state?: State;
  readonly doubt?: string;
  readonly lookAhead?: LookAheadActivity;
  readonly recordedTimers?: Activity['timers'] | undefined;
}

/** Revises the progress of a run by what happens up to `lookAheadMs` later. */
export function lookPastEnd(
  run: EndedRun,
  progress: Progress,
  { request, hasFaults, repeat, withoutFaults }: Circumstances,
): LateProgress {
  const execution = run.simulation.instance.system.execution as OpaqueExecution;
  const { ending, continuation } = progress;
  const isStuck = ending.outcome === 'stuck';
  const hasPassed = ending.outcome === 'recovered' && continuation?.end !== 'failure';
  if (isStuck ? execution.mustSettleInTime : !hasPassed || request === undefined) return progress;
  const endMs = run.simulation.now / 1000;
  const recordedTimers = run.simulation.watch?.timersSoFar();
  const look = ({ simulation, evaluator }: EndedRun, pace: Pace) => {
    simulation.beginContinuation(() => {});
    const options = { pace, hasFaults, endsWhenSettled: request === undefined };
    return { outlook: new LookAhead(simulation, evaluator, options).run(), simulation };
  };
  const first = look(run, request?.pace ?? defaultPace);
  const { last, failure, doubt } = conclude(first, (pace) => {
    if (!hasFaults || !pace.confirmsStuck || pace.backgroundData) return look(repeat(), pace);
    const backgroundData = {};
    withoutFaults({
      pace: { ...defaultPace, isTentative: true, measuresBackground: true },
      onOutlook: (healthy) => Object.assign(backgroundData, healthy.backgroundData),
    });
    return look(repeat(), { ...pace, backgroundData });
  });
  const { outlook } = last;
  request?.onOutlook?.(outlook);
  const { state } = outlook;
  const steps = (continuation?.steps ?? 0) + outlook.steps;
  const liveness = (verdict: 'holds' | 'unknown') =>
    progress.liveness.map((property) => ({ ...property, verdict }));
  const undecided = (reason: string, end: 'budget' | 'failure', untilMs: number): LateProgress => ({
    ending: { outcome: 'unknown', reason },
    liveness: liveness('unknown'),
    continuation: { end, steps, untilMs },
    state,
    doubt: reason,
  });
  const untilMs = last.simulation.now / 1000;
  if (doubt !== undefined) return undecided(doubt, 'budget', untilMs);
  if (failure !== undefined) {
    const { atMs, breach } = failure;
    if (isStuck && (breach === undefined || atMs <= endMs))
      return {
        ...progress,
        state,
        ...(continuation && { continuation: { ...continuation, steps } }),
      };
    const what = breach ? `"${breach.property}"` : 'an end condition';
    const reason = `${what} is violated at ${atMs} ms, after the run has ended; a later horizon shows it`;
    return undecided(reason, 'failure', atMs);
  }
  const audit = {
    state,
    ...(request && { lookAhead: activityOf(outlook, execution.lookAheadMs), recordedTimers }),
  };
  if (!isStuck) return { ...progress, ...audit };
  const reason = `the pending work is finished within ${formatMeasured(outlook.settledAfterMs)} of the last operation or fault`;
  return {
    ending: { outcome: 'recovered', reason },
    liveness: liveness('holds'),
    continuation: { end: 'finished', steps, untilMs },
    ...audit,
  };
}

/**
 * Why a single run has not recovered, although its end conditions hold. `withoutFaults` is called
 * only if a purge has made one hold.
 */
export function doubtAboutRecovery(
  { simulation, evaluator }: EndedRun,
  withoutFaults: (request: LookAheadRequest) => unknown,
): string | undefined {
  const overdue = evaluator.purges.overdue(
    Math.max(simulation.lastFaultAt / 1000, simulation.watch?.operatedAtMs() ?? 0),
  );
  const routine: RoutinePurges = {};
  if (overdue.length > 0)
    withoutFaults({ pace: defaultPace, onOutlook: ({ purges }) => Object.assign(routine, purges) });
  return whyPurged(overdue, routine);
}

/** Says how long a stuck run was followed, or which late write has undone an end condition. */
export function whyStuck({ simulation, evaluator }: EndedRun): string {
  const execution = simulation.instance.system.execution as OpaqueExecution;
  const { settleWithinMs, lookAheadMs, mustSettleInTime } = execution;
  const lateFromMs = (simulation.watch?.operatedAtMs() ?? 0) + settleWithinMs;
  const [first] = evaluator.breaches.values();
  if (first?.change !== undefined && first.atMs > lateFromMs)
    return `"${first.property}" held until a change after ${formatMeasured(first.atMs)} (${first.change.text}); if that is intended, end the runs before it with lookAheadMs`;
  return mustSettleInTime || lookAheadMs < settleWithinMs
    ? `the work is unfinished ${settleWithinMs / 1000} s after the last fault and the end of the run (settleWithinMs)`
    : `the work is unfinished, and no recovery was confirmed within ${formatMeasured(lookAheadMs)} (lookAheadMs); polls are skipped after ${confirmation.steps.toLocaleString('en')} steps, so raise settleWithinMs if a recovery needs more`;
}
