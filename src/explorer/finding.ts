/** A search that the page has started, with its progress and result. */
import type { Progress } from '../checker/index.ts';
import { isUserMistake, type RunFile, UserMistake } from '../model/index.ts';
import { ahead, type Found, questionFrom, type Search, type Searcher } from './search.ts';
import {
  type Answer,
  answersOf,
  nearestViolation,
  notesOf,
  progressWords,
  remainingWords,
  resultWords,
} from './search-words.ts';
import { type ExplorerSession, here } from './session.ts';

/** What the page shows of a search. */
export interface ShownFinding {
  readonly status: 'running' | 'done' | 'failed';
  /** The step from which the search started. */
  readonly step: number;
  readonly words: string;
  /** The bounds of the search. */
  readonly within: string;
  readonly answers: readonly (Omit<Answer, 'run'> & { readonly hasRun: boolean })[];
  readonly notes: readonly string[];
}

export class Finding {
  readonly #asked: ExplorerSession;
  readonly #search: Search;
  #status: ShownFinding['status'] = 'running';
  #words = 'The search begins.';
  #within = '';
  #answers: readonly Answer[] = [];
  #notes: readonly string[] = [];

  /** `done` receives the session extended by the shortest counterexample, if there is one. */
  constructor(
    session: ExplorerSession,
    property: string | undefined,
    searcher: Searcher,
    done: (asked: ExplorerSession, next: ExplorerSession | undefined) => boolean,
  ) {
    this.#asked = session;
    this.#search = searcher(questionFrom(session, property), (progress: Progress) => {
      if (this.#status === 'running') this.#words = `Searching: ${progressWords(progress)}.`;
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

  shown(): ShownFinding {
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
    return ahead(this.#asked, run);
  }

  #finish(
    found: Found,
    done: (asked: ExplorerSession, next: ExplorerSession | undefined) => boolean,
  ): void {
    const { position } = this.#asked;
    this.#status = 'done';
    if (!('result' in found)) {
      const why = found.because === 'memory' ? 'the memory was full' : 'the search was stopped';
      this.#words = `Not known: ${why} after ${progressWords(found.at)}. No violation was found up to there.`;
      return;
    }
    const { result } = found;
    const { faults } = here(this.#asked).state;
    const run = nearestViolation(result)?.counterexample as RunFile | undefined;
    const next = run && run.decisions.length > position ? ahead(this.#asked, run) : undefined;
    this.#answers = answersOf(result, position);
    this.#notes = notesOf(result);
    const { scope, timing } = result;
    this.#within = scope === undefined ? '' : `${timing} timing, ${remainingWords(scope, faults)}`;
    const isAhead = done(this.#asked, next);
    this.#words = resultWords(result, position, isAhead);
  }
}
