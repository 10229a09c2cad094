// The README is accurate: its program is the example, its commands run, and their output is as quoted.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { sampled } from '../sizes.ts';
import { expectQuotation } from './guide.ts';
import { blocksOf, commandsOf, expectExcerpt, root, runProgram } from './pages.ts';

const page = 'README.md';
const readText = (file: string): string => readFileSync(join(root, file), 'utf8');

test("the first system matches the example file, and its output matches the command's", () => {
  const [program = ''] = blocksOf('docs/first-system.md', 'first.ts');
  const [message = ''] = blocksOf('docs/first-system.md', 'says');
  expect(program).toBe(readText('docs/examples/first.ts'));
  // The command's output for the example is pinned in a file, which a separate test compares.
  for (const line of message.trimEnd().split('\n'))
    expect(readText('docs/examples/first.txt')).toContain(`${line}\n`);
});

test.each([page, 'README.zh.md'])('the code of %s is that of the examples', (readme) => {
  expect(blocksOf(readme, 'booking.ts')).toEqual([readText('docs/examples/booking.ts')]);
  expect(blocksOf(readme, 'says')).toEqual(blocksOf(page, 'says'));
  expectExcerpt(readme, 'docs/examples/real-services/system.ts');
  expect(blocksOf(readme, 'charges')).toEqual(blocksOf(page, 'charges'));
});

describe('the commands of the page', () => {
  // The commands on first.ts and checkout.ts are tested with their own pages.
  const commands = [page, 'docs/first-system.md']
    .flatMap(commandsOf)
    .filter((line) => !/first\.ts|checkout\.ts/.test(line));

  test('are not empty', () => expect(commands.length).toBeGreaterThanOrEqual(1));

  test.each(sampled(commands, commands.length))('%s', async (line) => {
    const { code, printed } = await runProgram(line.split(' '));
    const [failure] = [
      ...(line.includes('booking.ts') ? blocksOf(page, 'says') : []),
      ...(line.includes('sendsKey=false') ? blocksOf(page, 'charges') : []),
    ];
    expect(code).toBe(failure === undefined ? 0 : 1);
    expectQuotation(printed, failure ?? 'Verdict');
  });

  test('npm scripts of the page exist', () => {
    const { scripts } = JSON.parse(readText('package.json'));
    expect(scripts).toMatchObject({ start: expect.any(String), test: expect.any(String) });
  });
});

test('its images are valid image files', () => {
  const pictures = [...readText(page).matchAll(/!\[[^\]]*\]\(([^)]+)\)/g)].map(
    ([, path = '']) => path,
  );
  expect(pictures.length).toBeGreaterThan(0);
  for (const path of pictures)
    expect(readText(path)).toMatch(path.endsWith('.png') ? /^.PNG/ : /^<svg/);
});
