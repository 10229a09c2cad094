/** Output fits the terminal: nothing is wider than it, at any width from 40 columns on. */
import { describe, expect, test } from 'vitest';
import { table, wrapText } from '../../src/reports/text/layout.ts';
import { counterpoint, splitArguments } from './terminal.ts';

const commands = [
  '--help',
  'run --help',
  'list',
  'run two-phase-commit --seed 1 --scenario coordinator-crash',
  'run two-phase-commit --seed 1 --set participants=1 --crash all',
  'check two-phase-commit --set participants=1 --scope crashes=0',
  'run two-phase-commit --seed 1 --story',
  'check two-phase-commit/non-blocking --set participants=1',
];

const isCommandToCopy = (line: string): boolean => line.includes('counterpoint ');

describe.each([40, 60, 80, 100])('at %i columns', (width) => {
  test.each(commands)('%s fits', async (line) => {
    const { out, err } = await counterpoint(splitArguments(line), { width });
    expect(err).toBe('');
    const tooWide = out
      .split('\n')
      // Commands and example file contents are meant to be copied, so they are not wrapped.
      .filter((text) => !isCommandToCopy(text) && !text.includes('{"fault"'))
      .filter((text) => text.length > width);
    expect(tooWide).toEqual([]);
  });
});

test('output is coloured only if the terminal supports it', async () => {
  const line = splitArguments('run two-phase-commit --seed 1');
  const plain = await counterpoint(line);
  const coloured = await counterpoint(line, { hasColour: true });
  expect(plain.out).not.toContain('\u001b');
  expect(coloured.out).toContain('\u001b[32mholds');
  const codes = new RegExp(`${String.fromCharCode(27)}\\[\\d+m`, 'g');
  expect(coloured.out.replace(codes, '')).toBe(plain.out);
});

test('a table loses no characters when it wraps a cell', () => {
  const cells = ['coordinator@before:1:PREPARE', 'recovered, in doubt unfinished', 'x'];
  const text = table(undefined, [cells], { width: 30, hasColour: false });
  const sortedLetters = (characters: string): string =>
    [...characters.replace(/\s/g, '')].sort().join('');
  expect(sortedLetters(text)).toBe(sortedLetters(cells.join('')));
  expect(Math.max(...text.split('\n').map((line) => line.length))).toBeLessThanOrEqual(30);
});

test('a sentence wraps only at spaces, with a hanging indent', () => {
  expect(wrapText('one two three four', 9, 0, 2)).toBe('one two\n  three\n  four\n');
});
