/** A bad network: four causes of a timeout, and a bank that must deduplicate requests, even across crashes. */
import { expect, test } from 'vitest';
import { pollOptions } from '../../browser.ts';
import { describeLesson } from './shared-page.ts';

describeLesson('01-bad-network', (shared, open) => {
  test('the experiment comes after the prediction, and the response says whether it was right', async () => {
    const { page, read, close } = await open('01-bad-network', { isCovered: true });
    const control = page.getByLabel('what happens');
    expect(await read(() => control.isVisible())).toBe(false);
    const laterSection = page.getByText('If the bank recovers its state from the disk');
    const notices = page.locator('.withheld-notice');
    expect(await page.getByRole('heading', { name: 'Is it safe in every case?' }).isVisible()).toBe(
      true,
    );
    expect(await page.locator('main').innerText()).not.toMatch(
      /charged more than once|pay(s|ing) twice/,
    );
    await notices.nth(1).getByRole('button', { name: 'Show it anyway' }).click();
    expect([await laterSection.isVisible(), await control.isVisible()]).toEqual([true, false]);
    await notices.first().getByRole('button', { name: 'Go to the prediction' }).click();
    const form = page.locator('.prediction');
    expect(await form.locator('input:focus').count()).toBe(1);
    await form.getByLabel('once').check();
    expect(await form.innerText()).toMatch(/No, the answer is:\s+twice\./);
    expect(await control.isVisible()).toBe(true);
    expect(await notices.count()).toBe(0);
    await form.getByLabel('twice').check();
    expect(await form.innerText()).toContain('Yes, the answer is:');
    await close();
  });

  test('a run of a system that only the lesson has opens in the explorer, at its end', async () => {
    const { page } = await shared();
    await page.getByRole('button', { name: 'Step through this run' }).last().click();
    const explorer = page.frameLocator('dialog iframe');
    const position = () => explorer.locator('#position').innerText();
    await expect.poll(position, pollOptions).toMatch(/step (\d+) of \1$/);
    expect(await explorer.locator('#ending').innerText()).toMatch(/^Violated: charged once\./);
    const end = await position();
    await explorer.getByRole('button', { name: 'Previous step' }).click();
    await expect.poll(position, pollOptions).not.toBe(end);
    await page.getByRole('button', { name: 'Back to the lesson' }).click();
    await page.locator('dialog').waitFor({ state: 'detached' });
  });

  test('every control changes what it should', async () => {
    const { page, read, text } = await shared();
    expect(await text()).toContain('Charges in the log of the bank: 2');
    await page.getByLabel('what happens').selectOption('the request is lost');
    expect(await text()).toContain('Charges in the log of the bank: 1');

    expect(await text()).toContain('With a timeout of 50 ms, 100 % of the customers');
    await page.getByLabel('messages lost, %').first().fill('60');
    expect(await text()).not.toContain('with 500 ms 0 %');
    await page.getByLabel('the bank deduplicates requests').first().check();
    expect(await text()).toContain('With a timeout of 50 ms, 0 % of the customers');

    const verdicts = () => page.locator('td .violated, td .holds').allInnerTexts();
    expect(await verdicts()).toEqual(['violated']);
    await page.getByLabel('it recovers from its disk').check();
    expect(await read(verdicts)).toEqual(['holds', 'holds']);
    await page.getByLabel('the bank deduplicates requests').last().uncheck();
    expect(await read(verdicts)).toEqual(['violated']);
    await page.getByLabel('crashes at most', { exact: true }).first().fill('0');
    expect(await text()).toMatch(/Bounds\s+no crash/);
  });
});
