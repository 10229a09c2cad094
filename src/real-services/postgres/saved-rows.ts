/**
 * A copy of the rows and sequences, which is faster to restore than a database. Only the tables that a run has touched
 * are restored. They are truncated, because after a DELETE the physical order of rows would depend on earlier runs.
 */
import { type Connection, SqlError } from './connection.ts';

interface Table {
  readonly oid: string;
  readonly name: string;
  readonly hasTriggers: boolean;
  /** Empty if it has no rows. */
  readonly insertSql: string;
}

const own = `c.oid >= 16384 and relpersistence <> 't' and relnamespace <> 'counterpoint'::regnamespace`;

/** The counts include writes that were rolled back. `counterpoint.enter` has them flushed after each transaction. */
const versionsSql = `select string_agg(concat_ws(' ', relfilenode, relpages, reltuples, pg_stat_get_tuples_inserted(oid),
    pg_stat_get_tuples_updated(oid), pg_stat_get_tuples_deleted(oid)), ',' order by oid)
  from pg_class c where relkind = 'r' and ${own}`;

const versionsIn = async (session: Connection): Promise<string[]> =>
  String(await session.column(versionsSql)).split(',');

export class SavedRows {
  readonly #tables: readonly Table[];
  readonly #sequencesSql: string;
  /** Those of the tables when they were last restored. */
  #versions: readonly string[] = [];

  private constructor(tables: readonly Table[], sequencesSql: string) {
    this.#tables = tables;
    this.#sequencesSql = sequencesSql;
  }

  /** Returns undefined if inserting the rows would fire a trigger or fail a constraint. */
  static async of(session: Connection): Promise<SavedRows | undefined> {
    const eagerTriggers = await session.query(
      "select from pg_trigger where tgenabled in ('A', 'R')",
    );
    if (eagerTriggers.length > 0) return undefined;
    await session.query("set search_path = ''");
    const saved = new SavedRows(await copyTables(session), await sequencesSqlOf(session));
    await session.query('reset search_path');
    try {
      await saved.restore(session, false);
      return saved;
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      return undefined;
    }
  }

  /** Notes that the session's database has exactly these rows. */
  async markRestored(session: Connection): Promise<void> {
    this.#versions = await versionsIn(session);
  }

  /** Unless the server `countsWrites`, every table is restored. */
  async restore(session: Connection, countsWrites: boolean): Promise<void> {
    const versions = countsWrites ? await versionsIn(session) : undefined;
    const touched = this.#tables.filter(
      (_, at) => !versions || versions[at] !== this.#versions[at],
    );
    const flush = countsWrites ? 'select pg_stat_force_next_flush()' : '';
    await session.query([...refillSql(touched), this.#sequencesSql, flush].join(';'));
    if (countsWrites && touched.length > 0) await this.markRestored(session);
  }
}

/** Whether rows were only inserted since the database was created, so that a copy has them in the same places. */
export async function hasOnlyInserts(session: Connection): Promise<boolean> {
  const others = await session.query(`select from pg_class c where relkind = 'r' and ${own}
    and (reltuples > 0 or pg_stat_get_tuples_updated(oid) > 0
      or pg_stat_get_tuples_inserted(oid) <> pg_stat_get_live_tuples(oid) or pg_stat_get_tuples_deleted(oid) > 0)`);
  return others.length === 0;
}

/** TRUNCATE insists on emptying all tables that refer to these, but looks for foreign keys only if there are triggers. */
function refillSql(tables: readonly Table[]): string[] {
  if (tables.length === 0) return [];
  const oids = tables.filter(({ hasTriggers }) => hasTriggers).map(({ oid }) => oid);
  const showTriggers = (areShown: boolean): string =>
    oids.length > 0
      ? `update pg_class set relhastriggers = ${areShown} where oid in (${oids})`
      : '';
  return [
    'set local session_replication_role = replica',
    showTriggers(false),
    `truncate ${tables.map(({ name }) => `only ${name}`)}`,
    ...tables.map(({ insertSql }) => insertSql),
    showTriggers(true),
  ];
}

async function copyTables(session: Connection): Promise<Table[]> {
  for (const copy of await session.column(
    "select tablename from pg_tables where schemaname = 'counterpoint' and tablename ~ '^rows_'",
  ))
    await session.query(`drop table counterpoint.${copy}`);
  const found = await session.query(`
    select c.oid, c.oid::regclass::text, relhastriggers, (select string_agg(quote_ident(attname), ', ' order by attnum)
      from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = '')
    from pg_class c where relkind = 'r' and ${own} order by c.oid`);
  const tables: Table[] = [];
  for (const [oid, name, hasTriggers, columns] of found) {
    const copy = `counterpoint.rows_${tables.length}`;
    const hasRows = (await session.query(`select from only ${name} limit 1`)).length > 0;
    if (hasRows)
      await session.query(`create table ${copy} as select ${columns ?? ''} from only ${name}`);
    tables.push({
      oid: String(oid),
      name: String(name),
      hasTriggers: hasTriggers === 't',
      insertSql: hasRows
        ? `insert into ${name} (${columns}) overriding system value table ${copy}`
        : '',
    });
  }
  return tables;
}

async function sequencesSqlOf(session: Connection): Promise<string> {
  const states: (string | null)[][] = [];
  for (const name of await session.column(
    `select c.oid::regclass::text from pg_class c where relkind = 'S' and ${own}`,
  ))
    states.push(...(await session.query(`select tableoid, last_value, is_called from ${name}`)));
  const columns = ['oid', 'int8', 'bool'].map(
    (type, at) => `'{${states.map((state) => state[at])}}'::${type}[]`,
  );
  return `select count(setval(id, value, is_called)) from unnest(${columns}) s (id, value, is_called)`;
}
