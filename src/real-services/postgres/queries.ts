/** Evaluates the SQL of the user's conditions on the committed rows, and reports each result that has changed. */
import type { Action } from '../node/protocol.ts';
import { timestampAt } from './catalog.ts';
import { type Connection, SqlError } from './connection.ts';
import { splitStatements } from './sql-text.ts';

export interface ConditionQuery {
  readonly name: string;
  readonly sql: string;
  /** Whether a predicate reads all rows. Otherwise a few are enough to show. */
  readonly needsAllRows: boolean;
}

const rowLimits = { shown: 5, all: 1000 };

export class Queries {
  readonly #queries: readonly (ConditionQuery & { readonly wrapped: string })[];
  readonly #results = new Map<string, string>();
  readonly #known = new Set<string>();

  constructor(queries: readonly ConditionQuery[]) {
    this.#queries = queries.map((query) => {
      const sql = splitStatements(query.sql)[0]?.rewritten;
      const limit = query.needsAllRows ? rowLimits.all + 1 : rowLimits.shown;
      const rows = `select * from (${sql}\n) q limit ${limit}`;
      return { ...query, wrapped: `select coalesce(json_agg(r), '[]') from (${rows}) r` };
    });
  }

  /** The marks `rows` and `unevaluated`. */
  async evaluate(control: Connection, now: number): Promise<Action[]> {
    if (this.#queries.length === 0) return [];
    const select = (queries: readonly { readonly wrapped: string }[]) =>
      selectAt(control, now, ...queries.map(({ wrapped }) => wrapped));
    const together = await select(this.#queries).catch(() => undefined);
    const marks: Action[] = [];
    for (const [index, query] of this.#queries.entries()) {
      const result = together?.[index] ?? (await select([query]).then(String, describeError));
      if (result === this.#results.get(query.name)) continue;
      this.#results.set(query.name, result);
      marks.push(markOf(query.name, result));
    }
    return marks;
  }

  /** The tables of each query that has been evaluated for the first time. Its locks name them, also behind views. */
  async newReads(control: Connection, now: number): Promise<Record<string, readonly string[]>> {
    const reads: [string, readonly string[]][] = [];
    for (const { name, wrapped } of this.#queries) {
      if (this.#known.has(name) || !this.#results.get(name)?.startsWith('[')) continue;
      this.#known.add(name);
      const [, tables] = await selectAt(
        control,
        now,
        wrapped,
        'select counterpoint.locked_tables()',
      );
      reads.push([name, JSON.parse(tables as string) as string[]]);
    }
    return Object.fromEntries(reads);
  }
}

/**
 * Nothing else runs, so a lock that is held now would be held forever. A view has the row security of its owner, which
 * must fail rather than hide an offending row.
 */
function selectAt(control: Connection, now: number, ...queries: string[]): Promise<string[]> {
  const time = `'${timestampAt(now)}'`;
  return control.column(
    `set transaction read only; set local lock_timeout = 1; set local row_security = off;
    set local counterpoint.transaction_time = ${time};
    set local counterpoint.statement_time = ${time}; set local counterpoint.last_reading = '-infinity'; ${queries.join(';')}`,
  );
}

function describeError(error: unknown): string {
  if (!(error instanceof SqlError)) throw error;
  return error.code === '55P03' ? 'a program held an exclusive lock on its table' : error.message;
}

function markOf(condition: string, result: string): Action {
  const rows = result.startsWith('[') ? (JSON.parse(result) as unknown[]) : undefined;
  if (rows !== undefined && rows.length <= rowLimits.all)
    return { type: 'mark', name: 'rows', data: { condition, rows } };
  const reason = rows === undefined ? result : `it returns more than ${rowLimits.all} rows`;
  return { type: 'mark', name: 'unevaluated', data: { condition, reason } };
}
