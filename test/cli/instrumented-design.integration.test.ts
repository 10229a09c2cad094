/** Each way of loading a design instruments it, and a forgotten `yield*` is named with its line. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { packageFolder, packageProcess } from '../command-process.ts';
import { folderWith } from './terminal.ts';

const helpers = `function* pay(bank) { yield* bank.charge(Math.abs(1)); }
export function* checkout(bank) {
  yield* pay(bank);
  pay(bank);
  return 'paid';
}`;

const design = `
import { defineDesign, job, service } from 'counterpoint/designs';
export const system = defineDesign({
  name: 'forgotten',
  services: { bank: service({ state: { total: 0 }, operations: { charge: (state) => ++state.total } }) },
  processes: ({ bank }) => ({ order: job(() => checkout(bank)) }),
  properties: ({ invariant }) => [invariant('no debt', ({ bank }) => bank.total >= 0)],
});`;

test.each([
  ['module', 'design.ts', 'design.ts'],
  ['module', 'design.ts', 'helpers.ts'],
  ['commonjs', 'design.ts', 'helpers.ts'],
  ['module', 'design.js', 'helpers.js'],
])('in a package of type %s, %s with a helper in %s', (type, entry, file) => {
  const folder = folderWith({
    'package.json': JSON.stringify({ type }),
    [file]: helpers,
    [entry]: (file === entry ? helpers : `import { checkout } from './${file}';`) + design,
  });
  onTestFinished(folder.remove);
  mkdirSync(folder.file('node_modules'));
  symlinkSync(packageFolder, folder.file('node_modules/counterpoint'), 'junction');
  const { status, stderr } = spawnSync(process.execPath, [...packageProcess, 'check', entry], {
    cwd: folder.path,
    encoding: 'utf8',
  });
  expect(stderr).toContain(`${file}:4: the job order never runs pay(...)`);
  expect(status).toBe(2);
});
