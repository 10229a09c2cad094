/** What a program can observe of a database. Each probe runs both in the simulator and against a plain server. */
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

export const schema = `
  create table jobs (id int primary key, due timestamptz);
  insert into jobs values (1, now());
  create table orders (id serial primary key);
  insert into orders values (1), (2);
  alter sequence orders_id_seq restart with 1000;
  create sequence tickets;
  select setval('tickets', 50, false);
  create table stamps (at timestamptz default current_timestamp, word text);
  create table seats (n int unique deferrable initially deferred);
  create function quoted_clock() returns timestamptz language sql as 'select current_timestamp';
  create function dollar_clock() returns timestamptz language plpgsql as $$begin return current_timestamp; end$$;
  create function dynamic_clock(out t timestamptz) language plpgsql
    as $$begin execute 'select current_timestamp' into t; end$$;
  create procedure twice() language plpgsql
    as $$begin insert into seats values (1); commit; insert into seats values (2); end$$;
  create role app login;
  create role locked_out;
  alter role app set lock_timeout = '200ms';
  alter role app set app.region = 'north';
  do $$ begin execute format('alter database %I set timezone = ''Asia/Tokyo''', current_database()); end $$;
  create table notes (tenant text);
  insert into notes values ('a'), ('b');
  alter table notes enable row level security;
  create policy own on notes using (tenant = current_setting('app.tenant', true));
  grant select on notes to app;
  grant select, update on jobs to app;`;

/** The first value of the last result, `ok` if there is none, or the error code. */
type Ask = (text: string, values?: unknown[]) => Promise<unknown>;

interface Probe {
  /** The result on a plain PostgreSQL 15. */
  readonly expected: unknown;
  readonly body: (a: Ask, b: Ask, client: pg.Client) => Promise<unknown>;
  /** The options of the first session. */
  readonly options?: pg.ClientConfig;
}

const probe = (expected: unknown, body: Probe['body'], options: pg.ClientConfig = {}): Probe => ({
  expected,
  body,
  options,
});

/** Statements, each after the letter of its session, and pauses in ms. The result is that of the last statement. */
const script = (expected: unknown, steps: (string | number)[], options?: pg.ClientConfig): Probe =>
  probe(expected, (a, b) => play(steps, a, b), options);

async function play(steps: (string | number)[], a: Ask, b: Ask): Promise<unknown> {
  let result: unknown;
  for (const step of steps)
    if (typeof step === 'number') await sleep(step);
    else result = await (step.startsWith('a') ? a : b)(step.slice(2));
  return result;
}

const isNow = (time: unknown): boolean => Math.abs(Date.now() - Number(time)) < 400;
const clock = (text: string, values?: unknown[]): Probe =>
  probe(true, async (a) => isNow(await sleep(600).then(() => a(text, values))));
const clockAfter = (...steps: (string | number)[]): Probe =>
  probe(true, async (a, b) => isNow(await play([...steps, 'a select now()'], a, b)));

const lock = 'select id from jobs where id = 1 for update';
const held = `b begin; ${lock}`;
const asApp = { user: 'app' };
const seats = 'a select count(*) from seats';

/** Starts a statement of `a` that waits for `b`, and then lets `b` go on. */
const whileWaiting = (before: string, waiting: string, after: string) => async (a: Ask, b: Ask) => {
  await b(before);
  const result = a(waiting);
  await sleep(800);
  await b(after);
  return result;
};

const signalWaiter = (name: string) =>
  whileWaiting(
    `begin; ${lock}`,
    lock,
    `select ${name}(pid) from pg_stat_activity where pg_backend_pid() = any(pg_blocking_pids(pid))`,
  );

export const probes: Readonly<Record<string, Probe>> = {
  now: clock('select now()'),
  keyword: clock('select current_timestamp(3)'),
  columnDefault: clock('insert into stamps default values returning at'),
  dollarBody: clock('select dollar_clock()'),
  quotedBody: clock('select quoted_clock()'),
  dynamicBody: clock('select dynamic_clock()'),
  castNow: clock("select 'now'::timestamptz"),
  typedNow: clock("select timestamptz 'now'"),
  implicitNow: clock("insert into stamps (at) values ('now') returning at"),
  parameterNow: clock('insert into stamps (at) values ($1) returning at', ['now()']),
  arrayNow: clock('select ($1::timestamptz[])[1]', [['NOW']]),
  textNow: script('now', ["a insert into stamps (word) values ('now') returning word"]),
  comparedNow: script(1, ["a select id from jobs where due <= 'now'"]),
  today: script(true, ["a select current_date = date 'today' and localtime = time 'now'"]),
  tomorrow: script(true, ["a select timestamp 'tomorrow 10:00' = current_date + interval '34h'"]),
  invalidTime: script('22007', ["a select timestamptz 'nowhere'"]),
  frozenInTransaction: probe([false, true], async (a, b) => [
    isNow(await play(['a begin', 800, 'a select now()'], a, b)),
    isNow(await a('select statement_timestamp()')),
  ]),
  commitAndChain: clockAfter('a begin', 800, 'a commit and chain'),
  commitThenBegin: clockAfter('a begin', 800, 'a commit; begin'),
  rollbackThenBegin: clockAfter('a begin', 'a select 1 / 0', 800, 'a rollback; begin'),
  afterDiscard: clockAfter(800, 'a discard all'),
  clockAfterLockWait: probe(true, async (a, b) => {
    const update = 'update jobs set id = 1 where id = 1 returning clock_timestamp()';
    return isNow(await whileWaiting(`begin; ${lock}`, update, 'commit')(a, b));
  }),
  clockAdvances: script(true, [
    'a select count(distinct clock_timestamp()) > 1 from generate_series(1, 1000)',
  ]),
  uuidsDiffer: probe(2, async (a, b) => {
    const uuids = await Promise.all([a, b].map((ask) => ask('select gen_random_uuid()')));
    return new Set(uuids).size;
  }),

  lockTimeout: script('55P03', [held, "a set lock_timeout = '200ms'", `a ${lock}`]),
  localTimeout: script('55P03', [
    held,
    'a begin',
    "a select set_config('lock_timeout', '200', true)",
    `a ${lock}`,
  ]),
  statementTimeout: script('57014', [held, `a ${lock}`], { statement_timeout: 200 }),
  timeoutByParameter: probe('55P03', async (a, b) => {
    await a('select set_config($1, $2, false)', ['lock_timeout', '200']);
    return play([held, `a ${lock}`], a, b);
  }),
  invalidTimeout: script('22023', ["a set lock_timeout = '5 seconds'"]),
  invalidTimeoutInCall: script('22023', ["a select set_config('lock_timeout', 'soon', false)"]),
  showTimeout: script('5s', ['a set statement_timeout = 5000', 'a show statement_timeout']),
  resetTimeout: script('2s', ['a set lock_timeout = 1', 'a reset all', 'a show lock_timeout'], {
    lock_timeout: 2000,
  }),
  timeoutColumn: probe(
    [{ lock_timeout: '0' }],
    async (_a, _b, client) => (await client.query('show lock_timeout')).rows,
  ),
  idleInTransaction: script('closed', ['a begin', 800, 'a select 1'], {
    idle_in_transaction_session_timeout: 200,
  }),

  nowait: script('55P03', [held, `a ${lock} nowait`]),
  skipLocked: script('ok', [held, `a ${lock} skip locked`]),
  deadlock: probe(['40P01', 1], async (a, b) => {
    const take = (key: number) => `select 1 from pg_advisory_xact_lock(${key})`;
    await play([`a begin; ${take(1)}`, `b begin; ${take(2)}`], a, b);
    return Promise.all([a(take(2)), sleep(300).then(() => b(take(1)))]);
  }),
  upsertWaits: probe(
    8,
    whileWaiting(
      'begin; insert into jobs values (7)',
      'insert into jobs values (7) on conflict (id) do update set id = 8 returning id',
      'commit',
    ),
  ),
  commitWaits: probe(
    '23505',
    whileWaiting('begin; insert into seats values (1)', 'insert into seats values (1)', 'commit'),
  ),
  ownLocks: script('1', [
    'a select pg_advisory_lock(9)',
    "a select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()",
  ]),
  cancelBackend: probe('57014', signalWaiter('pg_cancel_backend')),
  terminateBackend: probe('57P01', signalWaiter('pg_terminate_backend')),

  errorAfterCommit: script('1', [
    'a begin; insert into seats values (1); commit; insert into seats values (2); select 1 / 0',
    seats,
  ]),
  errorBeforeCommit: script('25P02', ['a begin; select 1 / 0; commit', seats]),
  syntaxErrorAfterCommit: script('0', [
    'a begin; insert into seats values (1); commit; selec',
    seats,
  ]),
  implicitRollback: script('0', ['a insert into seats values (1); rollback', seats]),
  procedureCommits: script('2', ['a call twice()', seats]),
  concurrentIndex: script('ok', ['a create index concurrently on jobs (due)']),
  concurrentIndexInBlock: script('25001', ['a commit; create index concurrently on jobs (due)']),
  vacuum: script('ok', ['a vacuum jobs']),
  lockOutsideBlock: script('25P01', ['a lock table jobs']),
  isolationAfterBegin: script('serializable', [
    'a begin',
    'a set transaction isolation level serializable',
    'a show transaction_isolation',
  ]),

  restartedSequence: script(1000, ['a insert into orders default values returning id']),
  setSequence: script('50', ["a select nextval('tickets')"]),
  rowSecurity: script('1', ["a set app.tenant = 'a'", 'a select count(*) from notes'], asApp),
  missingSetting: script('42704', ["a select current_setting('app.tenant')"], asApp),
  missingGrant: script('42501', ['a delete from stamps'], asApp),
  roleAfterDiscard: script(
    'app north',
    ['a discard all', "a select current_user || ' ' || current_setting('app.region')"],
    asApp,
  ),
  roleTimeout: script('55P03', [held, `a ${lock}`], asApp),
  roleWithoutLogin: script('28000', [], { user: 'locked_out' }),
  temporaryTable: script('ok', ['a create temporary table mine (n int)'], asApp),
  databaseSetting: script('Asia/Tokyo', ['a show timezone']),
};

export async function observe(name: string, host = 'db', database = 'shop'): Promise<unknown> {
  const { body, options } = probes[name] as Probe;
  const clients = [options, {}].map((more) =>
    new pg.Client({ host, database, user: 'postgres', ...more }).on('error', () => {}),
  ) as [pg.Client, pg.Client];
  const [a, b] = clients.map(
    (client): Ask =>
      (text, values = []) =>
        client.query({ text, values, rowMode: 'array' }).then(
          (result) => [result].flat().at(-1)?.rows[0]?.[0] ?? 'ok',
          (error: pg.DatabaseError) => error.code ?? 'closed',
        ),
  ) as [Ask, Ask];
  try {
    for (const client of clients) await client.connect();
  } catch (error) {
    return (error as pg.DatabaseError).code;
  }
  const result = await Promise.race([body(a, b, clients[0]), sleep(4000, 'hangs')]);
  for (const client of clients.reverse()) await client.end();
  return result;
}
