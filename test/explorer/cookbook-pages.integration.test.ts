/** The failure page of each bug of the cookbook opens and responds in a browser, also with a monitor, which never comes to rest. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { launchBrowser, newPage } from '../browser.ts';
import { counterpoint } from '../cli/terminal.ts';
import { bugs } from '../examples/cookbook-bugs.ts';
import { createUserFolder, root } from '../examples/pages.ts';
import { hasTool } from '../prerequisites.ts';
import { deepSampled } from '../sizes.ts';

const withMonitor = (source: string): string => `${source.replace('defineDesign({', 'watched({')}
import { monitor as addedMonitor } from 'counterpoint/designs';
function watched({ services, ...others }) {
  const watchdog = addedMonitor({ rules: { Down: { expr: 'up == 0', for: '2s' } } });
  const own = typeof services === 'function' ? services : () => services;
  return defineDesign({ ...others, services: (values) => ({ ...own(values), watchdog }) });
}
`;

const pages = bugs.flatMap(({ file, parameters }) =>
  [true, false].map((hasMonitor) => ({
    file,
    setting: Object.entries(parameters).flat().join('='),
    hasMonitor,
  })),
);

describe.skipIf(!hasTool('chromium'))('the failure page', () => {
  const folder = createUserFolder();
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser.close();
    folder.remove();
  });

  // Each page is bundled, which takes seconds. In the first design no worker polls, so only its monitor goes on.
  test.each(deepSampled(pages, pages.length))(
    'of $setting, with a monitor: $hasMonitor',
    async ({ file, setting, hasMonitor }) => {
      const name = setting.replace('=', '-');
      const module = hasMonitor
        ? folder.file(`${name}.ts`, withMonitor(readFileSync(join(root, file), 'utf8')))
        : file;
      const [runFile, html] = [folder.file('run.jsonl', ''), folder.file('page.html', '')];
      const checked = await counterpoint(['check', module, '--set', setting, '--trace', runFile]);
      expect(checked.code, checked.err).toBe(1);
      const explored = await counterpoint(['explore', runFile, '--out', html]);
      expect(explored.code, explored.err).toBe(0);

      const problems: string[] = [];
      const page = await newPage(browser, problems);
      await page.goto(pathToFileURL(join(root, html)).href);
      expect(await page.locator('.violation h2').innerText()).toMatch(/^Violated: |stuck/i);
      await page.locator('.sentence').first().click();
      await page.getByRole('switch', { name: 'engine steps' }).check();
      await page.locator('#history').waitFor();
      expect((await page.getByText('watchdog').count()) > 0).toBe(hasMonitor);
      expect(problems).toEqual([]);
      await page.close();
    },
  );
});
