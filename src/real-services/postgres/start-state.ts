/** The state from which every run starts: how it is saved, and how the server returns to it. */
import { type Connection, SqlError } from './connection.ts';
import { databaseName } from './sql-text.ts';

/** Roles and settings belong to the server, so neither a template nor an event trigger covers them. */
const sharedCatalogs = {
  pg_authid: "rolname <> 'postgres'",
  pg_auth_members: 'true',
  pg_db_role_setting: 'true',
};

/** Changes whenever a role, a stored setting or a database does. */
export const sharedVersionSql = `select md5(string_agg(entry, '' order by entry)) from (
  ${Object.keys(sharedCatalogs)
    .map((catalog) => `select c::text from pg_catalog.${catalog} c union all `)
    .join('')}
  select (datname, datdba, datacl, datconnlimit)::text from pg_catalog.pg_database) entries (entry)`;

/** Copies the database and the shared catalogs aside. `admin` keeps the latter, and nobody may be connected. */
export async function saveServer(admin: Connection): Promise<void> {
  await admin.query('discard temp');
  await admin.query('drop database if exists initial');
  await admin.query(`create database initial template ${databaseName}`);
  for (const catalog of [...Object.keys(sharedCatalogs), 'pg_database'])
    await admin.query(`create temporary table saved_${catalog} as table ${catalog}`);
}

/** Undoes everything since {@link saveServer}. */
export async function restoreServer(admin: Connection): Promise<void> {
  const dropped = await admin.column(`select quote_ident(datname) from pg_database
    where datname = '${databaseName}' or datname not in (select datname from saved_pg_database)`);
  for (const name of dropped) await admin.query(`drop database ${name} with (force)`);
  await admin.query(`create database ${databaseName} template initial`);
  const saved = `saved_pg_database where datname = '${databaseName}'`;
  await admin.query(
    [
      ...Object.entries(sharedCatalogs).flatMap(([catalog, rows]) => [
        `delete from ${catalog} where ${rows}`,
        `insert into ${catalog} select * from saved_${catalog} where ${rows}`,
      ]),
      `update pg_db_role_setting set setdatabase = (select oid from pg_database where datname = '${databaseName}')
        where setdatabase = (select oid from ${saved})`,
      `update pg_database set (datdba, datacl, datconnlimit) = (select datdba, datacl, datconnlimit from ${saved})
        where datname = '${databaseName}'`,
    ].join(';'),
  );
}

/**
 * Copies the rows aside, and returns the SQL that restores them and the sequences, which is faster than a new database.
 * It truncates, because after a DELETE the physical order of rows would depend on earlier runs. Returns undefined if
 * inserting the rows would fire a trigger or fail a constraint.
 */
export async function saveRows(session: Connection): Promise<string | undefined> {
  await session.query("set search_path = ''");
  for (const copy of await session.column(
    "select tablename from pg_tables where schemaname = 'counterpoint' and tablename ~ '^rows_'",
  ))
    await session.query(`drop table counterpoint.${copy}`);
  const own = `c.oid >= 16384 and relpersistence <> 't' and relnamespace <> 'counterpoint'::regnamespace`;
  const tables = await session.query(`
    select c.oid::regclass::text, (select string_agg(quote_ident(attname), ', ' order by attnum) from pg_attribute
      where attrelid = c.oid and attnum > 0 and not attisdropped and attgenerated = '')
    from pg_class c where relkind = 'r' and ${own} order by c.oid`);
  const statements = ['set local session_replication_role = replica'];
  if (tables.length > 0) statements.push(`truncate ${tables.map(([name]) => name).join()} cascade`);
  for (const [index, [table, columns]] of tables.entries()) {
    if ((await session.query(`select from only ${table} limit 1`)).length === 0) continue;
    const copy = `counterpoint.rows_${index}`;
    await session.query(`create table ${copy} as select ${columns ?? ''} from only ${table}`);
    statements.push(`insert into ${table} (${columns}) overriding system value table ${copy}`);
  }
  for (const sequence of await session.column(
    `select c.oid::regclass::text from pg_class c where relkind = 'S' and ${own}`,
  ))
    statements.push(
      ...(await session.column(
        `select format('select setval(%s, %s, %L)', tableoid, last_value, is_called) from ${sequence}`,
      )),
    );
  await session.query("reset search_path; select setval('counterpoint.schema_changes', 1, false)");
  const eagerTriggers = await session.query("select from pg_trigger where tgenabled in ('A', 'R')");
  if (eagerTriggers.length > 0) return undefined;
  const sql = statements.join(';');
  try {
    await session.query(sql);
    return sql;
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    return undefined;
  }
}
