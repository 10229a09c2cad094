/** Searches the call level of a model with the checker's search. */
import { searchOptions, type ValidatedOptions } from '../../checker/check-contract.ts';
import { isSafety } from '../../checker/config.ts';
import { type Growth, growthAlong } from '../../checker/growth.ts';
import { type SearchResult, search } from '../../checker/search/search.ts';
import { labelShape } from '../../checker/search/shapes.ts';
import { withPredicates } from '../../model/system/predicates.ts';
import type { Property } from '../../model/system/property.ts';
import { describeStep } from './describe.ts';
import type { CallFaults, CallModel } from './model.ts';
import { CallSpace, type PathStep } from './space.ts';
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
}

/** With `isExact`, the search leaves out the steps that over-approximate, so it can refute but not prove. */
export function searchCalls(
  request: CallSearch,
  properties: readonly Property<unknown>[],
  isExact = false,
): SearchedCalls {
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

function searchOnce(
  { model, faults, options, corridor }: CallSearch,
  properties: readonly Property<unknown>[],
  { isExact, subsumes }: { readonly isExact: boolean; readonly subsumes: boolean },
): SearchedCalls {
  const has = (wanted: Property['kind']) => properties.some(({ kind }) => kind === wanted);
  const tableOptions = { hasLosses: has('alwaysPossible'), isExact };
  const tables =
    corridor?.tables ??
    createTables(model, { ...faults, timeouts: faults.timeouts ?? 0 }, tableOptions);
  const bound = () => faults.timeouts ?? tables.needs.timeouts;
  // The calls of a program are known only once it has made them, so the search starts again when the default grows.
  for (;;) {
    const timeouts = bound();
    const viewAt = lastValue((view: number) => model.view(space.visible(view)));
    const space: CallSpace = new CallSpace(
      tables,
      { ...faults, timeouts },
      {
        subsumes,
        within: corridor?.has,
        stutters: has('transition'),
        admits: byIndex((view) => {
          // Coverage needs every view, also once no property is left to evaluate.
          const visible = viewAt(view);
          return model.constraint?.(visible) !== false;
        }),
      },
    );
    const ofViews = properties.map((property) =>
      withPredicates<unknown, number>(property, {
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
    const growthOf = (trail: readonly number[]) =>
      growthAlong(trail.map((state) => space.growing(state)));
    const result = search(space, ofViews, {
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
    return {
      result,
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
