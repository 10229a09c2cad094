/** What an idle backend remembers of its session, so that another backend can take its place. */
import { type Connection, SqlError } from './connection.ts';
import { virtualTimeouts } from './timeouts.ts';

/** `pg_settings` omits these. The role comes last, since it may lack the right to set the others. */
const hiddenSettings = [
  ...['last_reading', ...Object.keys(virtualTimeouts)].map((name) => `counterpoint.${name}`),
  'session_authorization',
  'role',
];

const stateSql = `select string_agg(format('select real_set_config(%L, %L, false)', name, current_setting(name)), ';')
  from unnest(array(select name from pg_settings where source = 'session' and name !~ '^transaction_')
    || '{${hiddenSettings}}'::text[]) name
  where pg_my_temp_schema() = 0 and current_setting('client_encoding') = 'UTF8' and not exists (
    select from pg_prepared_statements union all select from pg_cursors union all select from pg_listening_channels()
    union all select from pg_lock_status() where locktype = 'advisory' union all select from pg_sequence where seqcache > 1)`;

/** The SQL that gives a new backend the same state. Undefined if there is more to it than settings. */
export async function sessionStateOf(backend: Connection): Promise<string | undefined> {
  try {
    return (await backend.column(stateSql))[0] || undefined;
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    return undefined;
  }
}
