/** What a reader writes in an editor survives other tabs and endless loops, and means the same to the command. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { BrowserContext, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { launchBrowser, pollOptions } from '../browser.ts';
import { counterpoint, folderWith } from '../cli/terminal.ts';
import { hasTool } from '../prerequisites.ts';
import { builtSite } from './built-site.ts';
import { runAllCells } from './lesson-pages.ts';

const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const hasCode = (page: Page, text: string) =>
  page.locator('.cm-content', { hasText: text }).waitFor();

async function replaceCode(page: Page, source: string): Promise<void> {
  await page.locator('.cm-content').click();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.insertText(source);
}

/** An amount above 1,000 waits forever. */
const transfer = `import { fromPromise, setup } from 'xstate';
export const transfer = setup({
  actors: { balance: fromPromise(async () => JSON.parse('{ "amount": 5 }')) },
}).createMachine({
  initial: 'reading',
  states: {
    reading: {
      invoke: {
        src: 'balance',
        onDone: [{ guard: ({ event }) => event.output.amount > 1000, target: 'review' }, { target: 'done' }],
        onError: 'done',
      },
      after: { 5000: 'done' },
    },
    review: {},
    done: { type: 'final' },
  },
});
`;
const withAmount = (amount: number) =>
  `${transfer}export const samples = { outputs: { balance: [{ amount: ${amount} }] }, bounds: { crashes: 0 } };`;

/** Its timer would be lost by a restore, so it holds only while the project persists no snapshot. */
const reminder = `import { createMachine } from 'xstate';
export const machine = createMachine({
  initial: 'open',
  states: { open: { after: { 1000: 'due' } }, due: { type: 'final' } },
});
`;

describe.runIf(hasTool('chromium'))('an editor', () => {
  let site: string;
  let tabs: BrowserContext;
  beforeAll(async () => {
    site = await builtSite();
    tabs = await (await launchBrowser()).newContext();
    tabs.setDefaultTimeout(pollOptions.timeout);
  });
  afterAll(() => tabs.browser()?.close());

  async function open(name: string, fragment = ''): Promise<Page> {
    const page = await tabs.newPage();
    await page.goto(pathToFileURL(join(site, `${name}.html`)).href + fragment);
    await runAllCells(page);
    return page;
  }

  test('follows the edit of another tab, and does not overwrite it', async () => {
    const [first, second] = [await open('lab-3'), await open('lab-3')];
    await replaceCode(first, '// my answer');
    await hasCode(second, '// my answer');
    await second.locator('.cm-content').click();
    await second.keyboard.press('ControlOrMeta+End');
    await second.keyboard.type('!');
    await second.close();
    await first.reload();
    await runAllCells(first);
    await hasCode(first, '// my answer!');
  });

  test('agrees with the command on a download, in a project that contains the site', async () => {
    const project = folderWith({ 'package.json': '{ "type": "module" }' });
    onTestFinished(() => project.remove());
    cpSync(site, project.file('site'), { recursive: true });
    const page = await open('playground', '#example=my-system.ts');
    const cases = [
      [withAmount(5000), 'violated'],
      [withAmount(5), 'holds'],
      [transfer, 'unknown'],
      [reminder, 'holds'],
    ] as const;
    for (const [index, [source, verdict]] of cases.entries()) {
      await replaceCode(page, source);
      await press(page, 'Check');
      const status = page.locator('.editor-status:is(.holds, .violated, .unknown, .editor-error)');
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        press(page, 'Download'),
      ]);
      await download.saveAs(project.file(`${index}.ts`));
      const { out, err } = await counterpoint(['check', `${index}.ts`, '--json'], {
        cwd: project.path,
      });
      expect([/\w+/.exec(await status.innerText())?.[0], JSON.parse(out).verdict], err).toEqual([
        verdict,
        verdict,
      ]);
    }
  });

  test('of a lab gives up on code that does not return', async () => {
    const page = await open('lab-4');
    await page.clock.install();
    await replaceCode(page, 'while (true) {}');
    await press(page, 'Grade');
    const statusLater = async () => {
      await page.clock.fastForward(10_000);
      return page.locator('.editor-status').innerText();
    };
    await expect.poll(statusLater, pollOptions).toContain('longer than 10 s');
  });
});
