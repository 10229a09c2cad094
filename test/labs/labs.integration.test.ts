/**
 * The labs give the model solutions full points and wrong ones fewer, each for its own reason. Here a wrong solution is
 * asked about one requirement; test/deep/labs.test.ts asks about all.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { grade } from '../../labs/kit/grade.ts';
import type { Lab } from '../../labs/kit/lab.ts';
import { labs } from '../../labs/kit/labs.ts';
import { answerTo as answer } from '../../labs/kit/main.ts';
import { gradeText } from '../../labs/kit/text.ts';
import { gradeOf, solutions } from './grading.ts';
import { mistakes } from './mistakes.ts';

async function answerTo(
  argv: readonly string[],
  cwd: string,
  patienceMs?: number,
): Promise<string> {
  let all = '';
  const out = (text: string): void => {
    all += text;
  };
  await answer(argv, cwd, out, patienceMs);
  return all;
}

test.each(Object.keys(labs))('the model solution of %s has full points', (name) => {
  const { points, of, lines } = grade(labs[name] as Lab, solutions[name] ?? {}, 'rules.ts');
  expect(lines.filter(({ missed }) => missed !== undefined)).toEqual([]);
  expect([points, of]).toEqual([10, 10]);
});

test('a rule that differs from the model solution and is right in one case has its points', () => {
  const lab = labs['1-recovery'] as Lab;
  const restartCoordinator = (_: readonly unknown[], participants: readonly string[]) => ({
    decision: 'abort',
    tell: participants,
  });
  const rules = { ...solutions['1-recovery'], restartCoordinator } as never;
  // It aborts and tells everybody, which is right where nothing was decided.
  const requirements = lab.requirements.slice(3, 5);
  const { lines } = grade({ ...lab, requirements }, rules, 'rules.ts');
  expect(lines.map(({ points }) => points)).toEqual([2, 0]);
});

const reasons = new Set<string>();

test.each(mistakes)('$lab: $says', (mistake) => {
  const [line] = gradeOf(mistake, mistake.misses[0]).lines;
  expect(line?.points).toBe(0);
  expect(line?.missed?.reason).toContain(mistake.reason);
  // Its own reason: no other mistake is told the same.
  const told = JSON.stringify([mistake.lab, mistake.misses[0], line?.missed]);
  expect(reasons.has(told)).toBe(false);
  reasons.add(told);
});

describe('a mistake of the student is one sentence', () => {
  const lab = labs['3-commit-rule'] as Lab;
  const graded = (rules: object) => grade(lab, rules as never, 'rules.ts').lines[0]?.missed;

  test('a rule that throws, returns nothing, or is not written', () => {
    const throwing = () => {
      throw new TypeError('x is not a function');
    };
    const unwritten = () => {
      throw new Error('not written yet');
    };
    expect(graded({ mayCommit: throwing })).toEqual({
      reason: 'mayCommit threw: x is not a function',
    });
    expect(graded({ mayCommit: () => undefined })).toEqual({
      reason: 'mayCommit returned undefined; it must return true or false.',
    });
    expect(graded({ mayCommit: unwritten })).toEqual({ reason: 'mayCommit is not written yet.' });
  });

  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'labs-'));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  test.each([
    [
      'export const mayComit = () => true;',
      'does not export mayCommit, but mayComit; rename it to mayCommit',
    ],
    ['export const mayCommit = (', 'line 1: Unexpected end of file'],
    ['export const mayCommit = true;', 'exports a mayCommit that is no function'],
  ])('%s', async (source, sentence) => {
    writeFileSync(join(folder, 'anna.ts'), source);
    const text = await answerTo(['3', 'anna.ts'], folder);
    expect(text.replaceAll(/\s+/g, ' ')).toContain(sentence);
    expect(text).toContain('0 of 10 points');
  });

  test('a call that names no lab, or an option that there is not', async () => {
    await expect(answerTo([], folder)).rejects.toThrow(/^which lab\? write/);
    await expect(answerTo(['7'], folder)).rejects.toThrow(/^there is no lab 7; write/);
    await expect(answerTo(['1', '--all'], folder)).rejects.toThrow(/^there is no option --all/);
  });

  test('several files are a list, one line each', async () => {
    writeFileSync(join(folder, 'ben.ts'), 'export const mayCommit = () => false;');
    const lines = (await answerTo(['3', 'ben.ts', 'carla.ts'], folder)).trimEnd().split('\n');
    expect(lines).toEqual([
      ' 0 of 10  ben.ts  missed: 1, 2, 3',
      ' 0 of 10  carla.ts cannot be read: there is no such file or folder',
    ]);
  });

  test('code that never ends, or ends the grader, has no points, and the next file is graded', async () => {
    const files = {
      'loop.ts': 'export const mayCommit = () => { while (true) {} };',
      'outside.ts': 'while (true) {}',
      'exit.ts': 'process.exit(); export const mayCommit = () => false;',
      'last.ts': 'export const mayCommit = () => false;',
    };
    for (const [name, source] of Object.entries(files)) writeFileSync(join(folder, name), source);
    const text = await answerTo(['3', ...Object.keys(files)], folder, 1000);
    expect(text.trimEnd().split('\n')).toEqual([
      ' 0 of 10  loop.ts: mayCommit does not end; look for a loop without an end',
      ' 0 of 10  outside.ts: the code outside of its functions does not end; look for a loop without an end',
      ' 0 of 10  exit.ts ends the grader; take out process.exit()',
      ' 0 of 10  last.ts  missed: 1, 2, 3',
    ]);
  });
});

test('a grade fits into 80 columns', () => {
  const text = mistakes.slice(0, 3).map((one) => gradeText(gradeOf(one, one.misses[0])));
  for (const line of text.join('').split('\n')) expect(line.length).toBeLessThanOrEqual(80);
});
