/**
 * The SQL that replaces whatever reads the real clock, draws random numbers or shows process ids. The database is
 * private, so functions are replaced in pg_catalog itself, where no search_path avoids them. The originals keep working
 * under the prefix `real_`.
 */
import { clockKeywords } from './sql-text.ts';
import { virtualTimeouts } from './timeouts.ts';

/** The SQLSTATEs of the notices by which a backend asks the simulator to signal the session in their text. */
export const signalCodes = { cancel: 'CP001', terminate: 'CP002' } as const;

const timeOf = (text: string): string => `timestamptz_in(textout(${text}), 0, -1)`;
const transactionTime = timeOf("current_setting('counterpoint.transaction_time')");
const statementTime = timeOf("current_setting('counterpoint.statement_time')");
const resumeTime = timeOf("counterpoint.state() ->> 'resumedAt'");
const randomUuid =
  "overlay(overlay(md5(random()::text) placing '4' from 13) placing '8' from 17)::uuid";
const timeoutNames = Object.keys(virtualTimeouts);

export const procedural = (signature: string, result: string, body: string): string =>
  `create function counterpoint.${signature} returns ${result} language plpgsql as $body$ ${body} $body$`;

/** For functions that any role may call, but that need the rights of the superuser. */
export const privileged = 'security definer set search_path = pg_catalog, public';

const clocks = [
  // Each reading is a microsecond after the last, so that rows keep their order and a loop on the clock ends.
  procedural(
    'read_clock()',
    'timestamptz',
    `declare reading timestamptz := greatest(${statementTime}, ${resumeTime},
      ${timeOf("current_setting('counterpoint.last_reading')")} + interval '1 microsecond');
    begin
      perform real_set_config('counterpoint.last_reading', to_json(reading) #>> '{}', false);
      return reading;
    end`,
  ),
  // The argument is the precision.
  ...Object.entries(clockKeywords).map(
    ([name, type]) => `create function pg_catalog."${name}"(int default 6) returns ${type} stable
      language sql as $$select (date_trunc('minute', now())
        + round(extract(seconds from now())::numeric, $1) * interval '1 second')::${type}$$`,
  ),
  procedural(
    'absolute_time(input text)',
    'text stable',
    `declare word text := lower(substring(input from '(?i)(?<![a-z])(now|today|tomorrow|yesterday)(?![a-z])'));
    begin
      if word is null then return input; end if;
      return regexp_replace(input, word, case word when 'now' then to_char(now(), 'YYYY-MM-DD HH24:MI:SS.USOF')
        else to_char(now()::date + array_position('{yesterday,today,tomorrow}', word) - 2, 'YYYY-MM-DD') end, 'i');
    end`,
  ),
];

/**
 * Only the server knows whether 'now' in a literal, a parameter or an array is a time. So the input functions of the
 * types are replaced. CREATE FUNCTION accepts no SQL function on C strings, although the server can run one.
 */
const inputFunctions = Object.values(clockKeywords).map((type) => {
  const modifier = type === 'date' ? '' : ', $2, $3';
  return `create function counterpoint.${type}_in(text, oid, int) returns ${type} stable strict language sql
      as $$select pg_catalog.${type}_in(textout(counterpoint.absolute_time(textin($1)))${modifier})$$;
    update pg_type set typinput = 'counterpoint.${type}_in'::regproc where oid = '${type}'::regtype;
    update pg_proc set proargtypes = format('%s 26 23', 'cstring'::regtype::oid)::oidvector
      where oid = 'counterpoint.${type}_in'::regproc`;
});

/** Functions that read the clock, draw random numbers or use process ids. Each transaction seeds `random()`. */
const replacements: readonly (readonly [signature: string, result: string, body: string])[] = [
  ['now()', 'timestamptz stable', transactionTime],
  ['transaction_timestamp()', 'timestamptz stable', transactionTime],
  ['statement_timestamp()', 'timestamptz stable', statementTime],
  ['clock_timestamp()', 'timestamptz', 'counterpoint.read_clock()'],
  ['timeofday()', 'text', `to_char(clock_timestamp(), 'Dy Mon DD HH24:MI:SS.US YYYY TZ')`],
  ['age(timestamptz)', 'interval stable', `age(${transactionTime}::date::timestamptz, $1)`],
  ['age(timestamp)', 'interval stable', `age(${transactionTime}::date::timestamp, $1)`],
  ['gen_random_uuid()', 'uuid', randomUuid],
  ['uuidv4()', 'uuid', randomUuid],
  ['pg_backend_pid()', 'int stable', "current_setting('counterpoint.pid')::int"],
  [
    'pg_blocking_pids(int)',
    'int[] strict',
    `array(select counterpoint.session_of(pid) from jsonb_each_text(counterpoint.state() -> 'sessions'),
      unnest(real_pg_blocking_pids(key::int)) pid where value::int = $1 order by 1)`,
  ],
  ['pg_cancel_backend(int)', 'bool', `counterpoint.signal($1, '${signalCodes.cancel}')`],
  [
    'set_config(text, text, bool)',
    'text',
    `case when lower($1) = any('{${timeoutNames}}') then counterpoint.set_timeout(lower($1), $2, $3)
      else real_set_config($1, $2, $3) end`,
  ],
];

/** The same for pgcrypto and uuid-ossp, by name. They are replaced when their extension is created. */
export const extensionReplacements = {
  gen_random_uuid: randomUuid,
  uuid_generate_v4: randomUuid,
  gen_random_bytes: `decode(left(string_agg(md5(random()::text), ''), 2 * $1), 'hex') from generate_series(0, $1 / 16)`,
};

/**
 * As in PostgreSQL 18, the time has 12 bits below the millisecond. Real ids ascend because the clock
 * moves on, while virtual time stands still. So the turn and a count within it follow the time.
 */
const uuidv7 = `do $do$ begin
  if to_regprocedure('pg_catalog.uuidv7()') is null then return; end if;
  alter function pg_catalog.uuidv7() rename to real_uuidv7;
  alter function pg_catalog.uuidv7(interval) rename to real_uuidv7;
  create function pg_catalog.uuidv7(shift interval default '0') returns uuid strict language plpgsql as $$
    declare began timestamptz := greatest(${statementTime}, ${resumeTime});
      us bigint := extract(epoch from began + shift) * 1e6;
      readings bigint := extract(epoch from counterpoint.read_clock() - began) * 1e6;
      turn int := counterpoint.state() ->> 'turn';
    begin
      return lpad(to_hex(us / 1000), 12, '0') || '7' || lpad(to_hex(us % 1000 * 4096 / 1000), 3, '0')
        || to_hex(32768 + least(turn, 16383)) || lpad(to_hex(least(readings, 1048575)), 5, '0')
        || left(md5(random()::text), 7);
    end $$;
end $do$`;

const replacedFunctions = [
  ...replacements.map(
    ([signature, result, body]) => `do $do$ begin
      if to_regprocedure('pg_catalog.${signature}') is null then return; end if;
      alter function pg_catalog.${signature} rename to real_${signature.split('(')[0]};
      create function pg_catalog.${signature} returns ${result} language sql as $$select ${body}$$;
    end $do$`,
  ),
  uuidv7,
  // Its arguments depend on the version.
  'alter function pg_terminate_backend rename to real_pg_terminate_backend',
  `create function pg_catalog.pg_terminate_backend(pid int, timeout bigint default 0) returns bool
    language sql as $$select counterpoint.signal(pid, '${signalCodes.terminate}')$$`,
  procedural(
    'signal(pid int, code text)',
    'bool strict',
    `begin
      if not exists (select from pg_stat_activity a where a.pid = signal.pid) then return false; end if;
      raise info using errcode = code, message = pid;
      return true;
    end`,
  ),
  // The real setting validates and formats the value. It is restored before it could arm a timer.
  procedural(
    'set_timeout(name text, value text, is_local bool)',
    'text',
    `declare original text := current_setting(name);
    begin
      if value is not null then
        value := real_set_config(name, value, true);
        perform real_set_config(name, original, true);
      end if;
      return real_set_config('counterpoint.' || name, value, is_local);
    end`,
  ),
  `do $$ begin if current_setting('server_version_num')::int >= 150000 then
    execute 'grant set on parameter ${timeoutNames.map((name) => `counterpoint.${name}`)} to public';
  end if; end $$`,
];

/** The views of locks and activity show only simulated sessions, under the ids that `pg_backend_pid` gives. */
const sessionViews = [
  `create function counterpoint.session_of(int) returns int stable language sql
    as $$select (counterpoint.state() -> 'sessions' ->> $1::text)::int$$`,
  ...['pg_locks', 'pg_stat_activity'].map(
    (view) => `do $$ begin execute format(
      'create or replace view pg_catalog.${view} as select %s from (%s) v where pid is null or counterpoint.session_of(pid) > 0',
      (select string_agg(case attname when 'pid' then 'counterpoint.session_of(pid) as pid' else quote_ident(attname) end,
        ', ' order by attnum) from pg_attribute where attrelid = '${view}'::regclass and attnum > 0),
      rtrim(pg_get_viewdef('${view}'), ';')); end $$`,
  ),
];

export const replacementSql = [...replacedFunctions, ...clocks, ...sessionViews, ...inputFunctions];
