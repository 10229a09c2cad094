/** A search that the page has started, with its progress and result. */
import type { Progress } from '../checker/index.ts';
import { isUserMistake, type RunFile, UserMistake } from '../model/index.ts';
import {
  queryFrom,
  type Search,
  type Searcher,
  type SearchOutcome,
  withContinuation,
} from './search.ts';
import {
  describeFaultBudget,
  describeProgress,
  describeResult,
  nearestViolation,
  notesOf,
  type PropertyResult,
  propertyResults,
} from './search-text.ts';
import { type ExplorerSession, here } from './session.ts';

/** What the page shows of a search. */
export interface SearchView {
  readonly status: 'running' | 'done' | 'failed';
  /** The step from which the search started. */
  readonly step: number;
  readonly words: string;
  /** The bounds of the search. */
  readonly within: string;
  readonly answers: readonly (Omit<PropertyResult, 'run'> & { readonly hasRun: boolean })[];
  readonly notes: readonly string[];
}

export class SearchTask {
  readonly #asked: ExplorerSession;
  readonly #search: Search;
  #status: SearchView['status'] = 'running';
  #words = 'The search begins.';
  #within = '';
  #answers: readonly PropertyResult[] = [];
  #notes: readonly string[] = [];

  /** `done` receives the session extended by the shortest counterexample, if there is one. */
  constructor(
    session: ExplorerSession,
    property: string | undefined,
    searcher: Searcher,
    done: (asked: ExplorerSession, next: ExplorerSession | undefined) => boolean,
  ) {
    this.#asked = session;
    this.#search = searcher(queryFrom(session, property), (progress: Progress) => {
      if (this.#status === 'running') this.#words = `Searching: ${describeProgress(progress)}.`;
    });
    this.#search.found.then(
      (found) => this.#finish(found, done),
      (error: unknown) => {
        this.#status = 'failed';
        this.#words = error instanceof Error ? error.message : String(error);
        if (!isUserMistake(error)) this.#words = `The search failed: ${this.#words}`;
      },
    );
  }

  get isRunning(): boolean {
    return this.#status === 'running';
  }

  stop(): void {
    if (this.isRunning) this.#search.stop();
  }

  shown(): SearchView {
    return {
      status: this.#status,
      step: this.#asked.position,
      words: this.#words,
      within: this.#within,
      notes: this.#notes,
      answers: this.#answers.map(({ run, ...answer }) => ({
        ...answer,
        hasRun: run !== undefined,
      })),
    };
  }

  /** The session from which the search started, extended by the counterexample to that property. */
  leadingTo(property: unknown): ExplorerSession {
    const run = this.#answers.find(({ name }) => name === property)?.run;
    if (run === undefined)
      throw new UserMistake(
        `the last search has no run to show for ${JSON.stringify(property) ?? 'that'}`,
      );
    return withContinuation(this.#asked, run);
  }

  #finish(
    found: SearchOutcome,
    done: (asked: ExplorerSession, next: ExplorerSession | undefined) => boolean,
  ): void {
    const { position } = this.#asked;
    this.#status = 'done';
    if (!('result' in found)) {
      const why = found.because === 'memory' ? 'the memory was full' : 'the search was stopped';
      this.#words = `Not known: ${why} after ${describeProgress(found.at)}. No violation was found up to there.`;
      return;
    }
    const { result } = found;
    const { faults } = here(this.#asked).state;
    const run = nearestViolation(result)?.counterexample as RunFile | undefined;
    const next =
      run && run.decisions.length > position ? withContinuation(this.#asked, run) : undefined;
    this.#answers = propertyResults(result, position);
    this.#notes = notesOf(result);
    const { scope, timing } = result;
    this.#within =
      scope === undefined ? '' : `${timing} timing, ${describeFaultBudget(scope, faults)}`;
    const isAhead = done(this.#asked, next);
    this.#words = describeResult(result, position, isAhead);
  }
}
