/** `check --save FILE`: a check that stops early saves a checkpoint, and the same command resumes from it. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { counterpoint, folderWith, modules, splitArguments } from './terminal.ts';

const folder = folderWith({
  'good.ts': modules.good,
  'counter.mjs': modules.counter,
  'other.cjs': 'exports.other = 1;',
  'limit.ts': 'export const limit = 2;',
  'packed.ts': `import { limit } from 'rules/src/cli/limit.js';\n${modules.good}\nexport { limit };`,
  'uses.ts': `import { limit } from './limit.js';\n${modules.good}\nexport { limit };`,
});
afterAll(() => folder.remove());

const checkCommand = 'check two-phase-commit --set participants=2 --scope crashes=0 --json --save';

async function resultOf(line: string) {
  const { code, out, err } = await counterpoint(splitArguments(line));
  const { seconds: _, saved, ...rest } = out === '' ? {} : JSON.parse(out);
  return { code, err, saved, rest };
}

test('resumes until the check is complete, and then removes the file', async () => {
  const file = folder.file('one');
  // Modules that this process loaded for other reasons are not part of the check.
  const unrelatedModule = folder.file('other.cjs');
  createRequire(import.meta.url)(unrelatedModule);
  const full = await resultOf(checkCommand.replace(' --save', ''));
  expect(full.code).toBe(0);
  const sizes: number[] = [];
  for (const maxStates of [500, 1500]) {
    const partial = await resultOf(`${checkCommand} ${file} --max-states ${maxStates}`);
    expect(partial).toMatchObject({ code: 3, err: '', saved: true });
    sizes.push(readFileSync(file).length);
    rmSync(unrelatedModule, { force: true });
  }
  expect(sizes[1]).toBeGreaterThan(sizes[0] as number);
  expect(await resultOf(`${checkCommand} ${file}`)).toEqual(full);
  expect(readdirSync(folder.path).filter((name) => name.startsWith('one'))).toEqual([]);
});

test('says where it is saved', async () => {
  const line = `${checkCommand} ${folder.file('told')} --max-states 500`.replace(' --json', '');
  const { out } = await counterpoint(splitArguments(line), { width: 500 });
  expect(out).toContain(`Saved in ${folder.file('told')}: run the same command again to resume.`);
});

test.each([
  [
    'another question',
    (line: string) => line.replace('crashes=0', 'crashes=1'),
    /scope .*"crashes":0.*but this check has .*"crashes":1/,
  ],
  [
    'another system',
    (line: string) => line.replace('commit', 'commit/non-blocking'),
    /system two-phase-commit, but this/,
  ],
])('rejects the file of %s', async (_, changeCommand, message) => {
  const line = `${checkCommand} ${folder.file('other')}`;
  await resultOf(`${line} --max-states 500`);
  const { code, err } = await resultOf(changeCommand(line));
  expect(err).toMatch(message);
  expect(code).toBe(2);
});

test('rejects the file of a module that was changed, or whose import was', async () => {
  const line = `check ${folder.file('uses.ts')} --json --save ${folder.file('module')}`;
  expect(await resultOf(`${line} --max-states 500`)).toMatchObject({ code: 3, saved: true });
  folder.write('limit.ts', 'export const limit = 3;');
  const { code, err } = await resultOf(line);
  expect(err).toMatch(/was saved before the files of \S*mine were changed; delete it/);
  expect(code).toBe(2);
});

test('rejects the file of a module whose package was changed', () => {
  const rules = folder.file('node_modules/rules/src/cli/limit.js');
  mkdirSync(dirname(rules), { recursive: true });
  writeFileSync(rules, 'exports.limit = 2;');
  const argv = ['check', folder.file('packed.ts'), '--json', '--save', folder.file('packed')];
  // In a separate process, since a process imports a package only once.
  const runCheck = (...extraArgs: readonly string[]) =>
    spawnSync(process.execPath, ['bin/counterpoint.mjs', ...argv, ...extraArgs], {
      encoding: 'utf8',
    });
  expect(runCheck('--max-states', '500')).toMatchObject({ status: 3 });
  expect(runCheck('--max-states', '600')).toMatchObject({ status: 3 });
  writeFileSync(rules, 'exports.limit = 3;');
  const { status, stderr } = runCheck();
  expect(stderr).toMatch(/was saved before the files of \S*mine were changed; delete it/);
  expect(status).toBe(2);
});

test('rejects a truncated, damaged or unrelated file, and leaves it unchanged', async () => {
  const file = folder.file('cut');
  const line = `${checkCommand} ${file}`;
  await resultOf(`${line} --max-states 500`);
  const intact = readFileSync(file);
  const damaged = Buffer.from(intact);
  damaged[intact.length >> 1] = (damaged[intact.length >> 1] as number) ^ 1;
  for (const bytes of [damaged, intact.subarray(0, intact.length - 5), intact.subarray(0, 100)]) {
    writeFileSync(file, bytes);
    const { code, err } = await resultOf(line);
    expect(err).toMatch(/cut is (corrupt or truncated|not a checkpoint file); delete it/);
    expect(code).toBe(2);
  }
  writeFileSync(file, 'my notes');
  expect((await resultOf(line)).err).toMatch(/is not a checkpoint file/);
  expect(readFileSync(file, 'utf8')).toBe('my notes');
  truncateSync(file);
  expect((await resultOf(line)).err).toMatch(/is not a checkpoint file/);
});

test.each([
  ['two-phase-commit --timing timed', 'it uses timed timing'],
  ['two-phase-commit --symmetry', 'it uses symmetry reduction'],
  ['two-phase-commit --fingerprints', 'it keeps fingerprints instead of states'],
  ['two-phase-commit --depth-first', 'it searches depth-first'],
  ['two-phase-commit --counterexamples 2', 'it looks for several counterexamples'],
  [folder.file('counter.mjs'), '"counter" is a transition system'],
])('names the option that prevents resuming: %s', async (line, reason) => {
  const { code, err } = await resultOf(`check ${line} --json --save ${folder.file('never')}`);
  expect(err).toContain(`this check cannot be saved and resumed, because ${reason}`);
  expect(code).toBe(2);
});

test('warns if it is what selects the message level of a design', async () => {
  const line = 'check docs/examples/booking.ts --max-states 5 --json';
  const { err } = await resultOf(`${line} --save ${folder.file('design')}`);
  expect(err).toContain('--save selects the message level');
  const asked = await resultOf(`${line} --timing asynchronous --save ${folder.file('asked')}`);
  expect(asked.err).toBe('');
});
