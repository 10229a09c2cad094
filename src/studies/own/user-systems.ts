/**
 * Compares the user's systems: how each behaves under the same faults, and what the checker finds. Each system is
 * judged against the properties that it declares.
 */

import { type CheckResult, check, type Progress } from '../../checker/index.ts';
import { isUserError } from '../../model/data/errors.ts';
import type { RunFile } from '../../model/relation/trace.ts';
import { type Caveats, mergeCaveats, queueOrderClause } from '../../model/system/caveats.ts';
import { deadlineNamesOf, hasDeadline } from '../../model/system/deadlines.ts';
import { instantiate } from '../../model/system/instance.ts';
import {
  type LateWrites,
  lateWritesClause,
  mergeLateWrites,
} from '../../model/system/late-writes.ts';
import { mergeAudits } from '../../model/system/opaque-execution.ts';
import type { PropertyVerdict, Verdict } from '../../model/system/property.ts';
import { describeScope } from '../../model/system/scope.ts';
import type { AnySystem } from '../../model/system/system.ts';
import { noEffectInRunsClause } from '../../reports/story/inert-text.ts';
import { describeVerdict } from '../../reports/verdict/check-verdict.ts';
import { evaluatesNothing } from '../../reports/verdict/run-verdict.ts';
import {
  countInertRuns,
  type InertRuns,
  inertnessOf,
} from '../../simulator/faults/inert-faults.ts';
import { presets } from '../../simulator/faults/presets.ts';
import type { Run } from '../../simulator/options.ts';
import { type Replay, replay } from '../../simulator/replay/replay.ts';
import { run } from '../../simulator/run.ts';
import { optionsOfRun, seedOf } from '../../statistics/slices.ts';
import { type Verification, type VerifyOptions, verify } from '../../verify/index.ts';
import { countHangs, type HangCounts, isUnfinished } from './count-hangs.ts';
import type { FaultKinds } from './undeclared-faults.ts';

/** A system, with the command-line argument that names it. */
export interface UserSystem {
  readonly typed: string;
  readonly system: AnySystem;
  readonly parameters?: Readonly<Record<string, unknown>>;
}

/** The runs of a preset, the states of a search, and the share of the default budget of `fuzz`. */
export const comparisonSizes = {
  quick: { runs: 5, maxStates: 20_000, fuzzShare: 0.02 },
  usual: { runs: 20, maxStates: 200_000, fuzzShare: 0.1 },
} as const;

const severities: readonly Verdict[] = ['violated', 'unknown', 'holds'];

export const worstFirst = (a: { verdict: Verdict }, b: { verdict: Verdict }): number =>
  severities.indexOf(a.verdict) - severities.indexOf(b.verdict);

/** The runs of one system under one preset of faults. */
export interface FaultCell extends LateWrites, Caveats, HangCounts {
  readonly system: string;
  readonly preset: string;
  readonly runs: number;
  readonly violated: number;
  /** Runs that ended with unfinished work. */
  readonly unfinished: number;
  /** Absent in the data of earlier versions. */
  readonly inertRuns?: InertRuns;
  /** Why some run cannot be trusted or has exhausted a budget, or why no run of real services has tested anything. */
  readonly unknown?: string;
  /** Why the system's declarations give the runs no verdict. As in `fuzz`, that casts no doubt on other results. */
  readonly unjudged?: string;
  /** Violated properties by name. */
  readonly properties: readonly string[];
  /** The example run: the first that violates a property, else one that is undecided or unfinished, else one with an effective fault. */
  readonly seed: string;
}

export interface FaultCellWithRun extends FaultCell {
  readonly shown: Run;
}

/** The checker's result for one system. */
export interface CheckedSystem {
  readonly system: string;
  readonly verdict: Verdict;
  /** The verdict with its reason, if it is `unknown`. */
  readonly explanation?: string;
  readonly complete: boolean;
  readonly distinct: number;
  readonly scope: string;
  /** The stage or the parameter values of the result, if it is not of the default configuration. */
  readonly bounds?: string;
  readonly properties: readonly Pick<PropertyVerdict, 'name' | 'verdict'>[];
}

export interface CheckWithCounterexample extends CheckedSystem {
  /** The first counterexample, and its replay for the sequence diagram. */
  readonly counterexample?: {
    readonly file: RunFile;
    readonly replayed: Replay;
    readonly of: string;
  };
}

/** The presets for the most common network and machine faults. */
export const comparedPresets = [
  'none',
  'loss',
  'duplication',
  'crash',
  'crash-for-ever',
  'partition',
  'delay',
  'chaos',
] as const;

/** Runs the system `runs` times under the preset; the seeds are those of `run --runs`. Hangs are counted if `undeclared` is given. */
export function measureFaults(
  userSystem: UserSystem,
  preset: string,
  runs: number,
  undeclared?: FaultKinds,
): FaultCellWithRun {
  const { system, parameters = {} } = userSystem;
  const options = { seed: 1, runs, preset, parameters };
  const results = Array.from({ length: runs }, (_, index) => {
    const seed = seedOf(1, index + 1);
    return run(system, optionsOfRun(system, options, seed));
  });
  const instance = instantiate(system, results[0]?.parameters);
  const optionsOf = (result: Run) => optionsOfRun(system, options, String(result.seed));
  const { hung, counted, counts } = countHangs(instance, results, optionsOf, undeclared);
  const violated = counted.filter(({ verdict }) => verdict === 'violated');
  const unfinished = [...hung, ...counted.filter((result) => isUnfinished(instance, result))];
  // Another run of real services can test what one has missed, so their merged audit decides.
  const undecided = results.filter(
    (result) =>
      result.verdict === 'unknown' &&
      !result.audit?.vacuity &&
      (counted.includes(result) || hasExhaustedBudget(result)),
  );
  const exhausted = undecided.filter(hasExhaustedBudget);
  const exampleRun =
    violated[0] ??
    exhausted[0] ??
    undecided[0] ??
    unfinished[0] ??
    results.find((result) => inertnessOf(result) !== 'all') ??
    (results[0] as Run);
  const seed = String(exampleRun.seed);
  const names = violated.flatMap(({ properties }) =>
    properties.filter(({ verdict }) => verdict === 'violated').map(({ name }) => name),
  );
  const audit = results
    .map((result) => result.audit)
    .reduce((first, next) => mergeAudits(first, next));
  const unknown = audit?.doubt ?? audit?.vacuity ?? whyUndecided(exhausted, runs);
  const unjudged = results.every(({ properties }) => evaluatesNothing(properties))
    ? 'no property was evaluated'
    : whyUndecided(undecided, runs);
  return {
    system: userSystem.typed,
    ...(unknown !== undefined && { unknown }),
    ...(unjudged !== undefined && { unjudged }),
    preset,
    runs,
    violated: violated.length,
    unfinished: unfinished.length,
    ...counts,
    inertRuns: countInertRuns(results.map((result) => inertnessOf(result, preset))),
    ...mergeLateWrites([audit?.activity]),
    ...mergeCaveats(results),
    properties: [...new Set(names)],
    seed,
    shown: run(system, { ...optionsOfRun(system, options, seed), trace: true }),
  };
}

const hasExhaustedBudget = ({ continuation, properties }: Run): boolean =>
  continuation?.end === 'budget' ||
  properties.some(({ kind, verdict }) => kind === 'linearizable' && verdict === 'unknown');

function whyUndecided(undecided: readonly Run[], runs: number): string | undefined {
  const [first] = undecided;
  if (first === undefined) return undefined;
  const open = first.properties.find(
    ({ kind, verdict }) => kind !== 'reachable' && verdict === 'unknown',
  );
  const reason = open ? `"${open.name}" is undecided` : first.reason;
  return `in ${undecided.length} of ${runs} runs, ${reason}`;
}

/**
 * The state budget for the remaining properties once one is violated, since a buggy system's states may grow without
 * bound.
 */
const statesAfterViolation = 20_000;

/** Verifies the system as the `check` command does, with at most `maxStates` in each search. */
export function checkUserSystem(
  { typed, system, parameters = {} }: UserSystem,
  maxStates: number,
  report: (distinct: number) => void,
): CheckWithCounterexample {
  if (system.execution !== undefined)
    return {
      system: typed,
      verdict: 'unknown',
      complete: false,
      distinct: 0,
      scope: '',
      bounds: `${system.execution.subject}, whose schedules only the command check searches`,
      properties: [],
    };
  const onProgress = ({ distinct }: Progress): void => report(distinct);
  const options = { stages: true, parameters, maxStates, onProgress };
  const { verification, deadline } = verifyWhatIsProvable(system, options);
  const { chosenParameters = {}, stage, stages } = verification;
  const verdict =
    deadline && verification.verdict !== 'violated' ? 'unknown' : verification.verdict;
  const { complete, distinct, scope, properties } = deadline
    ? verification.result
    : withOtherViolations(system, verification);
  const bounds = [
    ...(stage === undefined ? [] : [stages?.[stage]?.description]),
    ...Object.entries(chosenParameters).map(([name, value]) => `${name}=${value}`),
  ].join(' ');
  const violation = properties.find(
    (property) => property.verdict === 'violated' && property.counterexample !== undefined,
  );
  const file = violation?.counterexample;
  return {
    system: typed,
    verdict,
    ...(verdict === 'unknown' && {
      explanation: deadline
        ? `unknown: "${deadline}" has a deadline, which this check cannot prove`
        : describeVerdict(verification),
    }),
    complete,
    distinct,
    scope: scope === undefined ? '' : describeScope(scope),
    ...(bounds !== '' && { bounds }),
    properties: properties.map(({ name, verdict }) => ({ name, verdict })),
    ...(violation !== undefined && file !== undefined && 'decisions' in file
      ? { counterexample: { file, replayed: replay(system, file), of: violation.name } }
      : {}),
  };
}

/** A check rejects a deadline unless the system is a design with declared durations. The other properties are still checked. */
function verifyWhatIsProvable(
  system: AnySystem,
  options: VerifyOptions,
): { readonly verification: Verification; readonly deadline?: string } {
  try {
    return { verification: verify(system, options) };
  } catch (error) {
    const [deadline] = deadlineNamesOf(system);
    if (!isUserError(error) || error.code !== 'invalid-property' || !deadline) throw error;
    const properties = system.properties.filter((one) => !hasDeadline(one)).map(({ name }) => name);
    return { verification: verify(system, { ...options, properties }), deadline };
  }
}

/** Continues past an early violation, so that the page has a verdict for more of the properties. */
function withOtherViolations(system: AnySystem, { result, stages }: Verification): CheckResult {
  const { verdict, complete, distinct, parameters } = result;
  if (
    verdict !== 'violated' ||
    complete ||
    distinct >= statesAfterViolation ||
    stages !== undefined
  )
    return result;
  const continued = check(system, {
    parameters,
    maxStates: statesAfterViolation,
    counterexamples: 2,
  });
  return continued.verdict === 'violated' ? continued : result;
}

export const cellVerdict = (cell: FaultCell): Verdict =>
  cell.violated === 0 && cell.unjudged !== undefined ? 'unknown' : countedVerdict(cell);

/** What a cell adds to the verdict of its system. */
export function countedVerdict({ violated, unknown }: FaultCell): Verdict {
  return violated > 0 ? 'violated' : unknown === undefined ? 'holds' : 'unknown';
}

/** Summarizes a cell, such as `holds`, `violated in 3 of 20` or `holds, 5 of 20 do not finish`. */
export function cellSummary(cell: FaultCell): string {
  const { violated, unfinished, unknown, unjudged, runs, inertRuns } = cell;
  if (violated > 0) return `violated in ${violated} of ${runs}`;
  if (unknown !== undefined) return `unknown: ${unknown.split(':')[0]}`;
  const verdict = unjudged === undefined ? 'holds' : `unknown: ${unjudged}`;
  const open = unfinished > 0 ? `, ${unfinished} of ${runs} do not finish` : '';
  const hang = cell.misses
    ? `hang or miss ${cell.misses.map((name) => `"${name}"`).join(', ')}`
    : 'hang';
  const waits = cell.hangs ? `, ${cell.hangs} of ${runs} ${hang} (undeclared fault)` : open;
  const cut = cell.cut ? `; a run ended before ${cell.cut.before}` : '';
  return (
    verdict +
    waits +
    cut +
    queueOrderClause(cell) +
    lateWritesClause(cell) +
    noEffectInRunsClause(inertRuns, runs)
  );
}

export function presetDescription(preset: string): string {
  return presets[preset]?.description ?? preset;
}
