/** Withdraws the verdict of a run with opaque states that cannot be trusted, or has tested nothing. */
import type { OpaqueExecution } from '../../model/system/opaque-execution.ts';
import type { View } from '../../model/system/view.ts';
import type { PendingAtHorizon } from '../horizon.ts';
import type { LateProgress } from '../look-ahead/ordinary-run.ts';
import type { Run } from '../options.ts';

interface Circumstances {
  /** The last state of the run, or of its continuation. */
  readonly end: View;
  readonly pastHorizon: PendingAtHorizon | undefined;
  readonly late: LateProgress;
  /** The reason to give if the run is stuck. */
  readonly overdue: string | undefined;
  /** Executes the same run without its faults. */
  readonly withoutFaults?: () => Run;
  /** It may execute another run, which must wait for the audit of this one. */
  readonly lastDoubt?: () => string | undefined;
}

export function audited(
  run: Run,
  { audit, vacuityOf }: OpaqueExecution,
  { end, pastHorizon, late, overdue, withoutFaults, lastDoubt }: Circumstances,
): Run {
  const [hasFailed, hasFaults] = [run.verdict === 'violated', run.faults.length > 0];
  let found = audit({ end, hasFailed, hasFaults });
  // If it is the faults that make work fail, the run has tested how the programs fail.
  const isSuspect =
    found.vacuity === undefined
      ? !hasFailed && vacuityOf(found.activity) !== undefined
      : run.metrics.operations.invoked > 0;
  if (hasFaults && isSuspect && found.undecided === undefined) {
    const activity = withoutFaults?.().audit?.activity;
    if (activity !== undefined) found = { ...found, vacuity: vacuityOf(activity) };
  }
  const gap =
    pastHorizon !== undefined
      ? `the run ended at ${run.virtualMs} ms, before ${pastHorizon.what}; raise the horizon`
      : run.verdict === 'unknown' || run.outcome === 'blocked'
        ? `the end conditions were not evaluated: ${run.reason}`
        : undefined;
  // A violation ends the run early, possibly while messages are held, and stands all the same.
  const undecided = hasFailed ? undefined : (gap ?? lastDoubt?.());
  const activity = { ...found.activity, ...(late.lookAhead && { lookAhead: late.lookAhead }) };
  const result = {
    ...found,
    activity,
    ...(late.recordedTimers && { recordedTimers: late.recordedTimers }),
    doubt: found.doubt ?? late.doubt ?? undecided,
  };
  const reason = result.doubt ?? result.vacuity;
  if (reason === undefined) {
    return Object.assign(
      run,
      { audit: result },
      run.outcome === 'stuck' && { reason: overdue, waits: [] },
    );
  }
  // A vacuous run violates nothing, so in a sample its properties leave the verdict to the other runs.
  const properties =
    result.doubt === undefined
      ? run.properties.filter(({ name }) => !result.undecided?.includes(name))
      : run.properties.map((property) => ({ ...property, verdict: 'unknown' as const }));
  return Object.assign(run, {
    audit: result,
    verdict: 'unknown',
    outcome: 'unknown',
    reason,
    properties,
  });
}
