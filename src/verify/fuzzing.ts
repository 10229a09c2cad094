/** The short fuzz campaign with which a staged or unfinished check ends. Unlike sampling, it also finds stuck runs. */

import { check } from '../checker/check.ts';
import type { CheckedProperty, CheckResult } from '../checker/check-contract.ts';
import { type CheckConfig, isSafety, resolveConfig } from '../checker/config.ts';
import { withBudget } from '../checker/search/budget.ts';
import { stuckFailure } from '../fuzzing/attempt.ts';
import {
  type CheckFailure,
  type CheckRun,
  checkRuns,
  type FailingPath,
  progressesWhenFast,
  type Subject,
} from '../fuzzing/check-runs.ts';
import { untimedFile } from '../fuzzing/violation.ts';
import { isUserError } from '../model/data/errors.ts';
import type { RunHeader } from '../model/relation/trace.ts';
import { boundsSteps } from '../model/system/scope.ts';
import type { AnySystem } from '../model/system/system.ts';
import type { View } from '../model/system/view.ts';
import type { Searcher } from './searcher.ts';
import type { Evidence } from './verification.ts';
import { replayWithin } from './within-check.ts';

/**
 * The budget counts steps, so that the result is the same on every computer. It grows with the searches, and so stays a
 * small part of the check. Each run also costs its start.
 */
const stepBudget = { min: 10_000, perState: 1 / 40, max: 80_000, perRun: 30 };

/** A run has many needless faults, so this many are shrunk although they exceed the bounds. */
const maxShrunk = 2;
/** This many exceptions are repeated, to see whether they occur within the bounds. */
const maxErrors = 5;

/** Adds the campaign. A violation within the check's bounds replaces the result, and another becomes a remark. */
export function withFuzzing(system: AnySystem, evidence: Evidence, searcher: Searcher): Evidence {
  const { result, stages = [] } = evidence;
  // A design has other bounds, and simulated runs of its own.
  if (result.verdict === 'violated' || searcher.stop !== undefined || system.search !== undefined)
    return evidence;
  const config = resolveConfig(system, searcher.options);
  const { distinct, generated, depth } = result;
  const progress = { distinct, generated, depth, queued: 0, phase: 'simulated runs' } as const;
  const states = stages.reduce((sum, stage) => sum + stage.distinct, distinct);
  const maxSteps = Math.min(stepBudget.max, stepBudget.min + states * stepBudget.perState);
  const mayContinue = () => searcher.mayContinue(progress);
  const outcome = withBudget(mayContinue, () =>
    runCampaign(config, searcher, maxSteps, mayContinue),
  );
  if (outcome === undefined) return evidence;
  const { violated, note, ...fuzzing } = outcome;
  if (violated === undefined) {
    if (note === undefined) return { ...evidence, fuzzing };
    const remarks = [
      ...(result.remarks ?? []),
      { kind: 'fuzzing', processes: [], message: note } as const,
    ];
    return { ...evidence, result: { ...result, remarks }, fuzzing };
  }
  const { stage, ...rest } = evidence;
  const isSame = stage === undefined && result.calls === undefined;
  const searched = isSame ? result : check(system, { ...searcher.options, maxStates: 1 });
  return {
    ...rest,
    result: withViolated({ ...searched, scope: config.scope }, violated),
    fuzzing: { ...fuzzing, violated: violated.name },
  };
}

function withViolated(result: CheckResult, violated: CheckedProperty): CheckResult {
  const at = result.properties.findIndex(({ name }) => name === violated.name);
  const properties =
    at < 0 ? [...result.properties, violated] : result.properties.with(at, violated);
  return { ...result, verdict: 'violated', properties };
}

function runCampaign(
  config: CheckConfig,
  { options }: Searcher,
  maxSteps: number,
  mayContinue: () => boolean,
) {
  const names = judgedFailures(config, options);
  if (names.safety.length + names.progress.length === 0) return undefined;
  const subject = { config, load: options, continues: names.progress.length > 0 };
  const turns = checkRuns(subject).map((source) => ({ ...source, spent: 0 }));
  let [runs, steps, shrunkCount, errorCount] = [0, 0, 0, 0];
  let note: string | undefined;
  while (steps + runs * stepBudget.perRun < maxSteps && mayContinue()) {
    const turn = turns.reduce((least, one) => (one.spent < least.spent ? one : least));
    const { failure, error, steps: taken } = turn.runs.next().value as CheckRun;
    runs++;
    steps += taken;
    turn.spent += (taken + stepBudget.perRun) / turn.share;
    if (error !== undefined) {
      if (++errorCount <= maxErrors) rethrowWithin(config, options, error);
      note ??= `A fuzzed run ended with an error that the check could not repeat within its bounds: ${error.message}.`;
    }
    if (failure === undefined || ![...names.safety, ...names.progress].includes(failure.property))
      continue;
    let violated = confirm(subject, failure, failure);
    if (typeof violated !== 'string' || (config.timing !== 'timed' && ++shrunkCount <= maxShrunk)) {
      const smaller = confirm(subject, failure, failure.shrunk());
      if (typeof smaller !== 'string' || typeof violated === 'string') violated = smaller;
    }
    if (typeof violated !== 'string') return { runs, steps, violated };
    const what = failure.property === stuckFailure ? 'is stuck' : `violates "${failure.property}"`;
    note ??= `A fuzzed run ${what}, but ${violated}, so it does not count for this check. Run fuzz to look for such runs.`;
  }
  return { runs, steps, note };
}

/** The failures that count. A stuck run does not, if the check leaves out a property on progress. */
function judgedFailures(
  { instance, applicable, scope }: CheckConfig,
  { safetyOnly, properties }: Searcher['options'],
) {
  const namesOf = (list: typeof applicable) => list.map(({ name }) => name);
  const safety = namesOf(applicable.filter(({ kind }) => isSafety(kind) && kind !== 'reachable'));
  if (safetyOnly === true || boundsSteps(scope)) return { safety, progress: [] };
  const progress = namesOf(applicable.filter(({ kind }) => !isSafety(kind)));
  const isExcluded =
    instance.properties.some(({ name, kind }) => !isSafety(kind) && !progress.includes(name)) ||
    (properties !== undefined && progress.length === 0);
  return { safety, progress: isExcluded ? progress : [...progress, stuckFailure] };
}

/** An exception within the bounds ends the check, as it would in the search. */
function rethrowWithin(
  config: CheckConfig,
  options: Searcher['options'],
  { start, prefix }: NonNullable<CheckRun['error']>,
): void {
  const replayed = replayWithin(config, prefix(), start);
  if ('exceeds' in replayed) return;
  const after = { decisions: replayed.decisions, start };
  try {
    check(config.instance.system, { ...options, after, maxStates: 1000, randomWalks: false });
  } catch (error) {
    // Not every search can begin after a prefix.
    if (!isUserError(error) || error.code !== 'invalid-option') throw error;
  }
}

/** Whether the system has properties on progress, and each leaves out this state by its `from`. */
function disclaimsProgress({ applicable }: CheckConfig, end: View): boolean {
  const claims = applicable.filter(({ kind }) => !isSafety(kind));
  return (
    claims.length > 0 &&
    claims.every((claim) => claim.kind === 'alwaysPossible' && claim.from?.(end) === false)
  );
}

/** The violated property with its counterexample, or else why the path does not count. */
function confirm(
  subject: Subject,
  failure: CheckFailure,
  path: FailingPath,
): CheckedProperty | string {
  const {
    config,
    load: { operations, workload },
  } = subject;
  const { instance, scope, applicable } = config;
  const { start } = failure;
  const replayed = replayWithin(config, path.decisions, start);
  if ('exceeds' in replayed) return `does not replay within ${replayed.exceeds}`;
  const property = replayed.violated ?? applicable.find(({ name }) => name === failure.property);
  const { name = stuckFailure, kind = 'eventually' } = property ?? {};
  if (replayed.violated === undefined) {
    if (isSafety(kind)) return 'does not replay within the scope';
    if (!failure.wasBounded) return 'may go on beyond the constraint or the boundary';
    if (disclaimsProgress(config, replayed.end))
      return 'no property claims progress in its last state';
    if (progressesWhenFast(subject, failure, path.decisions))
      return 'goes on once messages are faster than in the simulator';
  }
  const header: RunHeader = {
    counterpoint: 'run',
    version: 1,
    origin: 'fuzz',
    system: instance.system.name,
    parameters: instance.parameters,
    ...(operations && { operations }),
    ...(workload && { workload }),
    ...(start > 0 && { start }),
    copies: scope.copies,
  };
  const counterexample = untimedFile(instance, header, property, replayed.decisions, path.reason);
  return { name, kind, verdict: 'violated', exercised: true, counterexample };
}
