/** The symbolic engine: computes the reachable states as a set, and decides properties on it. */
import { DiagramsFull, workPerPoll } from '../../../../checker/diagrams/nodes.ts';
import { pollBudget, withBudget } from '../../../../checker/search/budget.ts';
import { hasDeadline } from '../../../../model/system/deadlines.ts';
import { isTemporal } from '../../../../model/system/property.ts';
import type { CallModel } from '../../model.ts';
import { forgetServiceTables } from '../../service-tables.ts';
import { largestPart } from '../../tables.ts';
import {
  type Budget,
  type Engine,
  type EngineVerdict,
  isUnfinished,
  isViolated,
  type Outcome,
  type Problem,
  type Summary,
  stopsAtViolation,
} from '../engine.ts';
import { withCutWaitsOfSets } from './cut-waits.ts';
import { Explorer } from './explorer.ts';
import type { Moves } from './moves.ts';
import { NotLocal, type Reachable, showValues } from './reachable.ts';
import { isSupported, SetVerdicts } from './verdicts.ts';

export const symbolic: Engine = {
  whyNot({ model, faults, options, properties }) {
    if (faults.durations !== undefined) return 'the check has declared durations';
    if (model.sources === undefined) return 'the system is no design';
    if (faults.timeouts === Infinity) return 'timeouts have no bound';
    if (faults.nothingExpires === true) return 'expiries are left out';
    if (options.counterexamples > 1) return 'several counterexamples are wanted';
    const timed = properties.find(hasDeadline);
    if (timed !== undefined) return `"${timed.name}" has a deadline`;
    const other = properties.find((property) => !isSupported(property));
    return other && `"${other.name}" is a property of the kind ${other.kind}`;
  },
  precisions: () => ['exact'],
  start(problem, _, previous) {
    const search = new SymbolicSearch(problem, previous);
    return (budget) => search.resume(budget);
  },
};

/** What takes about as long as one state of the explicit engine. A budget is counted in those. */
const costOfState = { setOperations: 1000, localStates: 1 / 4 };

class Paused extends Error {}
class GaveUp extends Error {}

/** The searches of a model share their tables and their order of columns. */
const explorers = new WeakMap<CallModel, Explorer>();

class SymbolicSearch {
  readonly #problem: Problem;
  readonly #previous: Outcome | undefined;
  readonly #explorer: Explorer;
  readonly #verdicts: EngineVerdict[] = [];
  #work = 0;
  #moves: Moves | undefined;
  #summary: Summary | undefined;

  constructor(problem: Problem, previous: Outcome | undefined) {
    this.#problem = problem;
    this.#previous = previous;
    this.#explorer = explorers.get(problem.model) ?? new Explorer();
    explorers.set(problem.model, this.#explorer);
  }

  resume(budget: Budget): Outcome {
    const end = this.#search(budget);
    if (end.ending === 'gave up') {
      this.#explorer.forget();
      forgetServiceTables(this.#problem.model);
    }
    const tables = this.#moves?.tables;
    const complete = this.#summary !== undefined && this.#undecided().length === 0;
    const livelocks = this.#verdicts.flatMap((verdict) => verdict.livelocks ?? []);
    return {
      ...end,
      verdicts: [...this.#verdicts],
      summary: this.#summary && { ...this.#summary, complete },
      largest: complete ? undefined : tables && largestPart(tables),
      assumptions: tables?.fairness.assumptionsAbout(livelocks) ?? [],
      work: this.#work,
    };
  }

  #search(budget: Budget): Pick<Outcome, 'ending' | 'whyNot'> {
    const mayContinue = () => {
      const {
        distinct = 0,
        generated = 0,
        depth = 0,
      } = this.#summary ?? this.#previous?.summary ?? {};
      return (
        this.#problem.options.onProgress?.({ distinct, generated, depth, queued: 0 }) !== false
      );
    };
    try {
      const ending = withBudget(mayContinue, () => {
        this.#decide(this.#explorer.explore(this.#problem, (moves) => this.#poll(moves, budget)));
        return 'finished' as const;
      });
      return { ending: ending ?? 'paused' };
    } catch (error) {
      if (error instanceof Paused) return { ending: 'paused' };
      if (error instanceof DiagramsFull)
        return { ending: 'gave up', whyNot: 'they need more memory than their limit' };
      if (error instanceof GaveUp || error instanceof NotLocal)
        return { ending: 'gave up', whyNot: error.message };
      throw error;
    }
  }

  #poll(moves: Moves, { states, localStates }: Budget): void {
    this.#moves = moves;
    this.#work += workPerPoll;
    pollBudget(workPerPoll);
    if (localStates && moves.size > localStates.count)
      throw new GaveUp('the services and processes have too many states of their own');
    if (localStates && moves.depth > localStates.depth)
      throw new GaveUp('a service or process keeps reaching new states');
    if (this.#work / costOfState.setOperations + moves.size / costOfState.localStates >= states)
      throw new Paused();
  }

  #decide(reachable: Reachable): void {
    const { model, options } = this.#problem;
    const { moves } = reachable.layout;
    this.#moves = moves;
    const decider = new SetVerdicts(this.#problem, reachable);
    decider.reportFailure();
    // Moves that throw are missing from the tables, so these prove nothing any longer.
    if (moves.failure !== undefined) throw new GaveUp('the code of the design has thrown an error');
    if (this.#summary === undefined) showValues(model, reachable);
    this.#summary = summaryOf(reachable, this.#previous?.summary);
    const safetyFirst = this.#undecided().sort(
      (a, b) => Number(isTemporal(a)) - Number(isTemporal(b)),
    );
    for (const property of safetyFirst) {
      const known = this.#previous?.verdicts.find(({ name }) => name === property.name);
      const verdict = decider.of(property, known?.exercised);
      if (verdict === undefined) continue;
      const isCut = this.#problem.isTermination && verdict.reason === 'bounds';
      this.#verdicts.push(
        isCut ? withCutWaitsOfSets(verdict, reachable, options.maxStates) : verdict,
      );
      const endsCheck = property.kind === 'invariant' || property.kind === 'transition';
      if (stopsAtViolation(options) && endsCheck && isViolated(verdict)) return;
    }
    const [left] = this.#undecided();
    if (left !== undefined) throw new GaveUp(`"${left.name}" needs the states one by one`);
  }

  #undecided() {
    const known = [...this.#verdicts, ...(this.#previous?.verdicts ?? [])];
    return this.#problem.properties.filter(
      ({ name }) => !known.some((verdict) => verdict.name === name && !isUnfinished(verdict)),
    );
  }
}

/** Sets have neither transitions nor a depth to count, so those are the explicit search's. */
function summaryOf({ layout, all, beyond }: Reachable, explicit: Summary | undefined): Summary {
  const outside = layout.count(beyond);
  return {
    complete: false,
    distinct: layout.count(all),
    generated: explicit?.generated ?? 0,
    depth: explicit?.depth ?? 0,
    levels: [],
    outside,
    bounds: outside > 0 ? ['constraint'] : [],
    keyOrder: explicit?.keyOrder,
    keyOrdersTested: 0,
    timeouts: layout.faults.timeouts,
    mayWaitForever: layout.moves.tables.needs.mayWaitForever,
    cutOutages: layout.moves.tables.needs.cutOutages,
    growth: undefined,
  };
}
