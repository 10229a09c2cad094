/** The PostgreSQL node gives the results of a plain server, in virtual time, and the same ones in every execution. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type pg from 'pg';
import { beforeAll, describe, expect, test } from 'vitest';
import { type RunOptions, run } from '../../src/index.ts';
import {
  type Condition,
  client,
  defineRealServices,
  postgres,
} from '../../src/real-services/index.ts';
import { Connection } from '../../src/real-services/postgres/connection.ts';
import { type Server, startServer } from '../../src/real-services/postgres/server.ts';
import { hasTool } from '../prerequisites.ts';
import { play, type Script } from './programs/sessions.ts';
import { resultsOf } from './results.ts';

const schema = `create extension pgcrypto; create extension "uuid-ossp";
  create table t (k int primary key, v int, twice int generated always as (2 * v) stored);
  create table log (id serial, at timestamptz default current_timestamp, ref int references t deferrable initially deferred);
  create function append() returns void language sql as 'insert into log default values';
  create procedure add(int) language sql as 'insert into log default values';
  insert into t values (1, 0), (2, 0)`;

const sessions = (input: Script, conditions: object) =>
  defineRealServices({
    name: 'sessions',
    nodes: {
      db: postgres(schema),
      app: client(new URL('./programs/sessions.ts', import.meta.url), {
        operations: [{ type: 'simulate', input }],
      }),
    },
    ...conditions,
  });

function simulate(
  input: Script,
  options: Partial<RunOptions> = {},
  invariant?: Condition<unknown>,
) {
  const system = sessions(input, { invariants: invariant ? { invariant } : {} });
  return run(system, { seed: 1, trace: true, ...options });
}

function linesOf(script: Script, options: Partial<RunOptions> = {}): unknown {
  const result = simulate(script, options);
  expect([result.verdict, result.reason]).toEqual(['holds', undefined]);
  return resultsOf(result)[0];
}

const steps = (text: string): Script => text.split(/\s*\|\s*/);

const set = (session: string, key: number, value = 1) =>
  `${session} update t set v = ${value} where k = ${key}`;
const read = (session: string, suffix = '') => `${session} select v from t where k = $1 ${suffix}`;

const scripts: Record<string, Script> = {
  'no dirty read': ['a begin', set('a', 1), read('b'), 'a rollback', read('b')],
  'lost update': [
    'a begin',
    'b begin',
    read('a'),
    read('b'),
    set('a', 1),
    'a commit',
    set('b', 1, 2),
    'b commit',
    read('a'),
  ],
  'write skew': [
    'a begin',
    'b begin',
    'a select sum(v) from t',
    'b select sum(v) from t',
    set('a', 1),
    set('b', 2),
    'a commit',
    'b commit',
    'a select sum(v) from t',
  ],
  'write skew under serializable': [
    'a begin isolation level serializable',
    'b begin isolation level serializable',
    'a select sum(v) from t',
    'b select sum(v) from t',
    set('a', 1),
    set('b', 2),
    'a commit',
    'b commit',
  ],
  'row lock': [
    'a begin',
    'b begin',
    read('a', 'for update'),
    read('b', 'for update'),
    set('a', 1),
    'a commit',
    'b commit',
  ],
  'read beside a writer': ['a begin', set('a', 1), read('b'), 'a commit', read('b')],
  'outbox gap': steps(
    'a begin | a insert into log default values | b insert into log default values | b select id from log | a commit',
  ),
  'skip locked': [
    'a begin',
    ...['a', 'b'].map(
      (name) => `${name} select k from t order by k limit 1 for update skip locked`,
    ),
    'a commit',
  ],
  deadlock: [
    'a begin',
    'b begin',
    set('a', 1),
    set('b', 2),
    set('a', 2),
    set('b', 1),
    'a commit',
    'b commit',
  ],
  'serialization failure': [
    'a begin isolation level repeatable read',
    read('a'),
    set('b', 1),
    set('a', 1, 2),
    'a commit',
  ],
  'advisory lock': ['a select pg_try_advisory_lock(1)', 'b select pg_try_advisory_lock(1)'],
  'an error at the implicit commit': [
    'a insert into log (ref) values (9)',
    'a select count(*) from log',
  ],
  'a failed statement outside a transaction': ['a insert into t values ($1, 0)', read('a')],
  'a cursor, and an error within one': ['a select k from t order by k --cursor', read('a')],
  'listen and notify': steps(
    `a listen c | b begin | b notify c, 'x' | b rollback | b notify c, 'y' | a select 1`,
  ),
};

describe.runIf(hasTool('postgres'))('a PostgreSQL node', () => {
  describe('agrees with a plain server', () => {
    let server: Server;
    let control: Connection;
    beforeAll(async () => {
      server = await startServer();
      control = await Connection.open(server, 'postgres');
      return async () => {
        await control.close();
        await server.stop();
      };
    });

    async function turn(result: Promise<unknown>, session: pg.Client): Promise<void> {
      let isOver = false;
      void result.then(() => {
        isOver = true;
      });
      const sql = `select unnest(pg_blocking_pids(${(session as { processID?: number }).processID}))`;
      while (!isOver && (await control.column(sql)).length === 0);
    }

    test.each(Object.entries(scripts))('%s', async (name, script) => {
      await control.query(`drop schema public cascade; create schema public; ${schema}`);
      const expected = await play(script, { host: server.folder, user: 'postgres' }, turn);
      expect(expected).not.toEqual([]);
      // On the plain server, real time decides which session checks for the deadlock first.
      const lines =
        name === 'deadlock' ? expected.map((line) => line.replace('b:', 'a:')) : expected;
      expect(linesOf(script)).toEqual(lines);
    });
  });

  test('reads the virtual clock and seeded numbers, the same in every execution', () => {
    const clocks = [
      'now()',
      'current_timestamp(3)',
      'clock_timestamp()',
      `'now'::timestamptz`,
      'localtimestamp',
      'current_date',
    ];
    const others =
      'current_time, timeofday(), random(), gen_random_uuid(), uuid_generate_v4(), gen_random_bytes(20), pg_backend_pid()';
    const script = [
      `a select ${clocks.map((clock, index) => `extract(year from ${clock}) c${index}`).join()}`,
      `a select ${others}`,
      'a insert into log default values returning id, extract(year from at)',
    ];
    const [first, again, other] = [1, 1, 2].map((seed) => linesOf(script, { seed }) as string[]);
    expect([first?.[0], first?.[2]]).toEqual([
      `a: ${clocks.map(() => 2030).join(' ')}`,
      'a: 1 2030',
    ]);
    expect(again).toEqual(first);
    expect(other?.[1]).not.toBe(first?.[1]);
  });

  test('wakes the waiters of a row one at a time, oldest first', () => {
    const append = [...'bcde'].map(
      (name, index) => `${name} update t set v = 10 * v + ${index + 2} where k = 1 returning v`,
    );
    expect(linesOf(['a begin', set('a', 1), ...append, 'a commit'])).toEqual([
      'b: 12',
      'c: 123',
      'd: 1234',
      'e: 12345',
    ]);
  });

  test('notices a wait for a lock that is held outside any transaction', () => {
    const lock = (session: string, value: number) =>
      `${session} select ${value} from pg_advisory_lock(1)`;
    const unlock = 'a select from pg_advisory_unlock(1)';
    const script = [lock('a', 1), 'b select 2', lock('b', 3), unlock];
    expect(linesOf(script)).toEqual(['a: 1', 'b: 2', 'b: 3']);
  });

  test.each([
    [`b set lock_timeout = '2s'`, 2500, ['b: 55P03']],
    [`b set lock_timeout = '2s'`, 1500, ['b: 1']],
    [`b select from set_config('statement_timeout', '300', false)`, 500, ['b: 57014']],
    ['b set statement_timeout = 1', 0, ['b: 57014']],
  ])('with %s and a lock that is held for %i ms more, gives %j', (setting, holdMs, expected) => {
    expect(
      linesOf([setting, 'a begin', set('a', 1), read('b', 'for update'), holdMs, 'a commit']),
    ).toEqual(expected);
  });

  test('ends a session that is idle in a transaction for too long, and releases its locks', () => {
    const script = [
      'a set idle_in_transaction_session_timeout = 500',
      'a begin',
      set('a', 1),
      read('b', 'for update'),
    ];
    expect(linesOf(script)).toEqual(expect.arrayContaining(['b: 0', 'a ends: 25P03']));
  });

  test('keeps committed rows in a crash, and rolls back holders and waiters', () => {
    const script = [
      set('a', 2, 7),
      'a begin',
      set('a', 1),
      set('b', 1, 2),
      2000,
      'c select v from t order by k',
    ];
    const faults = [{ fault: 'crash', node: 'db', atMs: 1000, forMs: 100 }] as const;
    expect(linesOf(script, { faults })).toContain('c: 0 7');
  });

  test('commits late under a slow fault, so that two single statements overlap', () => {
    const script = ['a insert into log default values', 'b select count(*) from log'];
    const faults = [{ fault: 'slow', node: 'db', factor: 2000, forMs: 1000 }] as const;
    expect(linesOf(['a begin', script[0] ?? '', 'a commit', script[1] ?? ''], { faults })).toEqual([
      'b: 0',
    ]);
    expect([linesOf(script), linesOf(script, { faults })]).toEqual([['b: 1'], ['b: 0']]);
  });

  test.each([
    ['select append()', 'log'],
    ['select append(), $1::int', 'log'],
    ['call add(1)', 'log'],
    ['call add($1)', 'log'],
    ['do $$ begin perform append(); end $$', 'log'],
    ['explain (analyze, timing off, buffers off, summary off) select append()', 'log'],
    ['set work_mem = 1000; select append()', 'log'],
    ['begin; select append(); commit', 'log'],
    ['insert into log default values returning id --cursor', 'log'],
    ['create table made ()', "pg_class where relname = 'made'"],
    ['grant select on t to public', "pg_class where relname = 't' and relacl is not null"],
  ])('commits %s late', (statement, rows) => {
    const script = [`a ${statement}`, `b select count(*) from ${rows}`];
    const faults = [{ fault: 'slow', node: 'db', factor: 20_000, forMs: 1000 }] as const;
    const seen = [{}, { faults }].map((options) => (linesOf(script, options) as string[]).at(-1));
    expect(seen).toEqual(['b: 1', 'b: 0']);
  });

  test.each([100, 500])(
    'waits for a commit that outlasts a slow fault, from a horizon of %i ms',
    (horizonMs) => {
      const faults = [
        { fault: 'slow', node: 'db', factor: 1_000_000, atMs: 0, forMs: 400 },
      ] as const;
      const result = simulate([200, set('a', 1)], { faults, horizonMs });
      expect(result.continuation?.end).toBe('finished');
      expect(result.continuation?.untilMs).toBeGreaterThan(60_000);
    },
  );

  test('starts each run from the schema, even after one that changed it', () => {
    const script = [
      'a select count(*) from t',
      `a create type mood as enum ('ok')`,
      `a select 'ok'::mood`,
      'a drop table t cascade',
    ];
    expect([linesOf(script), linesOf(script)]).toEqual([
      ['a: 2', 'a: ok'],
      ['a: 2', 'a: ok'],
    ]);
  });

  test('evaluates an invariant after each commit, and on committed rows only', () => {
    const verdictOf = (...script: Script) =>
      simulate(script, {}, 'select from t where v < 0').verdict;
    expect(verdictOf('a begin', set('a', 1, -1), set('b', 2), 'a rollback')).toBe('holds');
    expect(verdictOf(set('a', 1, -1), set('a', 1))).toBe('violated');
    for (const commit of ['commit and chain', 'commit; begin'])
      expect(verdictOf('a begin', set('a', 1, -1), `a ${commit}; update t set v = 0; commit`)).toBe(
        'violated',
      );
  });

  const negative = 'select from t where v < 0';
  const handOver = (value: number) =>
    `a begin | a lock t | b begin | b lock t | ${set('a', 1, value)} | a commit | ${set('b', 1)} | b commit`;
  const append = 'b insert into log default values';
  test.each([
    ['passes to a waiter', handOver(2), negative, 'holds'],
    ['passes to a waiter that repairs the row', handOver(-1), negative, 'violated'],
    [
      'hides an uncommitted row',
      `a begin | a lock t | ${set('a', 1, -1)} | b truncate log | a rollback`,
      negative,
      'holds',
    ],
    [
      'is only awaited',
      `a begin | a table log | c truncate log | ${set('b', 1, -1)} | ${set('b', 1)} | a commit`,
      `${negative} and not exists (table log)`,
      'violated',
    ],
    [
      'belongs to a TRUNCATE',
      `${append} | a begin | a truncate log | ${set('b', 1)} | ${set('b', 1, -1)} | a commit`,
      `${negative} and exists (table log)`,
      'violated',
    ],
    [
      'outlasts commits to other tables',
      `a begin | a lock log | ${set('b', 1)} | ${set('b', 2)} | a commit`,
      'table log',
      'holds',
    ],
  ])('evaluates an invariant if the lock of its table %s', (_, script, invariant, verdict) => {
    const result = simulate(steps(script), {}, invariant);
    expect(result.verdict).toBe(verdict);
  });

  test('a program does not notice that a condition has met its lock', () => {
    const script = steps(
      `c listen news | a begin | a lock log | a insert into log default values returning id, random()
      | ${append} returning id | c notify news, 'x'; update t set v = 5 | a commit | ${read('b')}`,
    );
    expect(resultsOf(simulate(script, {}, 'select from log where id > 2'))[0]).toEqual(
      linesOf(script),
    );
  });

  const overdue = "select from log where at < now() - interval '15 s'";
  test.each<[string, Condition<unknown>, string, number]>([
    ['directly', overdue, 'a select', 15_000],
    ['in a view', 'table late', `a create view late as ${overdue}`, 15_000],
    ['as a literal', overdue.replace('now()', "timestamptz 'now'"), 'a select', 15_000],
    ['for a while', `${overdue} and at > now() - interval '19 s'`, 'a select', 30_000],
    ['behind a lock', overdue, 'b begin; lock log', 15_000],
    [
      'as an age',
      {
        sql: 'select extract(epoch from now() - at) as age from log',
        holds: (rows) => rows.every(({ age }) => age < 15),
      },
      'a select',
      18_000,
    ],
  ])('evaluates an invariant that reads the clock %s', (_, invariant, statement, lateMs) => {
    const verdictAfter = (ms: number) =>
      simulate([append, statement, ms, 'b delete from log; commit'], {}, invariant).verdict;
    expect([verdictAfter(14_500), verdictAfter(lateMs)]).toEqual(['holds', 'violated']);
  });

  test.each([
    ["at > now() - interval '5 s'", 'holds'],
    ["at < now() - interval '15 s'", 'violated'],
  ])('the end condition that no row has %s is decided after that time', (where, verdict) => {
    const system = sessions([append], {
      endConditions: { ends: `select from log where ${where}` },
    });
    expect(run(system, { seed: 1 }).verdict).toBe(verdict);
  });

  test('uuidv7 follows the clock and ascends, where the server has it', () => {
    const [version] = linesOf(['a show server_version_num']) as string[];
    const lines = linesOf([
      'a select',
      `a select array_agg(n order by id) = array_agg(n order by n), min(uuid_extract_version(id))
        from (select n, uuidv7() as id from generate_series(1, 2000) n) ids`,
      "a select uuid_extract_timestamp(uuidv7('1 day'))::date::text",
    ]);
    expect(lines).toEqual(
      Number(version?.slice(3)) < 180_000
        ? ['a: 42883', 'a: 42883']
        : ['a: true 7', 'a: 2030-01-02'],
    );
  });

  test.each<[string, Script, string | undefined]>([
    ['txid_current', ['a select txid_current()'], undefined],
    ['pg_sleep', ['a select pg_sleep(100)'], undefined],
    ['COPY', ['a copy t to stdout'], undefined],
    ['"orders" does not exist', [read('a')], 'select from orders'],
    ['every statement failed', ['a select from orders'], undefined],
  ])('is unknown because of %s', (reason, script, invariant) => {
    expect(simulate(script, {}, invariant)).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining(reason),
    });
  });

  test('names the line of an error in the schema', () => {
    const system = defineRealServices({
      name: 'x',
      nodes: { db: postgres('create table a ();\ncreate tabel b ()') },
    });
    expect(() => run(system, { seed: 1 })).toThrow(
      expect.objectContaining({
        code: 'real-service-failed',
        message: expect.stringContaining('line 2: syntax error'),
      }),
    );
  });

  test('leaves no process and no folder when its owner is killed while a backend is paused', async () => {
    const module = (name: string) =>
      JSON.stringify(new URL(`../../src/real-services/postgres/${name}.ts`, import.meta.url));
    const code = `const server = await (await import(${module('server')})).startServer();
      const { pid } = await (await import(${module('connection')})).Connection.open(server, 'postgres');
      server.signal(pid, 'SIGSTOP');
      console.log(JSON.stringify([server.folder, pid]));`;
    const cwd = fileURLToPath(new URL('.', import.meta.url));
    const owner = spawn(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', code], {
      cwd,
    });
    const [folder, pid] = JSON.parse(String(await once(owner.stdout, 'data'))) as [string, number];
    expect(existsSync(folder)).toBe(true);
    owner.kill('SIGKILL');
    await expect.poll(() => existsSync(folder), { timeout: 60_000 }).toBe(false);
    expect(() => process.kill(pid, 0)).toThrow(/ESRCH/);
  });
});
