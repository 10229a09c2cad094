/** Programs that read the catalogs, as an ORM does when it starts. */
import { symlinkSync } from 'node:fs';
import { expect, test } from 'vitest';
import { run } from '../../src/index.ts';
import { client, defineRealServices, postgres } from '../../src/real-services/index.ts';
import { root } from '../cli/terminal.ts';
import { hasTool } from '../prerequisites.ts';
import { projects } from './projects.ts';
import { resultsOf } from './results.ts';

const folder = projects()({
  'user.cjs': `const pool = new (require('pg').Pool)({ host: 'db', user: 'app' });
    const names = async (sql) => (await pool.query(sql)).rows.map(Object.values).join('');
    const ranked = () => names('select relname from pg_class join a on name = relname order by rank');
    exports.main = async () => [
      await names("select table_name from information_schema.tables where table_schema = 'public'"),
      await ranked(),
      await pool.query('update a set rank = -rank').then(ranked),
    ];`,
});

test.runIf(hasTool('postgres'))('a restored table keeps its place in the catalogs', () => {
  symlinkSync(`${root}/node_modules`, folder.file('node_modules'), 'junction');
  const db =
    postgres(`create table a (name text, rank int); create table b (id int); create table c (id int);
    insert into a values ('b', 1), ('c', 2)`);
  const user = client(folder.url('user.cjs'), { operations: [{ type: 'main' }] });
  const system = defineRealServices({ name: 'catalogs', nodes: { db, user } });
  const runs = [1, 2, 3].map((seed) => run(system, { seed, trace: true }));
  const [first, ...later] = runs.map((done) => done.reason ?? resultsOf(done)[0]);
  expect(first).toEqual([expect.stringMatching(/^[abc]{3}$/), 'bc', 'cb']);
  expect(later).toEqual([first, first]);
});
