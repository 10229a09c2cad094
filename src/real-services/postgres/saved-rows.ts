/**
 * A copy of the rows and sequences, which is faster to restore than a database. Only the tables that a run has touched
 * are restored. They are truncated, because after a DELETE the physical order of rows would depend on earlier runs.
 * The copy is kept outside the database, where programs would see it in the catalogs.
 */
import { type Connection, SqlError } from './connection.ts';
import { executionMessages, int32, toBytes, type WireMessage } from './wire.ts';

interface Table {
  readonly oid: string;
  readonly name: string;
  readonly hasTriggers: boolean;
  /** Empty if it has no rows. */
  readonly inserts: readonly WireMessage[];
}

const rowsPerInsert = 1000;

const statement = (sql: string): WireMessage[] => executionMessages(sql, '');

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

  /** Returns undefined if inserting the rows would fire a trigger or fail a constraint, or if a type has no binary format. */
  static async of(session: Connection): Promise<SavedRows | undefined> {
    const eagerTriggers = await session.query(
      "select from pg_trigger where tgenabled in ('A', 'R')",
    );
    if (eagerTriggers.length > 0) return undefined;
    await session.query("set search_path = ''");
    try {
      const tables = await copyTables(session).finally(() => session.query('reset search_path'));
      const saved = new SavedRows(tables, await sequencesSqlOf(session, false));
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
    await session.pipeline([...refill(touched), ...[this.#sequencesSql, flush].flatMap(statement)]);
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
function refill(tables: readonly Table[]): WireMessage[] {
  if (tables.length === 0) return [];
  const oids = tables.filter(({ hasTriggers }) => hasTriggers).map(({ oid }) => oid);
  const showTriggers = (areShown: boolean): string =>
    oids.length > 0
      ? `update pg_class set relhastriggers = ${areShown} where oid in (${oids})`
      : '';
  return [
    ...statement("select real_set_config('session_replication_role', 'replica', true)"),
    ...statement(showTriggers(false)),
    ...statement(`truncate ${tables.map(({ name }) => `only ${name}`)}`),
    ...tables.flatMap(({ inserts }) => inserts),
    ...statement(showTriggers(true)),
  ];
}

async function copyTables(session: Connection): Promise<Table[]> {
  const found = await session.query(`
    select c.oid, c.oid::regclass::text, relhastriggers, (select string_agg(quote_ident(attname), ', ' order by attnum)
      from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = '')
    from pg_class c where relkind = 'r' and ${own} order by c.oid`);
  const tables: Table[] = [];
  for (const [oid, name, hasTriggers, columns] of found) {
    const arrays =
      await session.column(`select encode(array_send(array_agg(whole order by n)), 'base64')
      from (select t.*::${name} as whole, row_number() over (order by ctid) as n from only ${name} t) numbered
      group by n / ${rowsPerInsert} order by n / ${rowsPerInsert}`);
    const sql = `insert into ${name} (${columns}) overriding system value select ${columns} from unnest($1::${name}[])`;
    tables.push({
      oid: String(oid),
      name: String(name),
      hasTriggers: hasTriggers === 't',
      inserts: arrays.flatMap((array) => withBinaryParameter(sql, atob(array))),
    });
  }
  return tables;
}

const withBinaryParameter = (sql: string, bytes: string): WireMessage[] => [
  { type: 'P', body: `\0${toBytes(sql)}\0\0\0` },
  // The number of formats, the format and the number of values are all 1.
  { type: 'B', body: `\0\0${'\0\x01'.repeat(3)}${int32(bytes.length)}${bytes}\0\0` },
  { type: 'E', body: `\0${int32(0)}` },
];

/**
 * The SQL that returns the sequences to their present values. `nextval` is a write only after `setval`, and then for
 * every 33rd value. With `keepsPhase`, the values since the last write are drawn again, so that the next is not early.
 */
export async function sequencesSqlOf(session: Connection, keepsPhase: boolean): Promise<string> {
  const states: (string | null)[][] = [];
  for (const name of await session.column(
    `select c.oid::regclass::text from pg_class c where relkind = 'S' and ${own}`,
  ))
    states.push(
      ...(await session.query(`select seqrelid, coalesce(logged, last_value), is_called and logged is null,
          case when logged is null then 0 else 33 - log_cnt end
        from ${name} s join pg_sequence on seqrelid = s.tableoid
        left join lateral (select last_value - (32 - log_cnt)::numeric * seqincrement) l (logged)
          on ${keepsPhase} and log_cnt > 0 and seqcache = 1 and logged between seqmin and seqmax`)),
    );
  const columns = ['oid', 'int8', 'bool', 'int'].map(
    (type, at) => `'{${states.map((state) => state[at])}}'::${type}[]`,
  );
  return `select count(case when setval(id, value, is_called) = value
      then array(select nextval(id) from generate_series(1, draws)) end)
    from unnest(${columns}) s (id, value, is_called, draws)`;
}
