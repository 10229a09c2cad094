/** Opaque states never repeat, so the simulator leaves the verdict of such a run to the system's own judge. */
import type { OpaqueExecution } from '../../model/system/opaque-execution.ts';
import type { AnySystem } from '../../model/system/system.ts';
import type { Simulation } from '../events/simulation.ts';
import type { PendingAtHorizon } from '../horizon.ts';
import type { Run, RunOptions } from '../options.ts';
import type { Progress } from './progress.ts';
import type { PropertyEvaluator } from './property-evaluator.ts';

export interface JudgedExecution extends OpaqueExecution {
  /** Called once, after the recorded part of a run and its fair continuation. */
  readonly finish: (run: EndedRun) => Run;
}

export interface EvaluatedSimulation {
  readonly simulation: Simulation;
  readonly evaluator: PropertyEvaluator;
}

export interface EndedRun extends EvaluatedSimulation {
  readonly system: AnySystem;
  readonly options: RunOptions;
  readonly request: LookAheadRequest | undefined;
  readonly progress: Progress;
  readonly pastHorizon: PendingAtHorizon | undefined;
  /** False if the caller wants only the recorded part. */
  readonly continues: boolean;
  readonly mayLookAhead: boolean;
  /** Whether no horizon was given. */
  readonly mayLastLonger: boolean;
  readonly faults: Run['faults'];
  /** Executes the recorded part again. */
  readonly repeat: () => EvaluatedSimulation;
  readonly resultOf: (progress: Progress) => Run;
}

/** Asks a run to look ahead even if its end conditions hold. */
export interface LookAheadRequest {
  readonly baseline?: Baseline;
  /** Whether a run that seems stuck is left for the caller to confirm. */
  readonly isTentative?: boolean;
  /** Set if this run is the baseline of others. */
  readonly onBaseline?: (baseline: Baseline) => void;
}

/** What an undisturbed run has shown. The judge adds fields of its own. */
export interface Baseline {
  readonly isFinished: boolean;
  /** When it had new work after its recorded part. */
  readonly lateWorkMs: readonly number[];
  readonly cleanUpFromMs?: number | undefined;
}

/** Records a stuck run again, up to its last write. That moves its deadline, so the longer run counts only if it fails alike. */
export function untilLastWrite(run: Run, record: (horizonMs: number) => Run | undefined): Run {
  const longer = run.audit?.lastWriteMs === undefined ? undefined : record(run.audit.lastWriteMs);
  const endingOf = ({ outcome, properties }: Run) =>
    `${outcome} ${properties.map(({ verdict }) => verdict)}`;
  return longer && endingOf(longer) === endingOf(run) ? longer : run;
}

/** Time is idle once nothing new has happened for so long. */
export const quietMs = 2000;

/** Lets the watch of the run, if it has one, see each state that is evaluated. */
export function watched(evaluator: PropertyEvaluator, simulation: Simulation): PropertyEvaluator {
  const { watch } = simulation;
  if (watch === undefined) return evaluator;
  return {
    ...evaluator,
    evaluateState(state) {
      const isSafe = evaluator.evaluateState(state);
      const verdicts = isSafe ? [] : evaluator.verdicts();
      watch.noteState(
        simulation.now / 1000,
        state.observed,
        verdicts.flatMap(({ name, verdict }) => (verdict === 'violated' ? name : [])),
        evaluator.liveness.flatMap(({ property, isViolated }) => (isViolated ? property.name : [])),
      );
      return isSafe;
    },
  };
}
