/** Restoring only the touched tables, and resuming from a checkpoint, give the results of a new database. */
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { client, defineRealServices, postgres, program } from '../../src/real-services/index.ts';
import { Checkpointing } from '../../src/real-services/postgres/checkpoints.ts';
import type { Database } from '../../src/real-services/postgres/database.ts';
import { Lockstep } from '../../src/real-services/postgres/lockstep.ts';
import { hasTool } from '../prerequisites.ts';
import { deepSized } from '../sizes.ts';
import { create, startRun } from './postgres-runs.ts';
import { explore, programFile } from './search/outcomes.ts';

describe.runIf(hasTool('postgres'))('the next run', () => {
  let database: Database;
  let plain: Lockstep;
  beforeAll(async () => {
    database = await create(`create table users (id serial primary key, n int);
      create table posts (author int references users on delete cascade);
      create table admins () inherits (users); create role guest;
      create type mood as enum ('sad'); create table parts (id int primary key, m mood, t timestamptz, r float8) partition by hash (id);
      create table part partition of parts for values with (modulus 1, remainder 0); create table uses (id int references parts);
      insert into parts select n, 'sad', now(), 1.0 / 3 from generate_series(2500, 1, -1) n; insert into uses values (1);
      insert into users (n) values (1), (2); insert into posts values (1); insert into admins (n) values (3)`);
    plain = new Lockstep(database);
    return database.server.stop;
  });

  test.each([
    'update only users set n = 9',
    'delete from users',
    'truncate posts',
    'begin; insert into users default values',
    'begin; insert into posts values (2); truncate posts; rollback',
    'insert into users values (1)',
    "select nextval('users_id_seq')",
    'do $$ begin delete from posts; commit; perform 1 / 0; end $$',
    'delete from posts; create table made ()',
  ])('has the same rows in the same places after %s', async (sql) => {
    await (await startRun(plain)).ask(sql);
    const { ask } = await startRun(plain);
    await ask('insert into users (n) values (4); insert into posts values (2)');
    expect(await ask('select ctid, * from users')).toBe('(0,1) 1 1 (0,2) 2 2 (0,3) 4 4 (0,1) 3 3');
    expect(await ask('select ctid, * from posts')).toBe('(0,1) 1 (0,2) 2');
    expect(await ask('update users set id = -id')).toBe('23503');
  });

  test('has all rows of a partition in their order, and its foreign keys', async () => {
    await (await startRun(plain)).ask('delete from parts where id > 1');
    const { ask } = await startRun(plain);
    const same = `select count(*) from (select *, row_number() over () n from parts) p
      where id + n = 2501 and m = 'sad' and t = '2030-01-01Z' and r = 1.0 / 3`;
    expect([await ask(same), await ask('delete from parts')]).toEqual(['2500', '23503']);
  });

  test('can drop a type that saved rows have', async () => {
    const { ask } = await startRun(plain);
    expect(await ask('alter table parts alter m type text; drop type mood')).toBe('');
  });

  test('keeps the files of untouched tables, even if they refer to a touched one', async ({
    skip,
  }) => {
    const files = "select pg_relation_filenode('posts'), pg_relation_filenode('admins')";
    const { ask } = await startRun(plain);
    if (Number(await ask('show server_version_num')) < 150_000) skip();
    const before = await ask(`insert into users default values; ${files}`);
    expect(await (await startRun(plain)).ask(files)).toBe(before);
    expect(database.wasRecreated).toBe(false);
  });

  const ddl =
    'create table made (id serial); insert into made default values; grant all on made to guest';
  const probes = [
    'insert into made values (7) returning ctid, random(), now(), current_user',
    'insert into users default values returning ctid, id',
    'show lock_timeout; select pg_advisory_unlock(1); notify news',
    'execute kept',
    'table scratch',
  ];
  const starts: [start: string, isSaved: boolean][] = [
    ["set timezone = 'Asia/Tokyo'; set lock_timeout = 50; select clock_timestamp()", true],
    ['update users set n = 0', true],
    ['select pg_advisory_lock(1)', false],
    ['grant all on schema public to guest; set role guest', true],
    ['listen news', false],
    ['prepare kept as select 1', false],
    ['create temporary table scratch ()', false],
    ['create role other', false],
  ];

  test.each(starts.slice(0, deepSized(Infinity, 3)))(
    'has the same outputs with a checkpoint after %s',
    async (start, isSaved) => {
      const play = async (engine: Lockstep | Checkpointing, script: readonly string[]) => {
        const { ask, outputs } = await startRun(engine, 'anyone', 'table made');
        for (const sql of script) await ask(sql);
        await engine.step({ now: 99, events: [{ type: 'start', settings: { queries: [] } }] });
        return outputs;
      };
      const [usual, deviating] = [
        [start, ddl, ...probes],
        [start, ...probes],
      ];
      const expected = new Map<string[], unknown>();
      for (const script of [deviating, usual]) expected.set(script, await play(plain, script));
      const engine = new Checkpointing(database);
      const executed = vi.spyOn(database, 'notice');
      for (const script of [usual, usual, usual, usual, usual, deviating, usual]) {
        executed.mockClear();
        expect(await play(engine, script)).toEqual(expected.get(script));
      }
      expect(executed.mock.calls.some(([sql]) => ddl.startsWith(sql))).toBe(!isSaved);
      executed.mockRestore();
    },
  );

  // The last one ends the checkpoints of this database.
  test.each([
    'select count(*) from information_schema.tables',
    'insert into tags (name) values (1) on conflict do nothing',
    "select currval('tags_id_seq')",
  ])('does not notice the checkpoint in %s', async (sql) => {
    const play = async (engine: Lockstep | Checkpointing, last: string) => {
      const { ask, outputs } = await startRun(engine);
      await ask(
        'create table tags (id serial, name int unique); insert into tags (name) select generate_series(1, 31)',
      );
      // Every 33rd value of a sequence is a write.
      for (let count = 0; count < 4; count++) await ask(last);
      return outputs;
    };
    const engine = new Checkpointing(database);
    const saving = vi.spyOn(database, 'checkpoint');
    for (let runs = 0; runs < 6 && saving.mock.calls.length === 0; runs++)
      await play(engine, 'select');
    expect(saving).toHaveBeenCalled();
    saving.mockRestore();
    expect(await play(engine, sql)).toEqual(await play(plain, sql));
  });
});

test.runIf(hasTool('postgres'))('every run of a search ends alike with and without reuse', () => {
  const endsOf = (reuses: boolean) => {
    const operations = [1, 2].map((mark) => ({
      type: 'perform',
      input: { script: ['select', 'update'], mark },
    }));
    const system = defineRealServices({
      name: 'migrating',
      nodes: {
        // SQL that mentions these gets no checkpoint, and has all its tables restored.
        db: postgres(reuses ? 'select 1' : "select 'currval track_counts'"),
        app: program(programFile('migrating'), { restartAfterMs: 100 }),
        user: client(programFile('caller'), { operations }),
      },
      endConditions: { row: { sql: 'select n from t', holds: () => true } },
    });
    return explore(system, {}, { keepsSteps: reuses, maxRuns: deepSized(80, 12) }).ends;
  };
  const ends = endsOf(true);
  expect(ends.length).toBeGreaterThan(10);
  expect(ends).toEqual(endsOf(false));
});
