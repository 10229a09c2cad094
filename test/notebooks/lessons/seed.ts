/** Each seed gives a different run: moving its slider changes the page, and moving it back restores the page. */
import { expect } from 'vitest';
import type { OpenLesson } from '../lesson-pages.ts';

export async function expectSeedToMatter({ page, read }: Omit<OpenLesson, 'close'>): Promise<void> {
  // Includes the labels of pictures and the text that can be edited.
  const content = async (): Promise<string> => {
    const areas = await page.locator('textarea').all();
    const edited = await Promise.all(areas.map((area) => area.inputValue()));
    // An editor renders only the lines that are in view.
    const cells = await page.locator('.observablehq--cell:not(:has(.editor))').allTextContents();
    return [...cells, ...edited].join('\n');
  };
  const seed = page.getByLabel(/^seed/).first();
  const first = await read(content);
  await seed.fill('7');
  expect(await read(content)).not.toBe(first);
  await seed.fill('1');
  expect(await read(content)).toBe(first);
}
