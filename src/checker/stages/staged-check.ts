/** A staged check, for a system whose default configuration is too large to search exhaustively. */
import { reachable } from '../../model/system/property.ts';
import type { Stage } from '../../model/system/stage.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { check } from '../check.ts';
import type { CheckOptions, CheckResult } from '../check-contract.ts';
import { resolveConfig } from '../config.ts';
import { isMonotone } from '../monotone/monotone-space.ts';
import { type Sampling, sampleExecutions } from './sampling.ts';

/** One exhaustive search within smaller bounds. */
export interface StageResult extends Omit<Stage, 'reaches'> {
  readonly verdict: CheckResult['verdict'];
  readonly distinct: number;
  /** The properties that were checked. */
  readonly properties: readonly string[];
  /**
   * Whether each reachability goal (milestone) of the stage was reached. If one was not, the bounds are too small to
   * prove anything, and the verdict is unknown.
   */
  readonly reached: Readonly<Record<string, boolean>>;
}

export interface StagedResult {
  /** The search that gives the verdict. */
  readonly result: CheckResult;
  /** The index of the stage that gave the verdict. Absent if the verdict is from the default configuration. */
  readonly stage?: number;
  readonly stages: readonly StageResult[];
  readonly sampling?: Sampling;
}

export interface StagedOptions extends Pick<CheckOptions, 'threads' | 'maxStates'> {
  readonly pulse: NonNullable<CheckOptions['pulse']>;
  readonly onStage: (stage: StageResult) => void;
}

/**
 * Checks each stage in turn. The verdict is `holds` only if every stage holds; the last stage, which has the largest
 * bounds, is then reported.
 */
export function checkInStages(
  system: AnySystem,
  stages: readonly Stage[],
  options: StagedOptions,
): StagedResult {
  const outcome = searchStages(system, stages, options);
  const firstUnproved = outcome.results.findIndex(({ verdict }) => verdict !== 'holds');
  const isViolated = outcome.results.at(-1)?.verdict === 'violated';
  const stage = firstUnproved < 0 || isViolated ? outcome.results.length - 1 : firstUnproved;
  const reported = outcome.results[stage] as CheckResult;
  // If the check was interrupted between two stages, all completed stages may hold, but the overall verdict is unknown.
  const isUnfinished = outcome.results.length < stages.length && reported.verdict === 'holds';
  const result: CheckResult = isUnfinished ? { ...reported, verdict: 'unknown' } : reported;
  const staged = { result, stage, stages: outcome.stages };
  return outcome.isOver ? staged : withSampling(system, staged, options, stages.at(-1)?.reaches);
}

/** The state budget of each fallback search, which runs after the default search has exhausted its budget. */
const fallbackStates = 1_000_000;

/**
 * Searches smaller scopes after the default configuration has exhausted its state budget. A smaller scope can find a
 * violation, but only the declared scope can give `holds`.
 */
export function checkSmaller(
  system: AnySystem,
  unfinished: CheckResult,
  options: StagedOptions,
): StagedResult {
  const stages = fallbackStages(system);
  const outcome = searchStages(system, stages, { maxStates: fallbackStates, ...options });
  const stage = outcome.results.length - 1;
  const last = outcome.results[stage];
  const coversAll =
    last?.safetyOnly === true && last.properties.length === unfinished.properties.length;
  const isDecisive = last?.verdict === 'violated' || (last?.verdict === 'holds' && coversAll);
  if (isDecisive) return { result: last, stage, stages: outcome.stages };
  const staged = { result: unfinished, stages: outcome.stages };
  return outcome.isOver ? staged : withSampling(system, staged, options);
}

/** The fallback stages: no faults, then fewer crashes, then the declared scope without the liveness properties. */
function fallbackStages(system: AnySystem): readonly Stage[] {
  const config = resolveConfig(system, {});
  const { crashes, partitions, diskLosses, lostForces, failedWrites, loss, duplication } =
    config.scope;
  const disabledFaults = Object.entries({
    partitions,
    diskLosses,
    lostForces,
    failedWrites,
    loss,
    duplication,
  })
    .filter(([, bound]) => bound !== 0 && bound !== false)
    .map(([name, bound]) => [name, bound === true ? false : 0]);
  const smallerStages = Array.from(
    { length: crashes + Math.min(1, disabledFaults.length) },
    (_, count) => ({
      description: count === 0 ? 'no faults' : `only crashes, at most ${count}`,
      scope: { crashes: count, ...Object.fromEntries(disabledFaults) },
    }),
  );
  const safetyStage = { description: 'the declared scope', safetyOnly: true };
  return isMonotone(config) ? [...smallerStages, safetyStage] : smallerStages;
}

function searchStages(system: AnySystem, stages: readonly Stage[], options: StagedOptions) {
  const { onStage, pulse, ...budget } = options;
  const outcome = { results: [] as CheckResult[], stages: [] as StageResult[], isOver: false };
  const mayContinue: typeof pulse = (progress) => {
    outcome.isOver ||= !pulse(progress);
    return !outcome.isOver;
  };
  for (const { reaches = {}, ...stage } of stages) {
    const { description: _, skip = [], ...bounds } = stage;
    const selected = system.properties.filter(({ name }) => !skip.includes(name));
    const milestones = Object.entries(reaches).map(([name, goal]) => reachable(name, goal));
    const checked = check(
      { ...system, properties: [...selected, ...milestones] },
      { ...bounds, ...budget, pulse: mayContinue, randomWalks: true, stopAtGrowth: true },
    );
    const { result, reached } = withoutMilestones(checked, Object.keys(reaches));
    const { verdict, distinct } = result;
    const properties = result.properties.map(({ name }) => name);
    const summary = { ...stage, verdict, distinct, properties, reached };
    outcome.results.push(result);
    outcome.stages.push(summary);
    onStage(summary);
    outcome.isOver ||= verdict === 'violated';
    if (outcome.isOver) break;
  }
  return outcome;
}

function withoutMilestones(checked: CheckResult, names: readonly string[]) {
  const properties = checked.properties.filter(({ name }) => !names.includes(name));
  const reached = Object.fromEntries(
    checked.properties
      .filter(({ name }) => names.includes(name))
      .map(({ name, verdict }) => [name, verdict === 'holds']),
  );
  const isViolated = properties.some(({ verdict }) => verdict === 'violated');
  const isProved = checked.verdict === 'holds' && properties.length > 0;
  const verdict = isViolated ? 'violated' : isProved ? 'holds' : 'unknown';
  return { result: { ...checked, properties, verdict } satisfies CheckResult, reached };
}

function withSampling(
  system: AnySystem,
  staged: StagedResult,
  { pulse }: StagedOptions,
  milestones: Stage['reaches'] = {},
): StagedResult {
  const sampled = sampleExecutions(system, milestones, pulse);
  if (sampled === undefined) return staged;
  const { sampling, violation } = sampled;
  return violation === undefined
    ? { ...staged, sampling }
    : { result: violation, stages: staged.stages, sampling };
}
