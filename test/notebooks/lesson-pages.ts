/** Opens lessons in a browser. Shared by the all-lessons test and the per-lesson tests. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect } from 'vitest';
import { launchBrowser, newPage, overflowAt } from '../browser.ts';
import { hasTool } from '../prerequisites.ts';
import { builtSite } from './built-site.ts';

const busy = "document.querySelector('[aria-busy=true]') !== null";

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

/** Cells run when they come into view, and all of them before the page is printed. */
export async function runAllCells(page: Page): Promise<void> {
  await page.waitForFunction("document.readyState === 'complete' && !document.body.ariaBusy");
  await page.evaluate("dispatchEvent(new Event('beforeprint'))");
  await waitUntilIdle(page);
}

export interface OpenLesson {
  readonly page: Page;
  /** Reads from the page once every cell is up to date with the controls. */
  readonly read: <T>(reader: () => Promise<T>) => Promise<T>;
  /** The whole text of the page, once every cell is up to date. */
  readonly text: () => Promise<string>;
  /** Closes the page, and fails if it had an error, made a network request, or does not fit a phone. */
  readonly close: () => Promise<void>;
}

interface PageOptions {
  /** Whether experiments stay hidden until the reader makes a prediction. */
  readonly isCovered?: boolean;
  /** Whether cells run only when they come into view, as they do for a reader. */
  readonly isLazy?: boolean;
  readonly width?: number;
  readonly colorScheme?: 'light' | 'dark';
}

/** Opens a lesson and waits until all of its cells have run. */
export type OpenPage = (name: string, pageOptions?: PageOptions) => Promise<OpenLesson>;

/** A test suite over the pages of these lessons, reported as skipped without a browser. */
export function describeLessons(names: readonly string[], suite: (open: OpenPage) => void): void {
  describe.runIf(hasTool('chromium'))(names.length === 1 ? `${names[0]}` : 'lessons', () => {
    let folder: string;
    let browser: Browser;

    beforeAll(async () => {
      folder = await builtSite();
      browser = await launchBrowser();
    });
    afterAll(() => browser.close());

    suite(async (name, options = {}) => {
      const { width = 1000, colorScheme = 'light', isCovered = false, isLazy = false } = options;
      const problems: string[] = [];
      const page = await newPage(browser, problems, {
        viewport: { width, height: 900 },
        colorScheme,
      });
      await page.goto(pathToFileURL(join(folder, `${name}.html`)).href);
      await page.locator('h1').first().waitFor();
      await (isLazy ? waitUntilIdle(page) : runAllCells(page));
      // Skipping one prediction can reveal the next.
      const skip = page.getByRole('button', { name: 'without a guess' });
      while (!isCovered && (await skip.count()) > 0) await skip.first().click();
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
          expect(await overflowAt(page, 400), 'sideways scrolling on a phone').toBe(0);
          await page.close();
        },
      };
    });
  });
}
