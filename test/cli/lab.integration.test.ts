/** The `lab` command, as a student and a teacher use it. */
import { mkdirSync, readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { counterpoint, folderWith, splitArguments } from './terminal.ts';

const neverCommits = 'export const mayCommit = () => false;';
const folder = folderWith({});
afterAll(folder.remove);
const lab = (line: string) => counterpoint(splitArguments(`lab ${line}`), { cwd: folder.path });

test('a student writes the starter file, which is then graded by default and never replaced', async () => {
  expect((await lab('3 --init')).out).toContain('counterpoint lab 3\n');
  const { code, out } = await lab('3');
  expect(code).toBe(0);
  expect(out).toContain('0 of 10 points');
  expect(out).toContain('mayCommit is not written yet.');
  folder.write('lab3.ts', neverCommits);
  expect((await lab('3 --init')).code).toBe(2);
  expect(readFileSync(folder.file('lab3.ts'), 'utf8')).toBe(neverCommits);
});

test('a folder is graded with its subfolders, and no submission stops or affects the others', async () => {
  mkdirSync(folder.file('class/f g'), { recursive: true });
  const files = {
    'a.ts': 'export const mayCommit = () => { while (true) {} };',
    'b.mjs': 'while (true) {}',
    'c.ts': `Array.prototype.map = null; process.exit(); ${neverCommits}`,
    'd.ts': 'export const mayCommit = (',
    'e.ts': 'export const mayComit = () => true;',
    'f g/rules.ts': `console.log('debug'); ${neverCommits}`,
    'h.zip': '',
  };
  for (const [name, source] of Object.entries(files)) folder.write(`class/${name}`, source);
  const { out, err } = await lab('3 class --timeout 4');
  expect(out.trimEnd().split('\n')).toEqual([
    ' 0 of 10  class/a.ts: mayCommit does not terminate; look for an infinite loop',
    ' 0 of 10  class/b.mjs: the top-level code does not terminate; look for an infinite loop',
    ' 0 of 10  class/c.ts: it terminates the grader; remove process.exit()',
    expect.stringMatching(/^ 0 of 10 {2}class\/d\.ts cannot be loaded: line 1: Unexpected end/),
    ' 0 of 10  class/e.ts does not export mayCommit, but mayComit; rename it to mayCommit',
    ' 0 of 10  class/f g/rules.ts  failed: 1, 2, 3',
  ]);
  expect(err).toBe('Skipped, not a .ts or .js file: class/h.zip\n');
});

test('a saga is graded in a folder without counterpoint, and a loop between two calls is stopped', async () => {
  const solution = new URL('../labs/solutions/4-saga.ts', import.meta.url);
  folder.write('saga.ts', readFileSync(solution, 'utf8'));
  folder.write(
    'loop.ts',
    'export function* checkout({ stock }, order) { yield* stock.reserve(order); while (true) {} }',
  );
  expect((await lab('4 saga.ts loop.ts --timeout 4')).out.trimEnd().split('\n')).toEqual([
    '10 of 10  saga.ts',
    ' 0 of 10  loop.ts: checkout does not terminate; look for an infinite loop',
  ]);
});

test('--json has the points and the reason of each requirement', async () => {
  folder.write('never.ts', neverCommits);
  const { submissions } = JSON.parse((await lab('3 never.ts --json')).out);
  expect(submissions).toMatchObject([{ file: 'never.ts', points: 0, maxPoints: 10 }]);
  expect(submissions[0].requirements[0]).toMatchObject({
    maxPoints: 3,
    reason: expect.stringContaining('is unreachable'),
  });
});

test.each([
  ['7', /^there is no lab "7"; the labs are 1-recovery, /],
  ['1 missing.ts', /^missing\.ts: there is no such file or folder/],
  ['1 a.ts --solution', /^give either --solution or a\.ts/],
])('lab %s is rejected', async (line, message) => {
  const { code, err } = await lab(line);
  expect(err).toMatch(message);
  expect(code).toBe(2);
});
