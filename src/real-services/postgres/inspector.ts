/**
 * Looks at the committed rows while a run is repeated for its trace. After each commit it reads the written tables, and
 * executes the recent queries again: those with another result are outdated.
 */
import type { StoreDetail } from '../../model/system/opaque-execution.ts';
import { timestampAt } from './catalog.ts';
import { SqlError } from './connection.ts';
import type { Database } from './database.ts';
import type { Batch } from './frontend.ts';
import { selectAt, TableLocked } from './queries.ts';
import { namedRows } from './responses.ts';
import { sqlString } from './sql-tokens.ts';
import type { WireMessage } from './wire.ts';

const limits = { rows: 1000, queries: 30 };

const tablesSql = `select coalesce(json_agg(oid::regclass::text order by relname), '[]') from pg_class
  where oid >= 16384 and relkind in ('r', 'p') and not relispartition and relpersistence <> 't'
  and relnamespace <> 'counterpoint'::regnamespace`;

/** What may precede a parenthesis. Any other function could have an effect, such as an advisory lock. */
const harmless =
  /^(select|distinct|from|join|on|using|where|having|by|and|or|not|in|any|all|exists|as|cast|filter|over|count|sum|min|max|avg|coalesce|lower|upper|now|(ts|tstz|date)range)$/i;

export class Inspector {
  readonly #database: Database;
  /** By their SQL, oldest first. Each keeps its time, so that only a commit changes its result. */
  readonly #queries = new Map<string, { readonly now: number; digest: string | undefined }>();

  constructor(database: Database) {
    this.#database = database;
  }

  async atStart(now: number): Promise<StoreDetail> {
    const tables = JSON.parse((await this.#select(tablesSql, now)) ?? '[]');
    return { ...(await this.afterCommit(tables, now)), isWhole: true };
  }

  async afterStatement(
    batch: Batch,
    response: readonly WireMessage[],
    now: number,
  ): Promise<StoreDetail> {
    const [rows, query] = [namedRows(response), repeatableQuery(batch)];
    if (query === undefined) return { rows };
    this.#queries.delete(query);
    this.#queries.set(query, { now, digest: await this.#digest(query, now) });
    for (const old of [...this.#queries.keys()].slice(0, -limits.queries))
      this.#queries.delete(old);
    return { rows, reads: [query] };
  }

  async afterCommit(tables: readonly string[], now: number): Promise<StoreDetail> {
    const outdates: string[] = [];
    for (const [query, known] of tables.length > 0 ? this.#queries : []) {
      const digest = await this.#digest(query, known.now);
      if (digest && known.digest && digest !== known.digest) outdates.push(query);
      known.digest = digest;
    }
    const values: [string, unknown][] = [];
    for (const table of tables)
      values.push([table.replace(/^public\.|"/g, ''), await this.#rowsOf(table, now)]);
    return { values, outdates };
  }

  /** Null if the table has more rows, or cannot be read. */
  async #rowsOf(table: string, now: number): Promise<unknown> {
    const json = await this.#select(
      `select coalesce(json_agg(r.* order by (r.*)::text), '[]')
      from (select * from ${table} limit ${limits.rows + 1}) r having count(*) <= ${limits.rows}`,
      now,
    );
    // A double would round a long number.
    const exact = json?.replaceAll(/"(?:[^"\\]+|\\.)*"|(-?\d[\d.e+-]{15,})/gi, (text, number) =>
      number && String(Number(number)) !== number ? `"${number}"` : text,
    );
    return JSON.parse(exact ?? 'null');
  }

  #digest(query: string, now: number): Promise<string | undefined> {
    const rows = `string_agg((r.*)::text, '' order by (r.*)::text)`;
    return this.#select(`select md5(coalesce(${rows}, '')) from (${query}\n) r`, now);
  }

  /** Undefined if a table is locked, or only the program's own session can execute it. */
  async #select(sql: string, now: number): Promise<string | undefined> {
    try {
      return (await selectAt(this.#database.control, timestampAt(now), [sql]))[0];
    } catch (error) {
      if (error instanceof SqlError || error instanceof TableLocked) return undefined;
      throw error;
    }
  }
}

/** The batch as a query with its values and without its locks, if it only reads. */
function repeatableQuery({ executions: [only, ...others] }: Batch): string | undefined {
  if (only?.statement.verb !== 'select' || others.length > 0) return undefined;
  const { statement, parameters } = only;
  const called = [...statement.text.matchAll(/(\w+)"?\s*\(/g)];
  if (!called.every(([, name = '']) => harmless.test(name))) return undefined;
  if (parameters.some((value) => value?.includes('\0'))) return undefined;
  return statement.rewritten
    .replace(/\sfor\s+(update|share|no key|key)\b[^()']*$|;\s*$/i, '')
    .replaceAll(/--.*|'[^']*'|"[^"]*"|\$(\d+)/g, (text, number) => {
      const value = parameters[number - 1];
      return value === undefined ? text : value === null ? 'null' : sqlString(value);
    });
}
