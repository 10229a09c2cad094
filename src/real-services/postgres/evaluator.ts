/**
 * Evaluates the conditions on every committed state, even while a program has locked their tables.
 *
 * PostgreSQL lets nobody read past `LOCK TABLE`, `TRUNCATE` or DDL, and at a commit the next waiter
 * gets the lock at once. But the node is deterministic. So it ends all sessions, which leaves just
 * the committed rows, evaluates the conditions, and executes the run again up to that point.
 */
import { hash } from 'node:crypto';
import type { Input, PendingTimer } from '../node/protocol.ts';
import type { Database } from './database.ts';
import { type ConditionQuery, type Evaluation, hasRows, Queries, TableLocked } from './queries.ts';
import type { StepOutput } from './step-output.ts';

interface SavedEvaluation extends Evaluation {
  /** The tables without whose change it stays valid, if that is known. */
  readonly tables?: readonly string[];
}

/** Runs share their beginnings, so saved evaluations outlive a run, up to this number. */
const maxSaved = 1000;

export class Evaluator {
  readonly #database: Database;
  /** The evaluations that met a lock, by their position. */
  readonly #saved = new Map<string, SavedEvaluation>();
  #queries = new Queries([]);
  /** A hash of the inputs of the run, and a dot for each evaluation in the present step. */
  #position = '';
  #committedAt = 0;
  #last: SavedEvaluation | undefined;

  constructor(database: Database) {
    this.#database = database;
  }

  get timers(): PendingTimer[] {
    return this.#queries.timer ? [this.#queries.timer] : [];
  }

  /** Called between runs. With other initial data, the same inputs lead to other states. */
  prune(hasNewData: boolean): void {
    if (hasNewData || this.#saved.size > maxSaved) this.#saved.clear();
  }

  /** Returns the function that comes back to this point of a run. */
  checkpoint(): () => void {
    const saved = [this.#queries, this.#position, this.#committedAt, this.#last] as const;
    const resumeQueries = this.#queries.checkpoint();
    return () => {
      [this.#queries, this.#position, this.#committedAt, this.#last] = saved;
      resumeQueries();
    };
  }

  beginStep(input: Input, isFirst: boolean): void {
    this.#position = hash('sha1', (isFirst ? '' : this.#position) + JSON.stringify(input));
  }

  start(queries: readonly ConditionQuery[], output: StepOutput): Promise<void> {
    this.#queries = new Queries(queries);
    return this.afterCommit(output);
  }

  /** Throws {@link TableLocked}, unless the commit has changed only other tables. */
  async afterCommit(output: StepOutput): Promise<void> {
    this.#committedAt = output.now;
    try {
      await this.#evaluate(output);
    } catch (error) {
      const { writes } = output;
      const isUnaffected = writes.size > 0 && this.#last?.tables?.every((one) => !writes.has(one));
      if (!(error instanceof TableLocked && isUnaffected)) throw error;
      if ((await this.#database.schemaVersion()) !== '') throw error;
    }
  }

  /** Throws {@link TableLocked}. */
  async passTime(output: StepOutput): Promise<void> {
    if (!this.timers.some(({ dueAt }) => dueAt <= output.now + 0.0005)) return;
    this.#queries.timer = undefined;
    await this.#evaluate(output);
  }

  /** Makes up for the evaluation that has thrown. All sessions must have ended since. */
  async evaluateUnlocked(now: number): Promise<void> {
    const { control } = this.#database;
    const evaluation = await this.#queries.evaluate(this.#database, now, this.#committedAt);
    const tables = evaluation.results.every(hasRows) && (await this.#queries.tables(control, now));
    this.#saved.set(this.#position, { ...evaluation, ...(tables && { tables }) });
  }

  async #evaluate(output: StepOutput): Promise<void> {
    this.#position += '.';
    this.#last =
      this.#saved.get(this.#position) ??
      (await this.#queries.evaluate(this.#database, output.now, this.#committedAt));
    output.actions.push(...this.#queries.report(this.#last));
    output.reads = { ...output.reads, ...this.#last.reads };
  }
}
