/** A retry survives a reset but no outage, so neither fault stands for the other. */
import { symlinkSync } from 'node:fs';
import { expect, test } from 'vitest';
import { client, defineRealServices, postgres, program } from '../../../src/real-services/index.ts';
import { frameworkPackages, hasTool } from '../../prerequisites.ts';
import { payer } from '../programs/traced.ts';
import { projects } from '../projects.ts';
import { shortLookAhead } from '../short-look-ahead.ts';
import { explore } from './outcomes.ts';

const project = projects();

const app = (fallback: string) => `import { createServer } from 'node:http'; import pg from 'pg';
  import { setTimeout as sleep } from 'node:timers/promises';
  const pool = new pg.Pool({ host: 'db', user: 'app' }).on('error', () => {});
  const read = (sql) => pool.query(sql).catch(() => sleep(200).then(() => pool.query(sql)));
  createServer(async (_, response) => {
    const user = await read('select 1').catch(() => undefined);
    const isBlocked = !user || await read('table blocks').then(({ rowCount }) => rowCount > 0, () => ${fallback});
    if (!isBlocked) process.exit(1);
    response.end('{}');
  }).listen(3000);`;

test.runIf(hasTool('postgres') && hasTool('frameworks')).each([
  ['false', 'violated', 'fault'],
  ['true', 'holds', undefined],
])('a second read that falls back to %s after its retry: %s', (fallback, ...expected) => {
  const folder = project({ 'app.mjs': app(fallback), 'user.mjs': payer });
  symlinkSync(frameworkPackages, folder.file('node_modules'), 'junction');
  const nodes = {
    db: postgres('create table blocks as select 1 as id'),
    api: program(folder.url('app.mjs')),
    user: client(folder.url('user.mjs'), { operations: [{ type: 'pay' }] }),
  };
  const { verdict, schedules } = explore(
    defineRealServices({ name: 'blocks', nodes, ...shortLookAhead }),
  );
  expect([verdict, schedules?.foundIn]).toEqual(expected);
});
