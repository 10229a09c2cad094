/**
 * Workflows: the highlighted states follow the run, and the checker finds workflows that are unsound or leave partial
 * effects.
 */
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { waitUntilIdle } from '../lesson-pages.ts';
import { liveView } from './live-view.ts';
import { describeLesson } from './shared-page.ts';

const lesson = '07-workflows';

describeLesson(lesson, (shared) => {
  test('the live saga undoes its steps in reverse order, and only those that were done', async () => {
    const { page, read } = await shared();
    const view = liveView(page, 'An order and its compensation');
    await page.getByRole('radio', { name: 'the carrier' }).check();
    expect(await read(() => view.stepTo(/courier rejects book: no-van/))).toContain(
      'stock.price and courier.quote in parallel',
    );
    expect(await view.panelOf('payments')).toContain('charged 215');
    expect(await view.panelOf('stock')).toContain('free 2');
    expect(await view.stepTo(/its order has failed/)).toMatch(
      /compensates: it calls payments\.refund.*compensates: it calls stock\.release/s,
    );
    expect(await view.panelOf('payments')).toContain('charged 0');
    expect(await view.panelOf('stock')).toContain('free 3');

    await page.getByRole('radio', { name: 'pen' }).first().check();
    await page.getByRole('radio', { name: 'payments', exact: true }).check();
    const declined = await read(() => view.stepTo(/its order has failed: declined/));
    expect(declined).toMatch(/post\.quote.*stock\.release/s);
    expect(declined).not.toMatch(/courier|refund/);
    await page.getByRole('radio', { name: 'nobody' }).check();
    await read(() => view.playTo(/its order has succeeded/));
  });

  test('a compensation that meets a crashed service is sent again', async () => {
    const { page, read } = await shared();
    const view = liveView(page, 'An order and its compensation');
    await page.getByRole('radio', { name: 'the carrier' }).check();
    await read(() => view.stepTo(/it calls payments\.refund/));
    await view.press('Crash payments');
    await view.stepTo(/sends the call again with the same key/);
    await view.press('Restart payments');
    await view.stepTo(/its order has failed/);
    expect(await view.panelOf('payments')).toContain('charged 0');
  });

  test('the statechart follows the order, and services decide how it ends', async () => {
    const { page, read, text } = await shared();
    const workflow = page.getByLabel('the workflow', { exact: true }).first();
    /** The names of the highlighted states, which have a thick border. A final state has a second one inside it. */
    const highlighted = (): Promise<string[]> =>
      page
        .locator('.statechart :is(rect[stroke-width="3"], rect[stroke-width="3"] + rect) + text')
        .evaluateAll((names) => names.map(({ textContent }) => String(textContent)));
    expect(await read(highlighted)).toEqual(['stock']);
    await page.getByLabel('moment of the order').first().fill('4');
    expect(await read(highlighted)).toEqual(['completed']);
    expect(await text()).toMatch(
      /The order succeeds, and the customer gets the response after 120 ms/,
    );

    await workflow.selectOption({ label: 'in parallel' });
    expect(await read(highlighted)).toEqual(['stock', 'payments']);
    await page.getByLabel('declines every call').check();
    expect(await text()).toMatch(/The order fails.*Cancelled calls: 1/);
    await workflow.selectOption({ label: 'up to three attempts' });
    expect(await text()).toContain('The order fails');
    await page.getByLabel('declines the first call').check();
    expect(await text()).toContain('The order succeeds');

    await workflow.selectOption({ label: 'a timeout: a race against a wait' });
    expect(await text()).toContain('The order fails (declined)');
    await page.getByLabel('is slow').check();
    // The wait takes 60 ms, and the customer's two messages 5 ms each.
    expect(await text()).toMatch(/The order fails \(timeout\).* after 70 ms\. Cancelled calls: 1/);
    await page.getByRole('radio', { name: 'succeeds' }).check();
    expect(await text()).toContain('The order succeeds');

    await workflow.selectOption({ label: 'a conditional: valuables go by courier' });
    expect(await read(highlighted)).toEqual(['post']);
    await page.getByRole('radio', { name: 'watch' }).last().check();
    expect(await read(highlighted)).toEqual(['courier']);

    await workflow.selectOption({ label: 'a race: the faster carrier' });
    expect(await text()).toContain('gets the response after 50 ms');
    await page.getByLabel('the courier takes (ms)').first().fill('70');
    // The post takes 50 ms, and the four messages 5 ms each.
    expect(await text()).toContain('gets the response after 70 ms');
  });

  test('unsound workflows are found, and those that leave something half done', async () => {
    const { page, text } = await shared();
    /** The violated properties in the page's verdict table with this index. */
    const violated = (tableIndex: number): Promise<string[]> =>
      page
        .locator('table:has-text("verdict")')
        .nth(tableIndex)
        .locator('tr:has(.violated) td:first-child')
        .allInnerTexts();
    await chooseEach(
      page,
      1,
      [
        [],
        [],
        ['courier is reachable'],
        ...Array.from({ length: 4 }, () => []),
        ['payments is reachable'],
        ['release is reachable'],
      ],
      () => violated(0),
    );
    expect(await text()).toContain('In this check, release is never called.');
    const stockProperty = 'an order that failed leaves the stock as it was';
    await chooseEach(page, 2, [[stockProperty], [], [stockProperty]], () => violated(1));
    expect(await text()).toContain('An order fails and changes the stock');
  });
});

/** Selects each option of a dropdown in turn, and compares the violated properties with `expected`. */
async function chooseEach(
  page: Page,
  selectIndex: number,
  expected: readonly (readonly string[])[],
  readViolated: () => Promise<string[]>,
): Promise<void> {
  const select = page.getByLabel('the workflow', { exact: true }).nth(selectIndex);
  expect(await select.locator('option').count()).toBe(expected.length);
  for (const [index, names] of expected.entries()) {
    await select.selectOption({ index });
    await waitUntilIdle(page);
    expect(await readViolated()).toEqual(names);
  }
}
