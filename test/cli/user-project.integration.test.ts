/** What the command and the matchers make of the files of a user's project. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { packageFolder, packageProcess } from '../command-process.ts';
import { folderWith } from './terminal.ts';

const modules = new URL('../../node_modules/', import.meta.url);

function project(files: Readonly<Record<string, string>>) {
  const folder = folderWith({ 'package.json': '{ "type": "module" }', ...files });
  onTestFinished(folder.remove);
  mkdirSync(folder.file('node_modules'));
  symlinkSync(packageFolder, folder.file('node_modules/counterpoint'), 'junction');
  for (const name of ['xstate', 'vitest'])
    symlinkSync(
      fileURLToPath(new URL(name, modules)),
      folder.file(`node_modules/${name}`),
      'junction',
    );
  const node = (args: readonly string[]) =>
    spawnSync(process.execPath, args, { cwd: folder.path, encoding: 'utf8' });
  return {
    ...folder,
    node,
    command: (line: string) => node([...packageProcess, ...line.split(' ')]),
  };
}

test('only code that the user wrote counts as persisting snapshots', () => {
  const saving = 'export const save = (actor) => actor.getPersistedSnapshot();';
  const { path, file, command } = project({
    'toast.ts': `import { createMachine } from 'xstate';
export const toast = createMachine({ initial: 'shown', states: { shown: { after: { 3000: 'hidden' } }, hidden: { type: 'final' } } });`,
    'main.js': `import { createActor } from 'xstate'; import { toast } from './toast.ts'; createActor(toast).start();`,
    '.gitignore': 'scratch.js',
    'scratch.js': saving,
  });
  execFileSync('git', ['init', '--quiet'], { cwd: path });
  for (const minify of [true, false])
    buildSync({
      entryPoints: [file('main.js')],
      bundle: true,
      minify,
      outdir: file(`out-${minify}`),
    });
  expect(command('check toast.ts').status).toBe(0);
  writeFileSync(file('save.js'), saving);
  expect(command('check toast.ts')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('timer-lost'),
  });
});

test('the samples of a module count, and without them fuzz is unknown', () => {
  const machine = `import { fromPromise, setup } from 'xstate';
export const transfer = setup({ actors: { balance: fromPromise(async () => JSON.parse('{}')) } }).createMachine({
  initial: 'reading',
  states: {
    reading: { invoke: { src: 'balance', onDone: [{ guard: ({ event }) => event.output.amount > 9, target: 'review' }, 'done'], onError: 'done' }, after: { 5000: 'done' } },
    review: {},
    done: { type: 'final' },
  },
});`;
  const { command } = project({
    'bare.js': machine,
    'sampled.js': `${machine}\nexport const samples = { outputs: { balance: [{ amount: 50 }] }, bounds: { crashes: 0 } };`,
  });
  expect(command('fuzz bare.js --runs 50')).toMatchObject({
    status: 3,
    stdout: expect.stringContaining('outputs.balance'),
  });
  expect(command('check sampled.js')).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('no deadlock'),
  });
});

const design = (undo: string) => `import { defineDesign, job, service } from 'counterpoint/designs';
function* undo(bank) { yield* bank.refund(); }
export const system = defineDesign({
  name: 'refund',
  services: { bank: service({ state: { total: 0 }, operations: { charge: (state) => ++state.total, refund: (state) => state.missing.field } }) },
  processes: ({ bank }) => ({ order: job(function* () { yield* bank.charge(); ${undo} }) }),
  properties: ({ invariant }) => [invariant('no debt', ({ bank }) => bank.total >= 0)],
});`;

test('an exception shows the steps before it, and fuzz saves them', () => {
  const { command } = project({ 'throws.js': design('yield* undo(bank);') });
  expect(command('run throws.js --seed 1')).toMatchObject({
    status: 2,
    stdout: expect.stringContaining('order: bank.charge()'),
    stderr: expect.stringMatching(/^bank.refund\(\) throws TypeError/),
  });
  expect(command('fuzz throws.js --runs 20').status).toBe(1);
  expect(command('replay violations/refund-error-1.jsonl --story')).toMatchObject({
    status: 3,
    stdout: expect.stringMatching(/step\s+that\s+threw/),
  });
  expect(command('run throws.js --seed 1 --runs 3').stdout).toContain('order: bank.charge()');
});

test('each matcher rejects a forgotten yield*, or warns that it cannot load the module', () => {
  const { node } = project({
    'forgets.js': design('undo(bank);'),
    'correct.js': design(''),
    'design.test.js': `import { matchers } from 'counterpoint/vitest';
import { expect, test, vi } from 'vitest';
import { system as correct } from './correct.js';
import { system } from './forgets.js';
expect.extend(matchers);
test('guards', { timeout: 120_000 }, async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  const mistake = /forgets.js:6: the job order never runs undo/;
  expect(() => expect(system).toHold()).toThrow(mistake);
  expect(() => expect(system).toHoldInRun({ seed: 1 })).toThrow(mistake);
  await expect(expect(system).toHoldInFuzzing({ runs: 5 })).rejects.toThrow(mistake);
  expect(correct).toHoldInRun({ seed: 1 });
  expect(warn).not.toHaveBeenCalled();
  expect({ ...system }).toHoldInRun({ seed: 1 });
  expect(warn.mock.calls.join()).toContain('forgotten yield*');
});`,
  });
  const { status, stdout, stderr } = node(['node_modules/vitest/vitest.mjs', 'run']);
  expect(status, stdout + stderr).toBe(0);
});

test.skipIf(process.platform === 'win32')('a result that its file cannot take exits with 2', () => {
  const script = 'ulimit -f 1; "$@" run two-phase-commit --seed 1 --json > out.json';
  const { status, stderr } = spawnSync(
    'sh',
    ['-c', script, 'sh', process.execPath, ...packageProcess],
    {
      cwd: project({}).path,
      encoding: 'utf8',
    },
  );
  expect([status, stderr]).toEqual([2, expect.stringContaining('cannot be written')]);
});
