/**
 * Checking: a manual run hits the bug only with specific timing, random tests hit it rarely, and the checker always
 * finds it.
 */
import { expect, test } from 'vitest';
import { describeLesson } from './shared-page.ts';

describeLesson('06-checking', (shared) => {
  test('every control changes what it should', async () => {
    const { page, read, text } = await shared();
    expect(await text()).toContain('The counter says 2');
    await page.getByLabel('the second comes after (ms)').first().fill('10');
    expect(await text()).toContain('The counter says 1');

    expect(await text()).toMatch(/within 10 ms, [1-9]\d* of 100 tests fail/);
    await page.getByLabel('tests', { exact: true }).first().fill('20');
    expect(await text()).toMatch(/within 10 ms, [1-9]\d* of 20 tests fail/);

    const violatedProperties = () => page.locator('td:has(+ td .violated)').allInnerTexts();
    expect(await violatedProperties()).toEqual(['nobody is missing']);
    await page.getByLabel('write only if nobody else has written').check();
    expect(await read(violatedProperties)).toEqual([]);
    await page.getByLabel('messages may be lost').check();
    expect(await read(violatedProperties)).toEqual(['everybody can be counted']);
    await page.getByLabel('messages may be lost').uncheck();
    await page.getByLabel('doors', { exact: true }).first().fill('3');
    expect(await text()).toContain('474 distinct states');
  });
});
