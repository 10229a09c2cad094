/** The comparisons of the stand-ins with their originals, on the newest PostgreSQL, Redis and Node. */
import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { hasTool, newestPrograms } from '../prerequisites.ts';

test.runIf(hasTool('newest-versions')).each([
  ['node-probes', 'deep'],
  ['exits', 'integration'],
  ['disk', 'integration'],
  ['modules', 'integration'],
  ['postgres', 'integration'],
  ['postgres-probes', 'deep'],
  ['postgres-reuse', 'deep'],
  ['redis/lockstep', 'integration'],
])('%s passes', (name, mode) => {
  const file = `test/real-services/${name}.integration.test.ts`;
  const { status, stdout, stderr } = spawnSync(
    join(newestPrograms, 'node'),
    ['node_modules/vitest/vitest.mjs', 'run', '--mode', mode, '--maxWorkers', '1', file],
    {
      encoding: 'utf8',
      env: {
        ...process.env,
        PATH: newestPrograms + delimiter + process.env.PATH,
        TEST_SIZE: 'full',
      },
    },
  );
  expect(status, stdout + stderr).toBe(0);
});
