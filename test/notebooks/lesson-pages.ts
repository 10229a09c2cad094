/** Builds lessons and opens them in a browser. Shared by the all-lessons test and the per-lesson tests. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect } from 'vitest';
import { buildCourse, buildExplorers } from '../../notebooks/kit/site.ts';
import { writeFiles } from '../../src/cli/files/site-files.ts';
import { launchBrowser, newPage } from '../browser.ts';
import { hasTool } from '../prerequisites.ts';

const busy = "document.querySelector('[aria-busy=true], .observablehq--loading') !== null";

/**
 * Resolves when no element has been busy for four animation frames. The runtime marks the dependents of a control as
 * busy at most two frames after its change.
 */
export async function waitUntilIdle(page: Page): Promise<void> {
  const becomesBusy = `(async () => {
    for (let frames = 0; frames < 4; frames++) {
      await new Promise(requestAnimationFrame);
      if (${busy}) return true;
    }
    return false;
  })()`;
  while (await page.evaluate(becomesBusy))
    await page.waitForFunction(`!(${busy})`, undefined, { polling: 100 });
}

export interface OpenLesson {
  readonly page: Page;
  /** Reads from the page once every cell is up to date with the controls. */
  readonly read: <T>(reader: () => Promise<T>) => Promise<T>;
  /** The whole text of the page, once every cell is up to date. */
  readonly text: () => Promise<string>;
  /** Closes the page, and fails if it had an error or made a network request. */
  readonly close: () => Promise<void>;
}

interface PageOptions {
  /** Whether experiments stay hidden until the reader makes a prediction. */
  readonly isCovered?: boolean;
  readonly width?: number;
  readonly colorScheme?: 'light' | 'dark';
}

/** Opens a lesson and waits until all of its cells have run. */
export type OpenPage = (name: string, pageOptions?: PageOptions) => Promise<OpenLesson>;

/**
 * A test suite over the pages of these lessons, reported as skipped without a browser. Runs of the `explored` systems
 * open in the explorer.
 */
export function describeLessons(
  names: readonly string[],
  suite: (open: OpenPage) => void,
  explored: readonly string[] = [],
): void {
  describe.runIf(hasTool('chromium'))(names.length === 1 ? `${names[0]}` : 'lessons', () => {
    const folder = mkdtempSync(join(tmpdir(), 'lessons-'));
    let browser: Browser;

    beforeAll(async () => {
      await writeFiles(await buildCourse(names), folder);
      await writeFiles(await buildExplorers(explored), folder);
      browser = await launchBrowser();
    });
    afterAll(async () => {
      await browser.close();
      rmSync(folder, { recursive: true, force: true });
    });

    suite(async (name, { width = 1000, colorScheme = 'light', isCovered = false } = {}) => {
      const problems: string[] = [];
      const page = await newPage(browser, problems, {
        viewport: { width, height: 900 },
        colorScheme,
      });
      await page.goto(pathToFileURL(join(folder, `${name}.html`)).href);
      await page.locator('h1').first().waitFor();
      await waitUntilIdle(page);
      if (!isCovered)
        for (const button of await page.getByRole('button', { name: 'without a guess' }).all())
          await button.click();
      const read: OpenLesson['read'] = async (reader) => {
        await waitUntilIdle(page);
        return reader();
      };
      return {
        page,
        read,
        text: () => read(() => page.locator('main').innerText()),
        close: async () => {
          expect(await page.locator('.observablehq--error').allTextContents()).toEqual([]);
          expect(problems).toEqual([]);
          await page.close();
        },
      };
    });
  });
}
