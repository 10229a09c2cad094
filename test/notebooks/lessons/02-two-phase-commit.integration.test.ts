/** Two-phase commit: the page shows the checker's results, and its controls change them. */
import { expect, test } from 'vitest';
import { check } from '../../../src/index.ts';
import { twoPhaseCommit } from '../../../src/protocols/index.ts';
import { pollOptions } from '../../browser.ts';
import { describeLesson, type SharedPage } from './shared-page.ts';

const suite = (shared: SharedPage): void => {
  test("the counts match the checker's, and the controls change them", async () => {
    const { page, read, text } = await shared();
    const { distinct } = check(twoPhaseCommit, {
      parameters: { participants: 1 },
      scope: { crashes: 1, loss: true, duplication: false },
    });
    expect(await text()).toContain(`${distinct.toLocaleString('en')} distinct states`);
    expect(await text()).toContain('12 messages');

    await page.locator('input[type=number]').first().fill('5');
    expect(await text()).toContain('20 messages');
    expect(await read(() => page.locator('td .violated').count())).toBe(1);

    await page.locator('form select').selectOption({ index: 1 });
    expect(await read(() => page.locator('td .violated').count())).toBeGreaterThan(1);
    expect(await text()).toContain('What goes wrong');
  });

  test('votes, crash points and their switches decide how a run ends', async () => {
    const { page, text } = await shared();
    expect(await text()).toContain('With 3 participants it took 12 messages');
    // A participant that votes no aborts by itself: it gets no decision and sends no acknowledgement.
    await page.getByLabel('the last one no').check();
    expect(await text()).toContain('With 3 participants it took 10 messages');

    expect(await text()).toContain('The run ends blocked: p1, p2, p3 are in doubt');
    await page.getByRole('checkbox', { name: 'it restarts' }).check();
    expect(await text()).toContain('right after the first VOTE and restarts after 500 ms');
    expect(await text()).toContain('The run ends recovered');
    await page.getByRole('checkbox', { name: 'it restarts' }).uncheck();
    await page.getByLabel('participants', { exact: true }).first().fill('1');
    expect(await text()).toMatch(/With 1 participant it took \d+ messages and 1 forced write\./);
    await page.getByLabel('crash point').first().fill('16');
    expect(await text()).toContain('right after the first COMMIT and stays down');
    expect(await text()).toContain('The run ends blocked: p2, p3 are in doubt');
    await page.getByLabel('cooperative termination').check();
    expect(await text()).toContain('The run ends recovered');
  });

  test('the checker counts the states for the values of the controls', async () => {
    const { page, text } = await shared();
    await page.getByLabel('crashes at most').first().fill('0');
    for (const participants of [1, 2]) {
      await page.getByLabel('participants', { exact: true }).nth(1).fill(String(participants));
      const { distinct } = check(twoPhaseCommit, {
        parameters: { participants },
        scope: { crashes: 0, loss: true, duplication: false },
      });
      const states = `${distinct.toLocaleString('en')} distinct states.*\\sBounds\\s+no crash`;
      expect(await text()).toMatch(new RegExp(states));
      expect((await page.locator('.verdict-view').allInnerTexts()).join()).not.toContain('--scope');
    }
  });

  test('a run of the lesson opens in the explorer at its end', async () => {
    const { page } = await shared();
    const link = page.getByRole('link', { name: 'Step through this run' }).first();
    await expect.poll(() => link.getAttribute('href'), pollOptions).toContain('#run=');
    await link.click();
    await expect
      .poll(() => page.locator('#position').innerText(), pollOptions)
      .toMatch(/step (\d+) of \1$/);
    expect(await page.locator('#nodes').innerText()).toContain('coordinator');
  });
};

describeLesson('02-two-phase-commit', suite);
