/** A service that sends its mail through pg-boss or graphile-worker. */
import { symlinkSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { client, defineRealServices, postgres, program } from '../../src/real-services/index.ts';
import { frameworkPackages, hasTool } from '../prerequisites.ts';
import { deepSized } from '../sizes.ts';
import { projects } from './projects.ts';
import { explore, programFile } from './search/outcomes.ts';

const project = projects();

const queues = {
  'pg-boss': `import PgBoss from 'pg-boss';
    const boss = await new PgBoss({ host: 'db', user: 'app', supervise: false, schedule: false }).on('error', () => {}).start();
    await boss.createQueue('mail', { retryLimit: 3 });
    if (isSetUp) process.exit(0);
    await boss.work('mail', ([job]) => send(job.data));
    const enqueue = (data) => boss.send('mail', data);`,
  'graphile-worker': `import { run } from 'graphile-worker';
    const runner = await run({ pgPool: pool, taskList: { mail: send } });
    if (isSetUp) process.exit(0);
    const enqueue = (data) => runner.addJob('mail', data);`,
};

/** The first attempt of a job fails after its effect. */
const service = (queue: string) => `import { createServer } from 'node:http'; import pg from 'pg';
  const isSetUp = process.argv[2] === 'set-up';
  const pool = new pg.Pool({ host: 'db', user: 'app' }).on('error', () => {}).on('connect', (one) => one.on('error', () => {}));
  let attempts = 0;
  async function send({ to }) {
    await pool.query('insert into mails values ($1, $2) on conflict do nothing', [to, process.env.KEY || null]);
    if (++attempts === 1) throw new Error('no receipt');
  }
  ${queue}
  createServer((_, response) => enqueue({ to: 'a' }).then(() => response.end('1'), () => response.writeHead(503).end())).listen(80);`;

describe.runIf(hasTool('frameworks') && hasTool('postgres'))('a job that is retried', () => {
  test.each(Object.entries(queues))(
    'by %s has its effect twice, unless it has a key',
    (name, queue) => {
      const folder = project({ 'app.mjs': service(queue) });
      symlinkSync(frameworkPackages, folder.file('node_modules'), 'junction');
      const system = defineRealServices({
        name,
        parameters: { hasKey: true },
        setUp: [program(folder.url('app.mjs'), { args: ['set-up'] })],
        nodes: ({ hasKey }) => ({
          db: postgres('create table mails (address text, key text unique)'),
          app: program(folder.url('app.mjs'), {
            env: { KEY: hasKey ? 'welcome' : '' },
            restartAfterMs: 1000,
          }),
          user: client(programFile('caller'), { operations: [{ type: 'perform' }] }),
        }),
        lookAheadMs: 60_000,
        timersUpToMs: 5000,
        invariants: {
          'sent at most once': { sql: 'table mails', holds: (rows) => rows.length <= 1 },
        },
      });
      expect(explore(system, { parameters: { hasKey: false } }).properties[0]).toMatchObject({
        name: 'sent at most once',
        verdict: 'violated',
      });
      const [cached, uncached] = [true, false].map((keepsSteps) =>
        explore(system, {}, { keepsSteps, maxRuns: deepSized(40, 4) }),
      );
      expect(cached?.schedules?.reason).toContain('budget');
      expect(cached?.ends[0]?.observed.rows['sent at most once']).toHaveLength(1);
      expect(cached?.ends).toEqual(uncached?.ends);
    },
  );
});
