/**
 * Fuzzing: many runs with generated seeds, faults and operations. A failing run is shrunk twice: first fast-check
 * removes faults and operations and shortens times, then single decisions are removed.
 */
import fc from 'fast-check';
import { Digest } from '../model/data/digest.ts';
import { UserMistake } from '../model/data/errors.ts';
import type { Instance } from '../model/system/instance.ts';
import type { Property, PropertyVerdict, Verdict } from '../model/system/property.ts';
import type { AnySystem, GivenParameters } from '../model/system/system.ts';
import { mergeVerdicts } from '../simulator/merge-verdicts.ts';
import { createStreams, type Seed, validateSeed } from '../simulator/random.ts';
import { situationOf } from '../simulator/run-settings.ts';
import { type Attempt, attempt } from './attempt.ts';
import { type Coverage, recordCoverage } from './coverage.ts';
import { refuseUnknownOptions } from './known-options.ts';
import { type GeneratedRun, type ScenarioOptions, scenarios } from './scenarios.ts';
import { isOtherCause, type Violation, violationOf } from './violation.ts';

/** Options of fuzzing. All have defaults. */
export interface FuzzOptions<TParameters = Readonly<Record<string, unknown>>>
  extends ScenarioOptions {
  readonly parameters?: TParameters & Readonly<Record<string, unknown>>;
  /** The number of runs, without those for shrinking. Default 200. */
  readonly runs?: number;
  /** The same seed generates the same runs. Default 1. */
  readonly seed?: Seed;
}

/** The progress so far. */
export interface FuzzProgress {
  readonly runs: number;
  readonly of: number;
  /** The number of different violations found. */
  readonly violations: number;
}

/** The result. `holds` means only: not violated in these runs. */
export interface FuzzResult {
  readonly system: string;
  readonly scenario: string | undefined;
  readonly parameters: Instance['parameters'];
  readonly seed: Seed;
  /** The number of runs made. */
  readonly runs: number;
  /** `unknown` if fuzzing was stopped early and no run violated a property. */
  readonly verdict: Verdict;
  /** The verdict of each property over all runs; `exercised` if it was in at least one. */
  readonly properties: readonly PropertyVerdict[];
  /** In the order in which they were found. A property can have several, with different causes. */
  readonly violations: readonly Violation[];
  readonly coverage: Coverage;
}

/**
 * Runs the system under generated seeds, faults and operations. Deterministic: the same arguments give
 * the same result.
 *
 *     fuzz(system, { runs: 500 }).violations[0]?.faults   // the few faults that are needed
 *
 * Throws a UserMistake for a wrong parameter, scenario or option.
 */
export function fuzz<TSystem extends AnySystem>(
  system: TSystem,
  options?: FuzzOptions<GivenParameters<TSystem>>,
): FuzzResult;
export function fuzz(system: AnySystem, options: FuzzOptions = {}): FuzzResult {
  const work = fuzzing(system, options);
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}

/**
 * The same in steps of a few runs, so that a caller can show progress. `next(true)` stops and returns the result
 * so far.
 */
export function* fuzzing(
  system: AnySystem,
  options: FuzzOptions = {},
): Generator<FuzzProgress, FuzzResult, boolean | undefined> {
  refuseUnknownOptions(options, 'fuzz');
  const { runs: asked = 200 } = options;
  if (!(Number.isSafeInteger(asked) && asked >= 1))
    throw new UserMistake(`the number of runs is ${asked}; it must be a whole number, 1 or more`);
  const seed = validateSeed(options.seed ?? 1);
  const session = begin(system, options);
  const streams = createStreams(seed, new Digest());
  let stopped = false;
  while (session.runs() < asked && !stopped) {
    const batchSeed = Math.floor(streams.draw('fuzzing', 'runs') * 2 ** 31);
    session.batch(batchSeed, Math.min(batchSize, asked - session.runs()));
    const { length: violations } = session.violations();
    stopped = (yield { runs: session.runs(), of: asked, violations }) === true;
  }
  const violations = session.violations();
  const isWhole = session.runs() >= asked;
  return {
    system: system.name,
    scenario: session.scenario,
    parameters: session.parameters,
    seed,
    runs: session.runs(),
    verdict: violations.length > 0 ? 'violated' : isWhole ? 'holds' : 'unknown',
    properties: session.properties(isWhole),
    violations,
    coverage: session.coverage(),
  };
}

/** Runs in one step. */
const batchSize = 10;
/** The most runs for shrinking one violation. */
const shrunkAtMost = 1000;

/** The failing run that fast-check shrinks, and the property that the smaller run must violate too. */
interface Target {
  readonly property: string;
  readonly first: Attempt;
  readonly run: number;
  tried: number;
}

function begin(system: AnySystem, options: FuzzOptions) {
  const arbitrary = scenarios(system, options);
  const { instance, named } = situationOf(system, options);
  const coverage = recordCoverage(instance);
  const merged = mergeVerdicts(instance.properties as readonly Property[]);
  const violations: Violation[] = [];
  const broken = new Map<string, number>();
  let runs = 0;

  const fresh = (generated: GeneratedRun): Target | undefined => {
    const first = coverage.watched(() => attempt(system, instance, generated, true));
    runs++;
    coverage.add(first.done.trace);
    merged.add(first.done.properties);
    let found: Target | undefined;
    for (const property of first.broken) {
      broken.set(property, (broken.get(property) ?? 0) + 1);
      if (isOtherCause(property, generated.faults, violations))
        found ??= { property, first, run: runs, tried: 0 };
    }
    return found;
  };
  /** A smaller run that is not legal does not count as failing. */
  const stillBreaks = (generated: GeneratedRun, property: string): boolean => {
    try {
      return attempt(system, instance, generated).broken.includes(property);
    } catch {
      return false;
    }
  };

  return {
    scenario: named?.name,
    parameters: instance.parameters,
    runs: () => runs,
    properties: merged.verdicts,
    coverage: coverage.coverage,
    violations: (): readonly Violation[] =>
      violations.map((one) => ({ ...one, inRuns: broken.get(one.property) ?? 1 })),
    /** Makes at most `count` runs. Stops at one that fails, and shrinks it. */
    batch(seed: number, numRuns: number): void {
      let target: Target | undefined;
      let mistake: { readonly error: unknown } | undefined;
      const survives = fc.property(arbitrary, (generated) => {
        if (mistake !== undefined) return true;
        if (target === undefined) {
          try {
            target = fresh(generated);
          } catch (error) {
            mistake = { error };
          }
          return target === undefined;
        }
        if (++target.tried > shrunkAtMost) return true;
        return !stillBreaks(generated, target.property);
      });
      const { counterexample } = fc.check(survives, { seed, numRuns, verbose: 0 });
      if (mistake !== undefined) throw (mistake as { readonly error: unknown }).error;
      if (target === undefined || counterexample === null) return;
      const { property, first, run: foundIn } = target as Target;
      const smallest = withoutNeedless(counterexample[0], options.order, (less) =>
        stillBreaks(less, property),
      );
      const last = attempt(system, instance, smallest, true);
      violations.push(violationOf(system, property, last, first.done, foundIn));
    },
  };
}

/**
 * Removes faults and operations that the violation does not need. fast-check cannot remove the faults of a preset,
 * and removes the first of two only together with the second.
 */
function withoutNeedless(
  generated: GeneratedRun,
  order: ScenarioOptions['order'] = 'declared',
  stillBreaks: (less: GeneratedRun) => boolean,
): GeneratedRun {
  let smallest = generated;
  // From the end: if an operation is removed, the one before it can become the last of its process.
  for (const part of ['faults', 'operations'] as const)
    for (let index = (smallest[part]?.length ?? 0) - 1; index >= 0; index--) {
      if (part === 'operations' && order === 'declared' && !isLastOfProcess(smallest, index))
        continue;
      const less = { ...smallest, [part]: smallest[part]?.toSpliced(index, 1) };
      if (stillBreaks(less)) smallest = less;
    }
  return smallest;
}

/** A process starts its operations in order, so only its last one can be removed. */
function isLastOfProcess({ operations = [] }: GeneratedRun, index: number): boolean {
  return operations.slice(index + 1).every(({ process }) => process !== operations[index]?.process);
}
