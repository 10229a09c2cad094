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
} from '../fuzzing/check-runs.ts';
import { untimedFile } from '../fuzzing/violation.ts';
import type { RunHeader } from '../model/relation/trace.ts';
import type { WorkloadOptions } from '../model/situation/workload.ts';
import { boundsSteps } from '../model/system/scope.ts';
import type { AnySystem } from '../model/system/system.ts';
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
  const sources = checkRuns({ config, load: options, continues: names.progress.length > 0 });
  const turns = sources.map((source) => ({ ...source, spent: 0 }));
  let [runs, steps, shrunkCount] = [0, 0, 0];
  let note: string | undefined;
  while (steps + runs * stepBudget.perRun < maxSteps && mayContinue()) {
    const turn = turns.reduce((least, one) => (one.spent < least.spent ? one : least));
    const { failure, error, steps: taken } = turn.runs.next().value as CheckRun;
    runs++;
    steps += taken;
    turn.spent += (taken + stepBudget.perRun) / turn.share;
    if (error !== undefined) note ??= `A fuzzed run ended with an error: ${error}.`;
    if (failure === undefined || ![...names.safety, ...names.progress].includes(failure.property))
      continue;
    let violated = confirm(config, options, failure, failure);
    if (typeof violated !== 'string' || (config.timing !== 'timed' && ++shrunkCount <= maxShrunk)) {
      const smaller = confirm(config, options, failure, failure.shrunk());
      if (typeof smaller !== 'string' || typeof violated === 'string') violated = smaller;
    }
    if (typeof violated !== 'string') return { runs, steps, violated };
    const what = failure.property === stuckFailure ? 'is stuck' : `violates "${failure.property}"`;
    note ??= `A fuzzed run ${what}, but does not replay within ${violated}, so it does not count for this check. Run fuzz to look for such runs.`;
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

/** The violated property with its counterexample, or else the bound that the path exceeds. */
function confirm(
  config: CheckConfig,
  { operations, workload }: WorkloadOptions,
  { property: failed, start, wasBounded }: CheckFailure,
  path: FailingPath,
): CheckedProperty | string {
  const { instance, scope, applicable } = config;
  const replayed = replayWithin(config, path.decisions, start);
  if ('exceeds' in replayed) return replayed.exceeds;
  const property = replayed.violated ?? applicable.find(({ name }) => name === failed);
  const { name = stuckFailure, kind = 'eventually' } = property ?? {};
  if (replayed.violated === undefined && isSafety(kind)) return 'the scope';
  if (replayed.violated === undefined && !wasBounded) return 'the constraint and the boundary';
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
