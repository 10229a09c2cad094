/** The settings and the SQL with which the simulator controls and observes a new database. */
import { epochMs } from '../node/epoch.ts';
import { extensionReplacements, privileged, procedural, replacementSql } from './replacements.ts';
import { databaseName } from './sql-text.ts';
import { sqlString } from './sql-tokens.ts';
import { virtualTimeouts } from './timeouts.ts';

export const timestampAt = (nowMs: number): string => {
  const microseconds = String(Math.round(nowMs * 1000) % 1000).padStart(3, '0');
  return new Date(epochMs + Math.floor(nowMs)).toISOString().replace('Z', `${microseconds}Z`);
};

export const serverSettings = {
  // The simulator finds deadlocks, in virtual time.
  deadlock_timeout: '1d',
  max_connections: '300',
  'counterpoint.transaction_time': timestampAt(0),
  'counterpoint.statement_time': timestampAt(0),
  'counterpoint.last_reading': timestampAt(-1),
  'counterpoint.pid': '0',
  ...Object.fromEntries(
    Object.entries(virtualTimeouts).map(([name, value]) => [`counterpoint.${name}`, value]),
  ),
};

/** What a backend must learn in the middle of a statement. It is a file, because no snapshot or rollback affects one. */
export interface SharedState {
  /** When a lock wait last ended. */
  readonly resumedAt: string;
  /** How often a backend has run before at this time. Only `uuidv7` reads it. */
  readonly turn: number;
  /** The number of the session that each backend serves. */
  readonly sessions: Readonly<Record<number, number>>;
}

/** Which tables a transaction has changed or read. A partition counts as its table. */
const tableUse = [
  // TRUNCATE is not counted, but gives the table a new file.
  `create view counterpoint.counts as select oid, pg_stat_get_xact_tuples_inserted(oid) as inserted,
      pg_stat_get_xact_tuples_updated(oid) as updated, pg_stat_get_xact_tuples_deleted(oid) as deleted,
      relfilenode <> oid and xmin = pg_current_xact_id_if_assigned()::text::xid as is_truncated
    from pg_class where oid >= 16384 and relkind in ('r', 'm') and relpersistence <> 't'`,
  // Counts include earlier transactions until they are flushed. Before version 15 that cannot be forced, so they are subtracted.
  procedural(
    'enter(at_time text, pid text, seed float8)',
    `text ${privileged}`,
    `begin
      perform real_set_config('counterpoint.transaction_time', at_time, false), setseed(seed),
        real_set_config('counterpoint.statement_time', at_time, false), real_set_config('counterpoint.pid', pid, false);
      if current_setting('server_version_num')::int < 150000 then
        return (select coalesce(jsonb_object_agg(oid, array[inserted, updated, deleted]), '{}')
          from counterpoint.counts where inserted + updated + deleted > 0);
      end if;
      perform pg_stat_force_next_flush();
      return '{}';
    end`,
  ),
  procedural(
    'changed_tables(before jsonb)',
    `json ${privileged}`,
    `begin return (select json_agg(t order by name) from (
      select coalesce(pg_partition_root(oid), oid)::regclass::text as name, sum(i) as inserted, sum(u) as updated,
        sum(case when i + u + d = 0 then 1 else d end) as deleted
      from counterpoint.counts, lateral (select inserted - coalesce((before -> oid::text ->> 0)::bigint, 0) as i,
        updated - coalesce((before -> oid::text ->> 1)::bigint, 0) as u,
        deleted - coalesce((before -> oid::text ->> 2)::bigint, 0) as d) since
      where i + u + d <> 0 or is_truncated group by 1) t); end`,
  ),
  procedural(
    'locked_tables()',
    `json ${privileged}`,
    `begin return to_json(array(select distinct coalesce(pg_partition_root(oid), oid)::regclass::text
      from pg_lock_status() join pg_class on oid = relation
      where pid = real_pg_backend_pid() and oid >= 16384 and relkind in ('r', 'm', 'p') order by 1)); end`,
  ),
];

const schemaChanges = [
  'create sequence counterpoint.schema_changes',
  procedural(
    'after_ddl()',
    `event_trigger ${privileged}`,
    `declare f record;
    begin
      if pg_current_xact_id_if_assigned() is null and not exists (select from pg_event_trigger_ddl_commands()) then
        return;
      end if;
      perform nextval('counterpoint.schema_changes');
      if tg_tag <> 'CREATE EXTENSION' then return; end if;
      for f in select p.oid::regprocedure as signature, p.prorettype::regtype as result, r.value as body
        from pg_proc p join json_each_text($json$${JSON.stringify(extensionReplacements)}$json$) r on r.key = p.proname
        where p.probin is not null
      loop
        execute format('create or replace function %s returns %s language sql as %L', f.signature, f.result, 'select ' || f.body);
      end loop;
    end`,
  ),
  'create event trigger counterpoint on ddl_command_end execute function counterpoint.after_ddl()',
  'alter event trigger counterpoint enable always',
];

/** A dump names roles but does not define them. */
const impliedRoles = [
  'create table counterpoint.implied_roles (name name)',
  procedural(
    'imply_role(name text)',
    `void ${privileged}`,
    `begin
      insert into counterpoint.implied_roles values (name);
      execute format('create role %1$I login; grant all on database ${databaseName} to %1$I', name);
      if to_regnamespace('public') is not null then execute format('grant all on schema public to %I', name); end if;
    end`,
  ),
];

export const setUpSql = (statePath: string): string =>
  [
    'set local check_function_bodies = off',
    'set local allow_system_table_mods = on',
    'create schema counterpoint',
    'grant usage on schema counterpoint to public',
    procedural(
      'state()',
      `jsonb stable ${privileged}`,
      `begin return pg_read_file(${sqlString(statePath)}); end`,
    ),
    ...replacementSql,
    ...tableUse,
    ...impliedRoles,
    ...schemaChanges,
  ].join(';\n');
