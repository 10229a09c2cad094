// docs/xstate-machines.md quotes the example and the commands' output exactly.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import samples from '../../docs/examples/checkout.samples.ts';
import { checkout } from '../../docs/examples/checkout.ts';
import { verifyWorkflow } from '../../src/vitest/matchers.ts';
import { runCommand } from '../cli/terminal.ts';
import { blocksOf, commandsOf, createUserFolder, root } from './pages.ts';

const page = 'docs/xstate-machines.md';
const folder = createUserFolder();
afterAll(() => folder.remove());
const [findingsCommand = '', exportCommand = '', , systemCommand = ''] = commandsOf(page);

test('the samples are those of the example', () => {
  const file = 'checkout.samples.ts';
  expect(blocksOf(page, file)).toEqual([readFileSync(join(root, 'docs/examples', file), 'utf8')]);
});

test('the command finds the missing compensation', async () => {
  const { code, printed } = await runCommand(findingsCommand.split(' '));
  expect(code).toBe(1);
  expect(printed).toContain(blocksOf(page, 'says')[0]);
});

test('so does verifyWorkflow, for the machine and for its file', async () => {
  await expect(verifyWorkflow(checkout, samples)).rejects.toThrow('[missing-compensation]');
  await expect(verifyWorkflow('docs/examples/checkout.ts#checkout')).rejects.toThrow(
    '[missing-compensation]',
  );
});

test('the exported test has a case for each finding', async () => {
  const file = folder.file('checkout.regression.ts', '');
  await runCommand(exportCommand.split(' ').with(-1, file));
  expect(
    readFileSync(join(root, file), 'utf8')
      .match(/(?<=^test\(')[^']+/gm)
      ?.sort(),
  ).toEqual(['duplicate-effect: charge', 'missing-compensation: reserve']);
});

test('in the larger system, a crash repeats the charge', async () => {
  const { code, printed } = await runCommand(systemCommand.split(' '));
  expect([code, printed]).toEqual([1, expect.stringContaining('charged once')]);
});
