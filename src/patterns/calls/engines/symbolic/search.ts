/**
 * Chooses between the explicit and the symbolic search. A small design is searched state by state, which gives shortest
 * counterexamples. A large one is searched with sets, and where those do not apply or converge, the explicit search goes on.
 */
import { DiagramsFull, workPerPoll } from '../../../../checker/diagrams/nodes.ts';
import { pollBudget, withBudget } from '../../../../checker/search/budget.ts';
import type { Progress } from '../../../../checker/search/search.ts';
import type { VerdictWithWitness } from '../../../../checker/search/verdicts.ts';
import { isTemporal, type Property } from '../../../../model/system/property.ts';
import type { CallModel } from '../../model.ts';
import { type CallSearch, type SearchedCalls, searchCalls } from '../../search.ts';
import { forgetServiceTables } from '../../service-tables.ts';
import { largestPart } from '../../tables.ts';
import type { PathStep } from '../explicit/space.ts';
import { Explorer, type Poll } from './explorer.ts';
import type { Cost } from './layout.ts';
import type { Moves } from './moves.ts';
import { NotLocal, type Reachable, showValues } from './reachable.ts';
import { isSupported, SetVerdicts } from './verdicts.ts';

type Properties = readonly Property<unknown>[];
type Verdict = VerdictWithWitness<PathStep> & { readonly symbolic?: true };

/** Sets take over after so many states, or after fewer if the model was large with smaller bounds already. */
const [smallStates, statesIfLarge] = [50_000, 2000];

/** The sets give up at so many states of single services and callers, about a gigabyte, or at a chain of so many. */
const [maxValues, maxDepth] = [300_000, 300];

/**
 * Sets may never converge, so the explicit search gets turns in between, each with four times as many states. It earns a
 * state for each `workPerState` operations on sets, and `statesPerValue` for each state of a service or caller.
 */
const turns = { first: 100_000, last: 1_600_000, workPerState: 1000, statesPerValue: 4 };

class GaveUp extends Error {}

/** Models that differ only in their properties have the same callers. */
const histories = new WeakMap<
  CallModel['callers'],
  { explorer: Explorer; large: Cost[]; tooLarge: Cost[] }
>();

export function searchAtAnySize(
  request: CallSearch,
  properties: Properties,
  isExact = false,
): SearchedCalls {
  const { model, faults, options, maxWork } = request;
  const history = histories.get(model.callers) ?? {
    explorer: new Explorer(),
    large: [],
    tooLarge: [],
  };
  histories.set(model.callers, history);
  const isAbove = (bounds: Cost) =>
    (faults.timeouts ?? Infinity) >= bounds.timeouts && faults.crashes >= bounds.crashes;
  const applies =
    model.sources !== undefined &&
    maxWork !== 0 &&
    faults.timeouts !== Infinity &&
    options.maxStates > smallStates &&
    options.counterexamples === 1 &&
    properties.every(isSupported) &&
    !history.tooLarge.some(isAbove);
  if (!applies) return searchCalls(request, properties, isExact);

  const search = new MixedSearch(request, properties, isExact);
  if (search.explicitly(history.large.some(isAbove) ? statesIfLarge : smallStates))
    return search.result();
  const bounds = { timeouts: search.result().timeouts, crashes: faults.crashes };
  history.large.push(bounds);
  if (search.symbolically(history.explorer)) return search.result();
  history.tooLarge.push(bounds);
  history.explorer.forget();
  forgetServiceTables(model);
  search.explicitly(options.maxStates);
  return search.result();
}

/** One search that uses both methods. Each of them returns whether the search is over. */
class MixedSearch {
  readonly #request: CallSearch;
  readonly #properties: Properties;
  readonly #isExact: boolean;
  #isStopped = false;
  /** The last explicit search, and whether it has ended for another reason than its limit on states. */
  #explicit!: SearchedCalls;
  #isExplicitOver = false;
  /** What the sets have shown. */
  readonly #verdicts = new Map<string, Verdict>();
  #facts: ReturnType<typeof factsOf> | undefined;
  #assumptions: readonly string[] = [];
  #largest: SearchedCalls['largest'];

  constructor(request: CallSearch, properties: Properties, isExact: boolean) {
    const { options } = request;
    const onProgress = (progress: Progress): boolean => {
      this.#isStopped ||= options.onProgress?.(progress) === false;
      return !this.#isStopped;
    };
    this.#request = { ...request, options: { ...options, onProgress } };
    this.#properties = properties;
    this.#isExact = isExact;
  }

  explicitly(maxStates: number): boolean {
    const options = { ...this.#request.options, maxStates };
    this.#explicit = searchCalls({ ...this.#request, options }, this.#properties, this.#isExact);
    const { complete, distinct, verdicts } = this.#explicit.result;
    const isViolated = this.#mayStop && verdicts.some(({ verdict }) => verdict === 'violated');
    this.#isExplicitOver = complete || isViolated || distinct <= maxStates;
    return this.#isExplicitOver || this.#isStopped;
  }

  symbolically(explorer: Explorer): boolean {
    const { options, maxWork = Infinity } = this.#request;
    const { distinct, generated, depth } = this.#explicit.result;
    let [work, nextTurn] = [0, turns.first];
    let current: Moves | undefined;
    const poll: Poll = (moves) => {
      current = moves;
      pollBudget(workPerPoll);
      work += workPerPoll;
      if (work > maxWork || moves.size > maxValues || moves.depth > maxDepth) throw new GaveUp();
      const earned = work / turns.workPerState + moves.size * turns.statesPerValue;
      if (earned < nextTurn || nextTurn > Math.min(turns.last, options.maxStates)) return;
      if (this.explicitly(nextTurn)) throw new GaveUp();
      nextTurn *= 4;
    };
    const mayContinue = () =>
      options.onProgress?.({
        distinct: this.#facts?.distinct ?? distinct,
        generated,
        depth,
        queued: 0,
      }) !== false;
    try {
      const isDone = withBudget(mayContinue, () =>
        this.#decide(explorer.explore(this.#request, this.#isExact, poll)),
      );
      if (isDone) return true;
    } catch (error) {
      if (![GaveUp, DiagramsFull, NotLocal].some((kind) => error instanceof kind)) throw error;
    }
    this.#largest = current && largestPart(current.tables);
    return this.#isExplicitOver || this.#isStopped;
  }

  #decide(reachable: Reachable): boolean {
    const { moves } = reachable.layout;
    const decider = new SetVerdicts(this.#request, reachable);
    decider.reportFailure();
    // Moves that throw are missing from the tables, so these prove nothing any longer.
    if (moves.failure !== undefined) return false;
    showValues(this.#request.model, reachable);
    this.#facts = factsOf(reachable);
    const safetyFirst = this.#properties.toSorted((a, b) => +isTemporal(a) - +isTemporal(b));
    for (const property of safetyFirst) {
      const known = this.#verdictOf(property);
      const verdict = isOpen(known) ? decider.of(property, known.exercised) : undefined;
      if (verdict === undefined) continue;
      this.#verdicts.set(property.name, { ...verdict, ...(verdict.witness && { symbolic: true }) });
      const livelocks = [...this.#verdicts.values()].flatMap((one) => one.livelocks ?? []);
      this.#assumptions = moves.tables.fairness.assumptionsAbout(livelocks);
      if (this.#mayStop && property.kind === 'invariant' && verdict.verdict === 'violated')
        return true;
    }
    return !this.#properties.some((property) => isOpen(this.#verdictOf(property)));
  }

  result(): SearchedCalls {
    const explicit = this.#explicit;
    if (explicit.result.complete || this.#facts === undefined)
      return { ...explicit, ...(this.#isStopped && this.#largest && { largest: this.#largest }) };
    const verdicts = this.#properties.map((property) => this.#verdictOf(property));
    const complete = !verdicts.some(isOpen);
    const { timeouts, mayWaitForever, largest, ...counts } = this.#facts;
    return {
      result: { ...explicit.result, ...counts, levels: [], trail: [], complete, verdicts },
      timeouts,
      mayWaitForever,
      growth: undefined,
      ...(!complete && { largest }),
      assumptions: this.#assumptions,
      symbolic: true,
    };
  }

  get #mayStop(): boolean {
    return this.#request.options.stopAtViolation !== false;
  }

  #verdictOf({ name }: Property<unknown>): Verdict {
    return (
      this.#verdicts.get(name) ??
      (this.#explicit.result.verdicts.find((one) => one.name === name) as Verdict)
    );
  }
}

const isOpen = ({ reason }: Verdict): boolean => reason === 'unfinished';

function factsOf({ layout, all, beyond }: Reachable) {
  const { tables } = layout.moves;
  const outside = layout.count(beyond);
  return {
    distinct: layout.count(all),
    outside,
    bounds: outside > 0 ? (['constraint'] as const) : [],
    timeouts: layout.faults.timeouts,
    mayWaitForever: tables.needs.mayWaitForever,
    largest: largestPart(tables),
  };
}
