/** Runs the checker's search on the states or zones of a model, which it stores one by one. */
import { searchOptions } from '../../../checker/check-contract.ts';
import { growthAlong } from '../../../checker/growth.ts';
import { resumableSearch, type SearchResult } from '../../../checker/search/search.ts';
import { labelShape } from '../../../checker/search/shapes.ts';
import { withPredicates } from '../../../model/system/predicates.ts';
import type { Property } from '../../../model/system/property.ts';
import { describeStep } from '../describe.ts';
import type { Visible } from '../model.ts';
import { byIndex, createTables, largestPart, type Step, type Tables } from '../tables.ts';
import {
  type Budget,
  isViolated,
  type Outcome,
  type Problem,
  type Summary,
  stopsAtViolation,
} from './engine.ts';
import { CallSpace, type PathStep } from './explicit/space.ts';
import type { Precision } from './zones/automaton.ts';
import { needsCycles, timedSpace } from './zones/deadlines.ts';
import { TimedSpace } from './zones/space.ts';

/** The states that a search has found. */
export interface CallGraph {
  readonly space: CallSpace | TimedSpace;
  readonly fairness: Tables['fairness'];
  readonly visibleOf: (view: number) => Visible;
}

/** Confines a search to some rows, which these tables number. */
interface Corridor {
  readonly tables: Tables;
  has(values: Int32Array): boolean;
}

export function enumerate(problem: Problem, precision: Precision, corridor?: Corridor) {
  const { model, faults, options, properties, isExact = false } = problem;
  const hasLosses =
    faults.durations !== undefined || properties.some(({ kind }) => kind === 'alwaysPossible');
  const tables =
    corridor?.tables ??
    createTables(model, { ...faults, timeouts: faults.timeouts ?? 0 }, { hasLosses, isExact });
  const start = () => startWithCurrentBound(problem, precision, tables, corridor);
  let current = start();

  function search({ states }: Budget): Outcome & { readonly summary: Summary } {
    let result = current.resume(states);
    // A program's calls are known only once it has made them, so the default bound can grow.
    while (current.needsRestart()) {
      current = start();
      result = current.resume(states);
    }
    const { verdicts, trail, ...counts } = result as SearchResult<PathStep>;
    const isOver = counts.complete || (stopsAtViolation(options) && verdicts.some(isViolated));
    return {
      ending: isOver || counts.distinct <= states ? 'finished' : 'paused',
      // A deadline was searched as an invariant.
      verdicts: verdicts.map((one, at) => ({ ...one, kind: (properties[at] as Property).kind })),
      witnesses: witnessesOf(verdicts, current.graph, precision),
      summary: {
        ...counts,
        levels: [...counts.levels],
        timeouts: current.timeouts,
        mayWaitForever: tables.needs.mayWaitForever,
        growth: current.growthOf(trail),
      },
      largest: counts.complete ? undefined : largestPart(tables),
      assumptions: tables.fairness.assumptionsAbout(verdicts.flatMap((one) => one.livelocks ?? [])),
      work: counts.generated,
    };
  }

  return { search, graph: () => current.graph };
}

/** A lower precision adds executions. A finite path is real if times fit it, but a cycle may not repeat. */
function witnessesOf(
  verdicts: Outcome['verdicts'],
  { space }: CallGraph,
  precision: Precision,
): Outcome['witnesses'] {
  if (precision === 'exact') return 'real';
  if (verdicts.some(({ witness }) => witness?.loopsFrom !== undefined)) return 'spurious';
  if (!(space instanceof TimedSpace) || space.paths === 'timed') return 'real';
  return precision === 'widened' ? space.paths : 'spurious';
}

function startWithCurrentBound(
  { model, faults, options, properties }: Problem,
  precision: Precision,
  tables: Tables,
  corridor: Corridor | undefined,
) {
  const { fairness, needs } = tables;
  const isTimed = faults.durations !== undefined;
  const timeouts = faults.timeouts ?? needs.timeouts;
  const needsRestart = () => (faults.timeouts ?? needs.timeouts) > timeouts;
  const viewAt = lastValue((view: number) => model.view(space.visible(view)));
  const spaceOptions = {
    precision,
    // Zone inclusion is exact for everything but cycles.
    subsumes: precision !== 'exact' || (isTimed && !properties.some(needsCycles)),
    within: corridor?.has,
    stutters: properties.some(({ kind }) => kind === 'transition'),
    admits: byIndex((view) => {
      // Coverage needs every view, also once no property is left to evaluate.
      const visible = viewAt(view);
      return model.constraint?.(visible) !== false;
    }),
  };
  const ofViews = properties.map((property) => onViewIndices(property, viewAt));
  const bounds = { ...faults, timeouts };
  const timed = isTimed ? timedSpace(tables, bounds, spaceOptions, ofViews) : undefined;
  const space: CallSpace | TimedSpace = timed?.space ?? new CallSpace(tables, bounds, spaceOptions);
  const growthOf = (trail: readonly number[]) =>
    growthAlong(trail.map((state) => space.growing(state)));
  const shapeOf = (step: Step) => labelShape({ label: describeStep(step) });
  const resume = resumableSearch(space, timed?.properties ?? ofViews, {
    ...searchOptions<Step>(options, shapeOf, describeStep),
    needsRestart,
    growthAlong: growthOf,
    forbids: () => false,
    fairness,
  });
  const visibleOf = (view: number) => space.visible(timed?.space.partsOf(view)[0] ?? view);
  const graph: CallGraph = { space, fairness, visibleOf };
  return { timeouts, resume, needsRestart, growthOf, graph };
}

/** The property with predicates that take the index of a view, and run once for each. */
function onViewIndices(property: Property<unknown>, viewAt: (view: number) => unknown) {
  return withPredicates<unknown, number>(property, {
    toOriginal: viewAt,
    ofState: (predicate) => byIndex((view) => predicate(viewAt(view))),
    ofStep(allows) {
      const from = byIndex(() => new Map<number, boolean>());
      return (before, after) => {
        const known = from(before);
        if (!known.has(after)) known.set(after, allows(viewAt(before), viewAt(after)));
        return known.get(after) as boolean;
      };
    },
  });
}

/** Remembers the last result, since all properties are evaluated in a state before the next one. */
function lastValue<T>(compute: (index: number) => T): (index: number) => T {
  let last: { readonly index: number; readonly value: T } | undefined;
  return (index) => {
    if (last?.index !== index) last = { index, value: compute(index) };
    return last.value;
  };
}
