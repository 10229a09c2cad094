/** Evaluates the SQL of the user's conditions on the committed rows, and reports each result that has changed. */
import type { Action, PendingTimer } from '../node/protocol.ts';
import { timestampAt } from './catalog.ts';
import { type Connection, SqlError } from './connection.ts';
import type { Database } from './database.ts';
import { nextChangeSql } from './look-ahead.ts';
import { splitStatements } from './sql-text.ts';

export interface ConditionQuery {
  readonly name: string;
  readonly sql: string;
  /** Whether a predicate reads all rows. Otherwise a few are enough to show. */
  readonly needsAllRows: boolean;
}

/** What the queries give on one committed state. */
export interface Evaluation {
  /** For each query, its rows as JSON or the message of its error. */
  readonly results: readonly string[];
  /** The tables of each query that has had a result for the first time. */
  readonly reads: Readonly<Record<string, readonly string[]>>;
  /** When the clock next changes a result, unless there is a commit before. */
  readonly timer: PendingTimer | undefined;
}

/** A session holds or awaits a lock that excludes the readers of a table. */
export class TableLocked extends Error {}

interface PreparedQuery {
  readonly name: string;
  readonly rowsSql: string;
  /** Selects as much of the result as decides the condition. */
  readonly decisiveSql: string;
}

const rowLimits = { shown: 5, all: 1000 };

export const hasRows = (result: string | undefined): boolean => result?.startsWith('[') === true;

export class Queries {
  /** That of the last evaluation. */
  timer: PendingTimer | undefined;
  readonly #queries: readonly PreparedQuery[];
  #known = new Set<string>();
  #clockReaders = new Set<PreparedQuery>();
  #results: readonly string[] = [];

  constructor(queries: readonly ConditionQuery[]) {
    this.#queries = queries.map(({ name, sql, needsAllRows }) => {
      const limit = needsAllRows ? rowLimits.all + 1 : rowLimits.shown;
      const rows = `select * from (${splitStatements(sql)[0]?.rewritten}\n) q limit ${limit}`;
      const rowsSql = `select coalesce(json_agg(r), '[]') from (${rows}) r`;
      return { name, rowsSql, decisiveSql: needsAllRows ? rowsSql : `select exists (${rows})` };
    });
  }

  /** Returns the function that comes back to this point of a run. */
  checkpoint(): () => void {
    const [timer, results] = [this.timer, this.#results];
    const [known, clockReaders] = [[...this.#known], [...this.#clockReaders]];
    return () => {
      [this.timer, this.#results] = [timer, results];
      [this.#known, this.#clockReaders] = [new Set(known), new Set(clockReaders)];
    };
  }

  /** Throws {@link TableLocked}. */
  async evaluate(database: Database, now: number, committedAt: number): Promise<Evaluation> {
    const { control } = database;
    const time = timestampAt(now);
    const results = await this.#resultsAt(database, time);
    const resultOf = (query: PreparedQuery) => results[this.#queries.indexOf(query)];
    const valid = this.#queries.filter((query) => hasRows(resultOf(query)));
    const reads: [string, readonly string[]][] = [];
    for (const query of valid.filter(({ name }) => !this.#known.has(name)))
      reads.push([query.name, await tablesOf(control, time, [query])]);

    const lookAheads = valid
      .filter((query) => this.#clockReaders.has(query))
      .map(({ decisiveSql }) => nextChangeSql(decisiveSql, now, committedAt));
    const ms = Math.min(...(await selectAt(control, time, lookAheads)).filter(Boolean).map(Number));
    const timer = ms < Infinity ? { ms, dueAt: now + ms, isCondition: true } : undefined;
    return { results, reads: Object.fromEntries(reads), timer };
  }

  /** Reading an invalid time fails, also in a view or a function. So most queries run only once. */
  async #resultsAt({ control, catchesErrors }: Database, time: string): Promise<string[]> {
    const others = this.#queries.filter((query) => !this.#clockReaders.has(query));
    const withoutClock = await resultsAt(control, 'invalid', others);
    const results = new Map(others.map((query, index) => [query, withoutClock[index]]));
    const open = this.#queries.filter((query) => catchesErrors || !hasRows(results.get(query)));
    for (const [index, result] of (await resultsAt(control, time, open)).entries()) {
      const query = open[index] as PreparedQuery;
      if (hasRows(result) && result !== results.get(query)) this.#clockReaders.add(query);
      results.set(query, result);
    }
    return this.#queries.map((query) => results.get(query) as string);
  }

  /** The tables that the queries read in the present state. None of them may fail. */
  tables(control: Connection, now: number): Promise<readonly string[]> {
    return tablesOf(control, timestampAt(now), this.#queries);
  }

  /** The marks `rows` and `unevaluated`, for the results that have changed. */
  report({ results, reads, timer }: Evaluation): Action[] {
    const before = this.#results;
    this.#results = results;
    // A commit that leaves the deadline where it was arms no new timer.
    const isSame = timer && this.timer && Math.abs(timer.dueAt - this.timer.dueAt) < 0.999;
    if (!isSame) this.timer = timer;
    for (const name of Object.keys(reads)) this.#known.add(name);
    return this.#queries.flatMap(({ name }, index) =>
      results[index] === before[index] ? [] : markOf(name, results[index] as string),
    );
  }
}

async function resultsAt(
  control: Connection,
  time: string,
  queries: readonly PreparedQuery[],
): Promise<string[]> {
  try {
    return await selectAt(
      control,
      time,
      queries.map(({ rowsSql }) => rowsSql),
    );
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    if (queries.length === 1) return [error.message];
    const results: string[] = [];
    for (const query of queries) results.push(...(await resultsAt(control, time, [query])));
    return results;
  }
}

/** The locks of the queries name their tables, also behind views. */
async function tablesOf(control: Connection, time: string, queries: readonly PreparedQuery[]) {
  const sql = [...queries.map(({ rowsSql }) => rowsSql), 'select counterpoint.locked_tables()'];
  return JSON.parse((await selectAt(control, time, sql)).at(-1) as string) as string[];
}

/**
 * Nothing else runs, so a lock that is held now would be held forever. A view has the row security of its owner, which
 * must fail rather than hide an offending row.
 */
export async function selectAt(control: Connection, time: string, queries: readonly string[]) {
  if (queries.length === 0) return [];
  try {
    return await control.column(
      `set transaction read only; set local lock_timeout = 1; set local row_security = off;
      set local counterpoint.transaction_time = '${time}'; set local counterpoint.statement_time = '${time}';
      set local counterpoint.last_reading = '-infinity'; ${queries.join(';')}`,
    );
  } catch (error) {
    throw error instanceof SqlError && error.code === '55P03' ? new TableLocked() : error;
  }
}

function markOf(condition: string, result: string): Action {
  const rows = hasRows(result) ? (JSON.parse(result) as unknown[]) : undefined;
  if (rows !== undefined && rows.length <= rowLimits.all)
    return { type: 'mark', name: 'rows', data: { condition, rows } };
  const reason = rows === undefined ? result : `it returns more than ${rowLimits.all} rows`;
  return { type: 'mark', name: 'unevaluated', data: { condition, reason } };
}
