/** A student solves the saga lab in the editor of its page. */
import { expect, test } from 'vitest';
import { textOf } from '../../notebooks/kit/course.ts';
import { pollOptions } from '../browser.ts';
import { describeLessons } from '../notebooks/lesson-pages.ts';

describeLessons(['lab-4'], (open) => {
  test('the starter file gets a counterexample, and the solution full marks', async () => {
    const { page, text, close } = await open('lab-4', { width: 1280 });
    const gradeIs = async (points: string) => {
      await page.getByRole('button', { name: 'Grade', exact: true }).click();
      await expect.poll(() => page.locator('.editor-status').innerText(), pollOptions).toBe(points);
    };
    await gradeIs('0 of 10 points');
    expect(await text()).toContain('"all or nothing" is violated.');
    await page.locator('.cluster-view [data-node=stock]').first().waitFor();

    await page.locator('.cm-content').click();
    await page.keyboard.press('ControlOrMeta+a');
    await page.keyboard.insertText(textOf('test/labs/solutions/4-saga.ts'));
    await gradeIs('10 of 10 points');
    await close();
  });
});
