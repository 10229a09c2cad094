/**
 * Searches a large design with few faults first, so that a bug that needs few is found early, and a check that does not
 * finish still proves something. Faults have no fairness, so a counterexample stays one within larger bounds.
 */
import type { CheckedProperty, FaultBounds } from '../../checker/check-contract.ts';
import { withBudget } from '../../checker/search/budget.ts';
import { type Progress, withAnyPath } from '../../checker/search/search.ts';
import type { Property } from '../../model/system/property.ts';
import { withFullCaches } from '../../patterns/calls/caches.ts';
import { type CallCheck, type CallResult, decide } from '../../patterns/calls/verdicts.ts';

type Properties = readonly Property<unknown>[];

/** A design that is decided within this many states is searched only once, with its full bounds. */
const smallSearchStates = 20_000;

/**
 * A search with few faults may never end. So when it has stored this many states, and again at four times as many, the
 * larger bounds get a turn with half as many. Sets count by the turns that they give to the explicit search.
 */
const statesBeforeTurn = 80_000;

const noFault: FaultBounds = { timeouts: 0, crashes: 0 };

/** The check with at most this many states, which are all stored one by one. */
export const limited = (check: CallCheck, maxStates = smallSearchStates): CallCheck => ({
  ...check,
  maxWork: 0,
  options: { ...check.options, maxStates: Math.min(check.options.maxStates, maxStates) },
});

export function decideWithRisingBounds(check: CallCheck, properties: Properties): CallResult {
  const searches = new Searches(check);
  const small = limited(check);
  const first = searches.decide(small, properties);
  if (searches.endsAt(first.properties)) return first;
  // The default bound on timeouts can still grow, but never shrinks.
  const full = { timeouts: first.timeouts, crashes: check.faults.crashes };
  const isOpen = first.properties.some(isUnfinished);
  // Even if no verdict is open, the other states can have an exception, a stuck call, or a counterexample that replays.
  const mayFindMore = !first.complete && check.options.maxStates > small.options.maxStates;
  if (!isOpen && (!mayFindMore || searches.isStopped)) return first;
  // The later searches can be stopped before they get as far as the first.
  const stages = stagesAfter(first.properties.filter(isLasting), full);
  if (isOpen) searches.climb(check, properties, full, boundsBelow(full), stages);
  const { found, last, failed } = stages;
  if (last !== undefined && searches.endsAt(found)) {
    // These two explain why a search has not finished, which no longer matters.
    const { growth: _, remarks: __, ...counts } = last;
    const unfinished = { complete: false, timeouts: full.timeouts, properties: first.properties };
    return withStages({ ...counts, ...unfinished }, stages);
  }
  // A search that has stopped at a growing value would stop there again.
  const isFinal = searches.isStopped || (isOpen && first.distinct <= small.options.maxStates);
  // Where smaller bounds were too large, only a short counterexample can still be found.
  const rest = failed.length > 0 ? { ...check, maxWork: 0 } : check;
  return withStages(isFinal ? first : searches.decide(rest, properties), stages);
}

/** The violations that small searches find with at most one fault. */
export function violatedWithFewFaults(
  check: CallCheck,
  properties: Properties,
): readonly CheckedProperty[] {
  const { timeouts = 1, crashes } = check.faults;
  const few = boundsBelow({ timeouts, crashes }).filter(hasFewFaults);
  const stages = stagesAfter([], noFault);
  new Searches(check).climb(limited(check), properties, { timeouts, crashes }, few, stages);
  return stages.found;
}

/** No fault, one crash, one timeout, and then both, doubled each time. */
function boundsBelow(full: FaultBounds): readonly FaultBounds[] {
  const all = [noFault, { timeouts: 0, crashes: 1 }, { timeouts: 1, crashes: 0 }];
  for (let count = 1; count < Math.max(full.timeouts, full.crashes); count *= 2)
    if (count > 1 || Math.min(full.timeouts, full.crashes) > 0)
      all.push({
        timeouts: Math.min(count, full.timeouts),
        crashes: Math.min(count, full.crashes),
      });
  return all.filter((bounds) => includes(full, bounds) && !includes(bounds, full));
}

const hasFewFaults = ({ timeouts, crashes }: FaultBounds): boolean => timeouts + crashes <= 1;

export const includes = (larger: FaultBounds, smaller: FaultBounds): boolean =>
  larger.timeouts >= smaller.timeouts && larger.crashes >= smaller.crashes;

const isUnfinished = ({ reason }: CheckedProperty): boolean => reason === 'unfinished';

/** Whether the verdict stays the same with more faults. Those can make a goal reachable, or possible again. */
export const isLasting = ({ kind, verdict }: Pick<CheckedProperty, 'kind' | 'verdict'>): boolean =>
  kind === 'reachable' ? verdict === 'holds' : kind !== 'alwaysPossible' && verdict === 'violated';

interface Stages {
  /** The properties that are decided for all larger bounds. */
  readonly found: CheckedProperty[];
  readonly proved: Map<string, readonly FaultBounds[]>;
  readonly assumptions: Set<string>;
  /** The bounds whose search did not finish. */
  readonly failed: FaultBounds[];
  /** What has grown most within the first of those. A search with more faults stays too shallow to show that. */
  largest?: CallResult['largest'];
  last?: CallResult;
  /** The search with the most states. They are all reachable within larger bounds too. */
  widest?: CallResult;
}

const stagesAfter = (decided: readonly CheckedProperty[], foundWithin: FaultBounds): Stages => ({
  found: decided.map((property) => ({ ...property, foundWithin })),
  proved: new Map(),
  assumptions: new Set(),
  failed: [],
});

class Searches {
  /** Whether `onProgress` has returned false. */
  isStopped = false;
  readonly #mayStop: boolean;

  constructor({ options }: CallCheck) {
    this.#mayStop = options.stopAtViolation ?? options.counterexamples === 1;
  }

  endsAt(properties: readonly CheckedProperty[]): boolean {
    return this.#mayStop && properties.some(({ verdict }) => verdict === 'violated');
  }

  /** `mayGoOn` can end this search without ending the check. */
  decide(
    check: CallCheck,
    properties: Properties,
    bounds?: FaultBounds,
    mayGoOn?: (progress: Progress) => boolean,
  ): CallResult {
    const { options, faults } = check;
    const onProgress = (progress: Progress): boolean => {
      this.isStopped ||= options.onProgress?.({ ...progress, ...(bounds && { bounds }) }) === false;
      return !this.isStopped && mayGoOn?.(progress) !== false;
    };
    const bounded = {
      ...check,
      faults: { ...faults, ...bounds },
      options: { ...options, onProgress },
    };
    const search = () =>
      withFullCaches(check.model, (model) => decide({ ...bounded, model }, properties));
    return bounds === undefined ? search() : withAnyPath(search);
  }

  climb(
    check: CallCheck,
    properties: Properties,
    full: FaultBounds,
    steps: readonly FaultBounds[],
    stages: Stages,
  ) {
    const { found, proved, failed } = stages;
    const undecided = () =>
      properties.filter(({ name }) => !found.some((other) => other.name === name));
    const record = (result: CallResult, bounds: FaultBounds): void => {
      // The search counts the expiries that it leaves out as steps beyond a constraint.
      stages.last = bounds.nothingExpires ? { ...result, outside: 0, bounds: [] } : result;
      if (result.distinct > (stages.widest?.distinct ?? 0)) stages.widest = result;
      for (const text of result.assumptions ?? []) stages.assumptions.add(text);
      if (result.outside > 0 && check.model.constraint !== undefined)
        stages.assumptions.add('no execution leaves the constraint');
      for (const property of result.properties) {
        const others = (proved.get(property.name) ?? []).filter((one) => !includes(bounds, one));
        if (isLasting(property)) found.push({ ...property, foundWithin: bounds });
        else if (property.verdict === 'holds') proved.set(property.name, [...others, bounds]);
      }
    };
    // Expiries are no faults, but with transactions or leases they account for nearly all states.
    const refutable = undecided().filter(({ kind }) => isLasting({ kind, verdict: 'violated' }));
    if (!this.isStopped && refutable.length > 0) {
      const bounds = { ...noFault, nothingExpires: true } as const;
      record(this.decide(limited(check), refutable, bounds), bounds);
    }
    let nextTurn = statesBeforeTurn;
    const giveTurns = (later: readonly FaultBounds[]): void => {
      const short = limited(check, nextTurn / 2);
      nextTurn *= 4;
      for (const bounds of [...later.filter(hasFewFaults), full]) {
        const open = undecided();
        if (!this.isStopped && !this.endsAt(found) && open.length > 0)
          record(this.decide(short, open, bounds), bounds);
      }
    };
    for (const [at, bounds] of steps.entries()) {
      const open = undecided();
      if (this.isStopped || this.endsAt(found) || open.length === 0) break;
      if (failed.some((smaller) => includes(bounds, smaller))) continue;
      const result = this.decide(check, open, bounds, ({ distinct, queued }) => {
        if (queued > 0 && distinct >= nextTurn)
          withBudget(undefined, () => giveTurns(steps.slice(at + 1)));
        return !this.endsAt(found);
      });
      record(result, bounds);
      if (!result.properties.some(isUnfinished)) continue;
      failed.push(bounds);
      stages.largest ??= result.largest;
    }
  }
}

/** Fills in what smaller bounds have shown about the properties that the result leaves open. */
function withStages(result: CallResult, stages: Stages): CallResult {
  const { found, proved, assumptions, widest = result, largest = result.largest } = stages;
  const properties = result.properties.map((property): CheckedProperty => {
    if (property.verdict !== 'unknown') return property;
    const provedWithin = proved.get(property.name) ?? [];
    return found.find(({ name }) => name === property.name) ?? { ...property, provedWithin };
  });
  const isViolated = properties.some(({ verdict }) => verdict === 'violated');
  const isOpen = properties.some(({ provedWithin }) => provedWithin !== undefined);
  // Sets that are cut short have no count, so that of the result is then only that of a short explicit search.
  const { distinct, generated, depth, levels, symbolic } =
    !result.complete && widest.distinct > result.distinct ? widest : result;
  const { symbolic: _, ...others } = result;
  return {
    ...others,
    distinct,
    generated,
    depth,
    levels,
    ...(symbolic && { symbolic }),
    verdict: isViolated ? 'violated' : result.verdict,
    properties,
    largest,
    ...(isOpen && { assumptions: [...new Set([...(result.assumptions ?? []), ...assumptions])] }),
  };
}
