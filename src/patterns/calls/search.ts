/** Searches the call level of a model with the checker's search. */
import { searchOptions, type ValidatedOptions } from '../../checker/check-contract.ts';
import { isSafety } from '../../checker/config.ts';
import { type Growth, growthAlong } from '../../checker/growth.ts';
import { type SearchResult, search } from '../../checker/search/search.ts';
import { labelShape } from '../../checker/search/shapes.ts';
import { withPredicates } from '../../model/system/predicates.ts';
import type { Property } from '../../model/system/property.ts';
import { describeStep } from './describe.ts';
import { CallSpace, type PathStep } from './engines/explicit/space.ts';
import type { Precision } from './engines/zones/automaton.ts';
import { needsCycles, timedSpace } from './engines/zones/deadlines.ts';
import type { TimedSpace } from './engines/zones/space.ts';
import type { CallFaults, CallModel, Visible } from './model.ts';
import { byIndex, createTables, largestPart, type Step, type Tables } from './tables.ts';

export interface CallSearch {
  readonly model: CallModel;
  /** Without `timeouts`, the bound is that of needs.ts. */
  readonly faults: Omit<CallFaults, 'timeouts'> & { readonly timeouts: number | undefined };
  readonly options: ValidatedOptions;
  /** Limits the work on sets of states. With 0, every state is stored by itself. */
  readonly maxWork?: number;
  /** Confines the search to some rows, which these tables number. */
  readonly corridor?: { readonly tables: Tables; has(values: Int32Array): boolean };
}

export interface SearchedCalls {
  readonly result: SearchResult<PathStep>;
  readonly timeouts: number;
  readonly growth: Growth | undefined;
  /** Present if the search did not finish. */
  readonly largest?: ReturnType<typeof largestPart>;
  readonly mayWaitForever: boolean;
  /** What the liveness properties that hold assume beyond fair scheduling. */
  readonly assumptions: readonly string[];
  readonly symbolic?: true;
  /** With declared durations: whether times fit the witnesses. */
  readonly paths?: TimedSpace['paths'];
}

/** The states that a search has found. */
export interface CallGraph {
  readonly space: CallSpace | TimedSpace;
  readonly fairness: Tables['fairness'];
  readonly visibleOf: (view: number) => Visible;
}

/** Visits the states one by one, and keeps them. With durations, it adds no execution that those exclude. */
export function exploreCalls(request: CallSearch): SearchedCalls & { readonly graph: CallGraph } {
  const graphs: CallGraph[] = [];
  const onGraph = (graph: CallGraph) => void graphs.push(graph);
  const searched = searchOnce(request, [], { isExact: false, subsumes: true, onGraph });
  return { ...searched, graph: graphs[0] as CallGraph };
}

/** With `isExact`, the search leaves out the steps that over-approximate, so it can refute but not prove. */
export function searchCalls(
  request: CallSearch,
  properties: readonly Property<unknown>[],
  isExact = false,
): SearchedCalls {
  if (request.faults.durations !== undefined) return searchTimed(request, properties, isExact);
  // Subsumption adds executions with too many faults. So it can prove liveness, but a lasso needs the exact counts.
  const hasFaults = request.faults.timeouts !== 0 || request.faults.crashes > 0;
  const subsumes = hasFaults && !properties.some(({ kind }) => kind === 'alwaysPossible');
  const searched = searchOnce(request, properties, { isExact, subsumes });
  const hasLasso = searched.result.verdicts.some(
    ({ kind, verdict }) => !isSafety(kind) && verdict === 'violated',
  );
  return subsumes && hasLasso
    ? searchOnce(request, properties, { isExact, subsumes: false })
    : searched;
}

/** The states that a search without widening gets, if a witness has times only with further idle rounds. */
const maxUnabridgedStates = 20_000;

/** A lower precision adds executions, so its witnesses count only if times fit them. Otherwise the next one is tried. */
function searchTimed(
  request: CallSearch,
  properties: readonly Property<unknown>[],
  isExact: boolean,
): SearchedCalls {
  const hasLasso = ({ result }: SearchedCalls) =>
    result.verdicts.some(({ witness }) => witness?.loopsFrom !== undefined);
  const search = (precision: Precision, maxStates = request.options.maxStates) =>
    searchOnce({ ...request, options: { ...request.options, maxStates } }, properties, {
      isExact,
      precision,
      subsumes: precision !== 'exact' || !properties.some(needsCycles),
    });
  const coarse = search('coarse');
  if (!hasLasso(coarse) && coarse.paths === 'timed') return coarse;
  const wide = search('widened');
  if (hasLasso(wide) || wide.paths === 'spurious') return search('exact');
  if (wide.paths === 'timed') return wide;
  const exact = search('exact', Math.min(request.options.maxStates, maxUnabridgedStates));
  const { complete, verdicts } = exact.result;
  return complete || verdicts.some(({ verdict }) => verdict === 'violated') ? exact : wide;
}

function searchOnce(
  { model, faults, options, corridor }: CallSearch,
  properties: readonly Property<unknown>[],
  {
    isExact,
    subsumes,
    precision = 'exact',
    onGraph,
  }: {
    readonly isExact: boolean;
    readonly subsumes: boolean;
    readonly precision?: Precision;
    readonly onGraph?: (graph: CallGraph) => void;
  },
): SearchedCalls {
  const has = (wanted: Property['kind']) => properties.some(({ kind }) => kind === wanted);
  const isTimed = faults.durations !== undefined;
  const tableOptions = { hasLosses: isTimed || has('alwaysPossible'), isExact };
  const tables =
    corridor?.tables ??
    createTables(model, { ...faults, timeouts: faults.timeouts ?? 0 }, tableOptions);
  const bound = () => faults.timeouts ?? tables.needs.timeouts;
  // The calls of a program are known only once it has made them, so the search starts again when the default grows.
  for (;;) {
    const timeouts = bound();
    const viewAt = lastValue((view: number) => model.view(space.visible(view)));
    const spaceOptions = {
      precision,
      subsumes,
      within: corridor?.has,
      stutters: has('transition'),
      admits: byIndex((view) => {
        // Coverage needs every view, also once no property is left to evaluate.
        const visible = viewAt(view);
        return model.constraint?.(visible) !== false;
      }),
    };
    const ofViews = properties.map((property) =>
      withPredicates<unknown, number>(property, {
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
      }),
    );
    const bounds = { ...faults, timeouts };
    const timed = isTimed ? timedSpace(tables, bounds, spaceOptions, ofViews) : undefined;
    const space: CallSpace | TimedSpace =
      timed?.space ?? new CallSpace(tables, bounds, spaceOptions);
    const growthOf = (trail: readonly number[]) =>
      growthAlong(trail.map((state) => space.growing(state)));
    const result = search(space, timed?.properties ?? ofViews, {
      ...searchOptions<Step>(
        options,
        (step) => labelShape({ label: describeStep(step) }),
        describeStep,
      ),
      needsRestart: () => bound() > timeouts,
      growthAlong: growthOf,
      forbids: () => false,
      fairness: tables.fairness,
    }) as SearchResult<PathStep>;
    if (bound() > timeouts) continue;
    const visibleOf = (view: number) => space.visible(timed?.space.partsOf(view)[0] ?? view);
    onGraph?.({ space, fairness: tables.fairness, visibleOf });
    const verdicts = result.verdicts.map((verdict, at) => ({
      ...verdict,
      kind: (properties[at] as Property<unknown>).kind,
    }));
    return {
      result: { ...result, verdicts },
      ...(timed && { paths: timed.space.paths }),
      timeouts,
      growth: growthOf(result.trail),
      ...(!result.complete && { largest: largestPart(tables) }),
      mayWaitForever: tables.needs.mayWaitForever,
      assumptions: tables.fairness.assumptionsAbout(
        result.verdicts.flatMap(({ livelocks }) => livelocks ?? []),
      ),
    };
  }
}

/** Remembers the last result, since all properties are evaluated in a state before the next one. */
function lastValue<T>(compute: (index: number) => T): (index: number) => T {
  let last: { readonly index: number; readonly value: T } | undefined;
  return (index) => {
    if (last?.index !== index) last = { index, value: compute(index) };
    return last.value;
  };
}
