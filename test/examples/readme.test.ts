// The README is accurate: its program is the example, its commands run, and their output is as quoted.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { blocksOf, commandsOf, root, runProgram } from './pages.ts';

const page = 'README.md';
const readText = (file: string): string => readFileSync(join(root, file), 'utf8');

test("the first system matches the example file, and its output matches the command's", () => {
  const [program = ''] = blocksOf(page, 'first.ts');
  const [message = ''] = blocksOf(page, 'says');
  expect(program).toBe(readText('docs/examples/first.ts'));
  // The command's output for the example is pinned in a file, which a separate test compares.
  for (const line of message.trimEnd().split('\n'))
    expect(readText('docs/examples/first.txt')).toContain(`${line}\n`);
});

describe('the commands of the page', () => {
  // Skip the commands on first.ts and checkout.ts, which are tested separately, and `init` and `demo`, which write
  // files.
  const commands = commandsOf(page).filter(
    (line) => !/first\.ts|checkout\.ts|^init|^demo/.test(line),
  );

  test('are not empty', () => expect(commands.length).toBeGreaterThanOrEqual(1));

  test.each(commands)('%s', async (line) => {
    // A blocked run is not a violation, so it also exits with code 0.
    const { code, printed } = await runProgram(line.split(' '));
    expect(code).toBe(0);
    expect(printed).not.toBe('');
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
