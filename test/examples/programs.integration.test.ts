// Every program in docs/examples runs as a reader would start it, and prints what the page says.
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { nodeOptionsFor } from './pages.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = join(root, 'docs/examples');
const start = promisify(execFile);

async function printed(program: string, options?: readonly string[]): Promise<string> {
  const path = join('docs/examples', program);
  const args = [...(options ?? nodeOptionsFor(path)), path];
  const { stdout, stderr } = await start(process.execPath, args, { cwd: root });
  expect(stderr).toBe('');
  return stdout;
}

test('define and run: two machines commit in one round of votes', async () => {
  // The examples' headers give these options, which load the sources. The other tests load `dist`, which is faster.
  const options = ['--conditions=counterpoint-source', '--import', 'tsx'];
  expect((await printed('1-define-and-run.ts', options)).split('\n')).toEqual([
    'verdict holds, outcome recovered',
    // 3 messages and 1 forced write for each of two participants, plus 1 forced write by the coordinator.
    '6 messages, 3 forced writes',
    expect.stringMatching(/^\d+\.\d ms of virtual time$/),
    '',
  ]);
});

test('check: with restarts every node can still decide, without them a participant waits', async () => {
  const lines = (await printed('2-check.ts')).split('\n');
  expect(lines[0]).toMatch(/^with restarts: holds in \d+ states$/);
  expect(lines[1]).toBe('without: violated');
  expect(lines[3]).toMatch(/^decided is violated\. /);
  expect(lines.join('\n')).toMatch(/In the end coordinator is down; p1 is in prepared/);
});

test('swap a rule: a participant that decides alone breaks agreement', async () => {
  const text = await printed('4-swap-a-rule.ts');
  expect(text).toMatch(/^my-commit\/impatient: violated\n\nagreement is violated\. /);
  expect(text).toMatch(/In the end coordinator is in committed; p1 is in aborted/);
});

test('abstract model: the counts of TCommit are the published ones', async () => {
  // TCommit with three resource managers, as TLC counts tlaplus/Examples, transaction_commit.
  expect(await printed('5-abstract-model.ts')).toBe('holds: 34 states, 94 generated, depth 7\n');
});

test('lease: safe under clock drift exactly when it expires early enough', async () => {
  expect((await printed('7-lease.ts')).trimEnd().split('\n')).toEqual([
    'held for 50 of 50 ms, drift 0: holds',
    'held for 50 of 50 ms, drift 1/5: violated',
    'held for 40 of 50 ms, drift 1/5: holds',
  ]);
});

test('a full disk stops a participant, unless it handles the failure and votes no', async () => {
  const lines = (await printed('8-full-disk.ts')).trimEnd().split('\n');
  expect(
    lines.filter((line) => !line.startsWith('  ')).map((line) => line.split(' in ')[0]),
  ).toEqual(['my-commit/stopping: violated', 'my-commit/stopping/told: holds']);
  // No other property is violated, whether the participant stops or handles the failure.
  expect(lines.filter((line) => line.endsWith('violated'))).toEqual([
    '  participants stay up: violated',
  ]);
});

const wholeProtocols = [
  'quorum-register.ts',
  '1-define-and-run.ts',
  '9-clients-and-marks.ts',
  'order-saga.ts',
];

test('no program is longer than two screens, except designs and whole protocols', () => {
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  for (const program of paths.filter((path) => extname(path) !== '')) {
    const lines = readFileSync(join(folder, program), 'utf8').split('\n').length;
    const limit = wholeProtocols.includes(program) ? 220 : program.startsWith('designs') ? 100 : 80;
    expect([program, lines <= limit]).toEqual([program, true]);
  }
});

test('clients and marks: a retried request is executed once, thanks to the deduplication guard', async () => {
  const lines = (await printed('9-clients-and-marks.ts')).trimEnd().split('\n');
  expect([lines[0], ...lines.slice(2)]).toEqual([
    'asked-again: holds',
    'asked-again/forgetful: violated, executed once',
    `five swarms: ${Array.from({ length: 5 }, () => 'holds recovered').join(', ')}`,
    'crash: recovered',
  ]);
});
