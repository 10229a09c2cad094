/**
 * A check in stages that the page has started. A system such as Raft has an unbounded state space, so a search from the
 * current state rarely ends. Its stages are small configurations that can be searched exhaustively from the initial
 * state.
 */
import type { CheckResult } from '../checker/index.ts';
import { joinWithAnd } from '../model/data/join-with-and.ts';
import { specificationOf } from '../model/data/parameters.ts';
import { isUserError, type RunFile, UserError } from '../model/index.ts';
import type { Search, Searcher, SearchOutcome, SearchQuery } from './search.ts';
import type { SearchView } from './search-task.ts';
import { describeStates, nearestViolation } from './search-text.ts';
import { type CheckStage, type ExplorerSession, openFile } from './session.ts';

/**
 * Each stage gets at least this state budget, because the last stage of most built-in systems exceeds the default
 * budget of a search.
 */
const minStateBudget = 1_000_000;

export class StageTask {
  readonly #origin: ExplorerSession;
  readonly #results: SearchView['results'][number][] = [];
  readonly #counterexamples = new Map<unknown, RunFile>();
  readonly #checkedProperties = new Set<string>();
  #search: Search | undefined;
  #isStopped = false;
  #status: SearchView['status'] = 'running';
  #text = 'The check begins.';

  constructor(session: ExplorerSession, searcher: Searcher) {
    this.#origin = session;
    this.#checkAll(searcher).then(
      (text) => {
        this.#status = 'done';
        this.#text = text;
      },
      (error: unknown) => {
        const message = error instanceof Error ? error.message : String(error);
        this.#status = 'failed';
        this.#text = isUserError(error) ? message : `The check failed: ${message}`;
      },
    );
  }

  stop(): void {
    this.#isStopped = true;
    if (this.#status === 'running') this.#search?.stop();
  }

  toView(): SearchView {
    const names = this.#origin.instance.properties.map(({ name }) => name);
    const unchecked = names.filter((name) => !this.#checkedProperties.has(name));
    const hasNote =
      this.#status === 'done' && this.#checkedProperties.size > 0 && unchecked.length > 0;
    return {
      status: this.#status,
      step: undefined,
      words: this.#text,
      within: '',
      results: [...this.#results],
      notes: hasNote ? [`Not checked in these stages: ${unchecked.join(', ')}.`] : [],
    };
  }

  /** A session with the parameters of the stage, on the path of its counterexample. */
  counterexampleSession(stage: unknown): ExplorerSession {
    const file = this.#counterexamples.get(stage);
    if (file === undefined)
      throw new UserError(`the last check has no run to show for ${JSON.stringify(stage)}`);
    const { system, named, module, stages } = this.#origin;
    return openFile(system, file, { named, module, stages });
  }

  async #checkAll(searcher: Searcher): Promise<string> {
    const { stages } = this.#origin;
    for (const [index, stage] of stages.entries()) {
      const stageLabel = `stage ${index + 1} of ${stages.length}`;
      if (this.#isStopped) return `Unknown: the check was stopped before ${stageLabel}.`;
      this.#text = `Checking ${stageLabel}.`;
      this.#search = searcher(queryOf(this.#origin, stage), ({ distinct }) => {
        this.#text = `Checking ${stageLabel}: ${describeStates(distinct)}.`;
      });
      const endReason = this.#record(stage, await this.#search.found);
      if (endReason !== undefined) return `${endReason} in ${stageLabel}.`;
    }
    return 'Every execution within the bounds below was checked from the initial state, and none violates a property.';
  }

  /** Records the outcome of a stage. Returns the reason if the check ends at this stage. */
  #record(stage: CheckStage, outcome: SearchOutcome): string | undefined {
    const changed = Object.entries(changedParameters(this.#origin, stage));
    const settings = joinWithAnd(changed.map(([name, value]) => `${name} = ${value}`));
    const name = changed.length === 0 ? stage.description : `${stage.description}, ${settings}`;
    if (!('result' in outcome))
      return `Not known: ${outcome.because === 'memory' ? 'it ran out of memory' : 'the check was stopped'}`;
    const { result } = outcome;
    const violation = nearestViolation(result);
    if (violation !== undefined) {
      const run = violation.counterexample as RunFile;
      this.#counterexamples.set(name, run);
      const note = `${violation.name}, after ${run.decisions.length} steps`;
      this.#results.push({ name, status: 'violated', word: 'violated', note, hasRun: true });
      return `${violation.name} is violated`;
    }
    const note = describeSearch(result);
    if (result.verdict === 'holds' && result.properties.length > 0) {
      for (const property of result.properties) this.#checkedProperties.add(property.name);
      this.#results.push({ name, status: 'holds', word: 'holds', note, hasRun: false });
      return undefined;
    }
    this.#results.push({ name, status: 'open', word: 'not known', note, hasRun: false });
    return result.complete
      ? 'Unknown: not every property was proved'
      : 'Unknown: the search did not finish';
  }
}

function describeSearch({ distinct, timing, safetyOnly }: CheckResult): string {
  const kinds = safetyOnly === true ? ', safety properties only' : '';
  return `${describeStates(distinct)}, ${timing} timing${kinds}`;
}

function queryOf(session: ExplorerSession, stage: CheckStage): SearchQuery {
  const { description: _, skip = [], ...bounds } = stage;
  const names = session.instance.properties.map(({ name }) => name);
  return {
    ...bounds,
    parameters: { ...changedParameters(session, stage), ...stage.parameters },
    properties: names.filter((name) => !skip.includes(name)),
    maxStates: Math.max(minStateBudget, session.settings.maxStates),
  };
}

/**
 * The parameters and rules that the user has changed, except those that the stage fixes. A stage fixes a parameter by
 * setting it, or by naming it in its description, as in "3 servers".
 */
function changedParameters({ system, instance }: ExplorerSession, stage: CheckStage) {
  const isChanged = (name: string, value: unknown): boolean =>
    Object.hasOwn(system.parameters, name)
      ? value !== specificationOf(system.parameters[name]).default
      : value !== '';
  const isFixed = (name: string): boolean =>
    Object.hasOwn(stage.parameters ?? {}, name) || stage.description.split(/,? /).includes(name);
  return Object.fromEntries(
    Object.entries(instance.parameters).filter(
      ([name, value]) => isChanged(name, value) && !isFixed(name),
    ),
  );
}
