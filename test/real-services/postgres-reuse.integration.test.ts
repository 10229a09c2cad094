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

  test('keeps the files of untouched tables, even if they refer to a touched one', async ({
    skip,
  }) => {
    const files = "select pg_relation_filenode('posts'), pg_relation_filenode('admins')";
    const { ask } = await startRun(plain);
    if (Number(await ask('show server_version_num')) < 150_000) skip();
    const before = await ask(`insert into users default values; ${files}`);
    expect(await (await startRun(plain)).ask(files)).toBe(before);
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
