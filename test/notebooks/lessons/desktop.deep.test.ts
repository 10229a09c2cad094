/** The layout of every lesson on a wide screen. The tests of each lesson check it on a phone. */
import { expect, test } from 'vitest';
import { lessonNames } from '../../../notebooks/kit/course.ts';
import { describeLessons } from '../lesson-pages.ts';
import { layoutProblems } from './layout.ts';

describeLessons(lessonNames(), (open) => {
  test.each(lessonNames())('%s', async (name) => {
    const { page, read, close } = await open(name, { width: 1280 });
    expect(await read(() => layoutProblems(page))).toEqual([]);
    await close();
  });
});
