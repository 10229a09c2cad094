/** The installs that CI leaves out: from git, which builds the package again, and beside unpinned versions. */
import { exec } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { root } from '../examples/pages.ts';

test.each([
  ['check:package -- --git', 'packed and from git'],
  ['check:versions -- --latest', 'the supported versions work'],
])('npm run %s passes', async (script, lastWords) => {
  const env = { ...process.env, TEST_SIZE: 'reduced', NODE_ENV: undefined };
  const { stdout } = await promisify(exec)(`npm run ${script}`, { cwd: root, env });
  expect(stdout).toContain(lastWords);
});
