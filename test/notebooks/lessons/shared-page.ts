/** Runs the tests of one lesson on one page, since opening it computes every experiment. */
import { afterAll, expect, test } from 'vitest';
import { valuesOf } from '../../../notebooks/kit/cells.ts';
import { textOf } from '../../../notebooks/kit/course.ts';
import { markdownHtml } from '../../../notebooks/kit/markdown.ts';
import { expectAccessible } from '../../accessibility.ts';
import { describeLessons, type OpenLesson, type OpenPage, waitUntilIdle } from '../lesson-pages.ts';
import { layoutProblems } from './layout.ts';

/** The page of the lesson, with every control at its initial value. */
export type SharedPage = () => Promise<Omit<OpenLesson, 'close'>>;

const controls = `[...document.querySelectorAll('main form[class*=inputs-]')]`;
const saveControls = `window.initialValues = ${controls}.map(({ value }) => value)`;
/** Resets the first changed control, if any. That may re-create later ones. */
const resetOneControl = `${controls}.some((control, index) => {
  if (control.value === window.initialValues[index]) return false;
  control.value = window.initialValues[index];
  return control.dispatchEvent(new Event('input', { bubbles: true }));
})`;

/** The text of each table, without the white space and the quotation marks that Markdown changes. */
const tablesIn = (root: string): string =>
  `[...${root}.querySelectorAll('table')].map((table) =>
    [...table.querySelectorAll('th, td')].map((cell) => cell.textContent.replace(/[\\s'"‘’“”]/g, '')).join('|'))`;

const phone = { width: 400, colorScheme: 'dark' } as const;

/**
 * The suite of a lesson, after the tests that every lesson must pass. `open` gives a page of its own.
 */
export function describeLesson(
  name: string,
  suite: (shared: SharedPage, open: OpenPage) => void,
): void {
  const tests = (open: OpenPage): void => {
    let lesson: OpenLesson | undefined;
    let address = '';
    const shared: SharedPage = async () => {
      if (lesson !== undefined && lesson.page.url() === address) {
        while (await lesson.page.evaluate(resetOneControl)) await waitUntilIdle(lesson.page);
        return lesson;
      }
      await lesson?.close();
      lesson = await open(name, phone);
      await lesson.read(async () => lesson?.page.evaluate(saveControls));
      address = lesson.page.url();
      return lesson;
    };
    afterAll(() => lesson?.close());

    test('the page shows the values that the file states', async () => {
      const { page } = await shared();
      const shown = await page.locator('main strong').allTextContents();
      const stated = valuesOf(textOf(`notebooks/${name}.md`)).map(({ text }) => text);
      expect(shown).toEqual(expect.arrayContaining(stated));
    });

    test('the page shows the tables that the file stores', async () => {
      const { page } = await shared();
      const stored = markdownHtml(textOf(`notebooks/${name}.md`));
      const parsed = `new DOMParser().parseFromString(${JSON.stringify(stored)}, 'text/html')`;
      const shown: string[] = await page.evaluate(tablesIn('document'));
      for (const table of await page.evaluate<string[]>(tablesIn(parsed)))
        expect(shown).toContain(table);
    });

    test('nothing is cut off or overlaps, and each control has an output beside it', async () => {
      expect(await layoutProblems((await shared()).page)).toEqual([]);
    });

    // This ends with the width and the colours of `phone`.
    test('axe-core finds nothing serious, in light and dark', async () => {
      await expectAccessible((await shared()).page);
    });

    suite(shared, open);
  };
  describeLessons([name], tests);
}
