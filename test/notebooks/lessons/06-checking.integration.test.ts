/** Checking: the bug is found by hand at one moment, by few tests, and by the checker always. */
import { expect, test } from 'vitest';
import { describeLessons, patience } from '../lesson-pages.ts';

describeLessons(['06-checking'], (open) => {
  test('every control changes what it should', async () => {
    const { page, text, close } = await open('06-checking');
    await expect.poll(text, patience).toContain('The counter says 2');
    await page.getByLabel('the second comes after (ms)').first().fill('10');
    await expect.poll(text, patience).toContain('The counter says 1');

    await expect.poll(text, patience).toMatch(/within 10 ms, [1-9]\d* of 100 tests fail/);
    await page.getByLabel('tests', { exact: true }).first().fill('20');
    await expect.poll(text, patience).toMatch(/within 10 ms, [1-9]\d* of 20 tests fail/);

    const rows = () => page.locator('td:has(+ td .violated)').allInnerTexts();
    expect(await rows()).toEqual(['nobody is missing']);
    await page.getByLabel('write only if nobody else has written').check();
    await expect.poll(rows, patience).toEqual([]);
    await page.getByLabel('messages may be lost').check();
    await expect.poll(rows, patience).toEqual(['everybody can be counted']);
    await page.getByLabel('messages may be lost').uncheck();
    await page.getByLabel('doors', { exact: true }).first().fill('3');
    await expect.poll(text, patience).toContain('474 distinct states');
    await close();
  });
});
