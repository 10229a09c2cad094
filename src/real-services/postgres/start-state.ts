/** The state from which every run starts: how it is saved, and how the server returns to it. */
import type { Connection } from './connection.ts';
import { databaseName } from './sql-text.ts';

export const templates = { initial: 'initial', checkpoint: 'counterpoint_checkpoint' } as const;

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
  select (datname, datdba, datacl, datconnlimit)::text from pg_catalog.pg_database
    where datname <> '${templates.checkpoint}') entries (entry)`;

/** Copies the database and the shared catalogs aside. `admin` keeps the latter, and nobody may be connected. */
export async function saveServer(admin: Connection): Promise<void> {
  await admin.query('discard temp');
  await saveDatabase(admin, templates.initial);
  for (const catalog of [...Object.keys(sharedCatalogs), 'pg_database'])
    await admin.query(`create temporary table saved_${catalog} as table ${catalog}`);
}

export async function saveDatabase(admin: Connection, template: string): Promise<void> {
  await admin.query(`drop database if exists ${template}`);
  await admin.query(`create database ${template} template ${databaseName}`);
}

/** Undoes everything since {@link saveServer}, and gives the database the content of the template. */
export async function restoreServer(admin: Connection, template: string): Promise<void> {
  const dropped = await admin.column(`select quote_ident(datname) from pg_database
    where datname = '${databaseName}'
      or datname <> '${templates.checkpoint}' and datname not in (select datname from saved_pg_database)`);
  for (const name of dropped) await admin.query(`drop database ${name} with (force)`);
  await admin.query(`create database ${databaseName} template ${template}`);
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
