/** The programs of docs/teaching.md. `check:package` builds its notebook and its slide. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { blocksOf, createUserFolder, expectExcerpt, root } from './pages.ts';

const page = 'docs/teaching.md';
const examples = 'docs/examples/teaching';
const folder = createUserFolder();
cpSync(join(root, examples), folder.path, { recursive: true });
afterAll(folder.remove);

const node = (args: readonly string[], env = {}): string =>
  execFileSync(process.execPath, args, {
    cwd: folder.path,
    env: { ...process.env, ...env },
    encoding: 'utf8',
  });

function grade(submission: string, env = {}): string {
  folder.file('submission.ts', submission);
  return node(['grade.mjs', 'submission.ts'], env);
}

test.each(['election.html', 'lab.ts', 'grade.mjs', 'jupyter.mjs'])('the page quotes %s', (file) => {
  expectExcerpt(page, `${examples}/${file}`);
});

test('the solution gets the grades that the page shows', () => {
  expect([node(['grade.mjs', 'solution.ts'])]).toEqual(blocksOf(page, 'grades'));
});

test('a violation, even if only in the smallest ring, costs just the points of its property', () => {
  expect(grade('export const forwards = (own) => own < 3;')).toMatch(
    /violated\n.*holds\n +4 points/,
  );
});

test('a solution that prints gets all points, also in a lab with stages', () => {
  const ring = readFileSync(join(folder.path, 'ring.ts'), 'utf8');
  onTestFinished(() => void folder.file('ring.ts', ring));
  const stages = [
    { description: 'two', parameters: { members: 2 } },
    { description: 'three', safetyOnly: true },
  ];
  folder.file('ring.ts', ring.replace('settled:', `stages: ${JSON.stringify(stages)}, settled:`));
  expect(
    grade('export const forwards = (own, other) => { console.log(own); return other > own; };'),
  ).toMatch(/ 10 points/);
});

test('an endless loop ends at the time limit, without points', () => {
  const grades = grade('export const forwards = () => { for (;;); };', { LIMIT_SECONDS: '2' });
  expect(grades).toMatch(/no verdict within 2 s\n +0 points/);
});

test('the grader has the guards of the command for a submitted part of a design', () => {
  const design = readFileSync(join(root, 'docs/examples/booking.ts'), 'utf8');
  folder.file(
    'booking.ts',
    design.replace('system =', 'withRule = (book) =>').replace(/if \(.*/, 'yield* book(seats);'),
  );
  folder.file(
    'booking-lab.ts',
    readFileSync(join(folder.path, 'lab.ts'), 'utf8')
      .replace('./ring', './booking')
      .replaceAll('forwards', 'book'),
  );
  const grader = readFileSync(join(folder.path, 'grade.mjs'), 'utf8');
  folder.file(
    'grade-booking.mjs',
    grader
      .replace('lab.ts', 'booking-lab.ts')
      .replace(/points = .*/, "points = { 'never oversold': 1 };"),
  );
  folder.file(
    'forgetful.ts',
    'function* take(seats) { yield* seats.take(); }\nexport function* book(seats) { yield* seats.count(); take(seats); }',
  );
  expect(node(['grade-booking.mjs', 'forgetful.ts'])).toMatch(/yield\*[\s\S]* 0 points/);
});

test('the Jupyter cells show a verdict and two pictures, and a design runs, with the gap that Deno has', () => {
  folder.file(
    'kernel.mjs',
    `globalThis.Deno = { jupyter: { display: (data) => console.log(data['image/svg+xml'].slice(0, 4)) } };
    process.getBuiltinModule('node:module').syncBuiltinESMExports = () => { throw new Error('not implemented'); };
    await import('./jupyter.mjs');
    const { verify } = await import('counterpoint');
    console.log(verify((await import('../../docs/examples/booking.ts')).system).verdict);`,
  );
  const imports = ['counterpoint/reports', 'tsx'].flatMap((name) => ['--import', name]);
  expect(node([...imports, 'kernel.mjs'])).toMatch(
    /^holds .*members[\s\S]*crashes[\s\S]*<svg\n<svg\nviolated\n$/,
  );
});
