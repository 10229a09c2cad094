/**
 * Following the lesson literally, in an empty folder with the package installed, gives a verified system and a broken
 * one. The parts of the file and the commands are taken from the lesson, in order.
 */
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { packageFolder } from '../../command-process.ts';
import { expectSeedToMatter } from './seed.ts';
import { describeLesson } from './shared-page.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const lesson = readFileSync(join(root, 'notebooks/12-your-own-system.md'), 'utf8');

/** The reader's steps, in order: each copies a part into seat.ts or types commands. */
const steps = [
  ...lesson.matchAll(
    /^\*seat\.ts, (?<part>[^*]+)\*\n\n```ts(?: static)?\n(?<code>[\s\S]*?)\n```|^```sh\n(?<lines>[\s\S]*?)\n```/gm,
  ),
].map(({ groups = {} }) => groups);

/**
 * The folder in which `npm run check:package` has installed the packed package. If unset, the test uses the sources.
 */
const packedFolder = process.env.COUNTERPOINT_INSTALLED;

/** A folder in which the package is installed. */
function installFolder(): string {
  if (packedFolder !== undefined) return packedFolder;
  const folder = mkdtempSync(join(tmpdir(), 'seat-'));
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(packageFolder, join(folder, 'node_modules/counterpoint'), 'junction');
  symlinkSync(join(root, 'node_modules/xstate'), join(folder, 'node_modules/xstate'), 'junction');
  return folder;
}

function counterpoint(folder: string, line: string) {
  const command =
    packedFolder === undefined
      ? [join(packageFolder, 'bin/counterpoint.mjs')]
      : ['node_modules/counterpoint/bin/counterpoint.mjs'];
  const { status, stdout, stderr } = spawnSync(process.execPath, [...command, ...line.split(' ')], {
    cwd: folder,
    encoding: 'utf8',
  });
  return { status, output: `${stdout}${stderr}` };
}

test('the file and the commands of the lesson end with a proof and with a counterexample', () => {
  const folder = installFolder();
  const file = join(folder, 'seat.ts');
  const parts: string[] = [];
  const exitCodes: Record<string, number | null> = {};
  try {
    for (const { part, code = '', lines = '' } of steps) {
      if (part !== undefined) {
        // A trailing `export { ... }` part is replaced by the next part.
        if (parts.at(-1)?.startsWith('export {')) parts.pop();
        parts.push(code);
        writeFileSync(file, `${parts.join('\n\n')}\n`);
      }
      for (const line of lines.split('\n').filter((text) => text !== '')) {
        if (line === 'cp seat.ts broken.ts') copyFileSync(file, join(folder, 'broken.ts'));
        else {
          expect(line).toMatch(/^npx counterpoint /);
          const { status, output } = counterpoint(folder, line.slice('npx counterpoint '.length));
          exitCodes[line.slice('npx counterpoint '.length)] = status;
          expect(status, output).toBeLessThan(2);
        }
      }
    }
    expect(exitCodes).toEqual({
      'run seat.ts --seed 1 --story': 0,
      'check seat.ts': 0,
      'check seat.ts --scope crashes=1': 1,
      'check seat.ts --scope crashes=2': 0,
      'check broken.ts --scope crashes=1': 1,
    });
    // Exercise 1: a server that responds before the sale is on the disk sells the seat twice.
    const write = "emit(({ event }) => write({ buyer: event.from }, 'forced')),";
    const send = "emit(({ event }) => send(event.from, { type: 'SOLD' })),";
    const correctSource = readFileSync(file, 'utf8');
    const buggySource = correctSource.replace(
      new RegExp(`${escapeRegExp(write)}(\\s+)${escapeRegExp(send)}`),
      `${send}$1${write}`,
    );
    expect(buggySource).not.toBe(correctSource);
    writeFileSync(file, buggySource);
    expect(counterpoint(folder, 'check seat.ts --scope crashes=1').status).toBe(1);
  } finally {
    if (packedFolder === undefined) rmSync(folder, { recursive: true, force: true });
  }
});

const escapeRegExp = (text: string): string => text.replace(/[()[\]{}.*+?^$|\\]/g, '\\$&');

describeLesson('12-your-own-system', (shared) => {
  test('crashes break the first system and not the second one', async () => {
    const { page, read, text } = await shared();
    const violated = () => page.locator('td .violated').allInnerTexts();
    expect(await read(violated)).toHaveLength(1);
    const crashes = page.getByLabel('crashes at most', { exact: true });
    await crashes.first().fill('0');
    expect(await read(violated)).toHaveLength(0);
    const before = await text();
    await crashes.last().fill('3');
    expect(await text()).toMatch(/With at most 3 crashes and any message loss/);
    expect(await violated()).toHaveLength(0);
    expect(await text()).not.toBe(before);
    await page.getByLabel('messages lost, %').first().fill('80');
    // The trace is in a collapsed section.
    const pageText = await read(() => page.locator('main').textContent());
    expect(pageText).toContain('Messages are lost with probability 0.8');
  });

  test('the seed changes the run', async () => {
    await expectSeedToMatter(await shared());
  });
});
