/** Alerts: when a rule fires, what its wait costs, and which incident it never reports. */
import { expect, test } from 'vitest';
import { describeLessons, patience } from '../lesson-pages.ts';

const lesson = '10-monitoring';

describeLessons([lesson], (open) => {
  test('the wait of a rule delays its alert, and silences short failures', async () => {
    const { page, text, close } = await open(lesson);
    const radio = (name: string, nth = 0) =>
      page.getByRole('radio', { name, exact: true }).nth(nth);
    await expect.poll(text, patience).toMatch(/to the alert: 1 min 30 s\..*for nothing: 1\./);
    // The first three choices are windows, the others are waits.
    await radio('2m', 1).check();
    await expect.poll(text, patience).toMatch(/to the alert: 2 min 30 s\..*for nothing: 0\./);
    await radio('5m', 0).check();
    await expect.poll(text, patience).toMatch(/to the alert: 3 min\..*for nothing: 0\./);
    await page.getByLabel('share of failures above (%)').first().fill('90');
    await expect.poll(text, patience).not.toContain('to the alert: 3 min.');
    await close();
  });

  test('an outage in pieces is never reported by some rules, a slow one not as failures', async () => {
    const { page, text, close } = await open(lesson);
    const row = (name: string | RegExp): Promise<string> =>
      page.getByRole('row', { name }).first().innerText();
    await expect.poll(() => row(/^2m/), patience).not.toContain('never');
    await page.locator('select').selectOption({ index: 2 });
    await expect.poll(() => row(/^2m/), patience).toMatch(/^2m\s+never.*min/);
    await page.locator('select').selectOption({ index: 1 });
    await expect.poll(() => row(/^a node does not/), patience).toContain('never');
    expect(await row(/^requests are slow/)).toContain('min');
    await page.locator('select').selectOption({ index: 0 });
    await expect.poll(text, patience).toContain('for nothing: 1.');
    await page.getByLabel('short failure before (s)').first().fill('0');
    await expect.poll(text, patience).toContain('for nothing: 0.');
    expect(await row(/^cusum/)).toMatch(/ s\s+0$/);
    await close();
  });
});
