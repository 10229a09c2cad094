/** Retries: which overload outlasts its cause, what ends it, and the checker's verdict on each rule. */
import { expect, test } from 'vitest';
import { liveView } from './live-view.ts';
import { expectSeedToMatter } from './seed.ts';
import { describeLesson } from './shared-page.ts';

const lesson = '09-retries';

describeLesson(lesson, (shared) => {
  test('the live queue keeps growing after its cause, unless retries are few', async () => {
    const { page, read } = await shared();
    const view = liveView(page, 'A queue fills during a retry storm');
    const queued = async () =>
      Number(/(\d+) queued/.exec(await view.panelOf('payments'))?.[1] ?? 0);
    expect(await view.stepTo(/^Wasted work/)).toContain('attempt 3 for customer 3');
    expect(await view.panelOf('shop')).toMatch(/open calls\s+attempt 3\s+c4/);
    const afterStall = await queued();
    expect(afterStall).toBeGreaterThan(10);
    expect(await view.stepTo(/first call for customer 16/)).not.toContain('is served');
    expect(await queued()).toBeGreaterThan(afterStall + 5);

    for (const remedy of ['once for ten calls', 'never']) {
      await page.getByRole('radio', { name: remedy, exact: true }).check();
      await read(() => view.stepTo(/Customer 18 is served/));
    }
  });

  test('the live breaker opens, probes in vain, rejects a healthy service, and closes', async () => {
    const { page, text } = await shared();
    const view = liveView(page, 'A circuit breaker opens and closes');
    for (const [sentence, state] of [
      [/has counted 2 failures/, 'closed'],
      [/3 failures in a row: the breaker opens/, 'open'],
      [/as a probe/, 'half-open'],
      [/the breaker opens again/, 'open'],
      [/Payments is up, but the breaker does not know/, 'open'],
      [/The probe succeeds/, 'closed'],
    ] as const) {
      await view.stepTo(sentence);
      expect(await view.stateOf('shop')).toBe(`breaker ${state}`);
    }
    // It opens after 4.5 s, so customers 6 to 13 are rejected, and payments is back for the last three.
    await page.getByLabel('it stays open for (ms)').first().fill('8000');
    expect(await text()).toMatch(
      /3 of the 20 customers wait.*rejects 8 at once,\s+3 of them after/s,
    );
  });

  test('the controls decide whether the overload ends, and only fewer calls end it', async () => {
    const { page, read, text } = await shared();
    expect(await text()).toContain('the overload has outlived its cause');
    const rows = page.getByRole('row').filter({ hasText: /\d+ of \d+/ });
    expect(await read(() => rows.count())).toBe(5);
    const servedFractions = (await rows.allInnerTexts()).map((row) => {
      const [, served, requested] = /(\d+) of (\d+)/.exec(row) ?? [];
      return Number(served) / Number(requested);
    });
    // The table's rows are: the unchanged setting, longer backoffs, a retry budget, a circuit breaker, and
    // cancellation.
    expect(servedFractions).toEqual([0, 0, 1, 1, 1]);

    // With one attempt, 6 calls per second reach a service that can handle 10.
    await page.getByLabel('attempts at most', { exact: true }).nth(1).fill('1');
    expect(await text()).toContain('the overload is over');
    await page.getByLabel('attempts at most', { exact: true }).nth(1).fill('3');
    expect(await text()).toContain('18 calls a second');
    await page.getByLabel('customers a second').first().fill('3');
    expect(await text()).toContain('the overload is over');
    await page.getByLabel('it pauses for (ms)').first().fill('1000');
    expect(await text()).toContain('Payments works again after 11 seconds');
  });

  test('failures are those of the formula; jitter spreads the calls', async () => {
    const { page, read, text } = await shared();
    expect(await text()).toMatch(/requests that fail\s+\d\.\d %\s+2\.7 %/);
    await page.getByLabel('calls that fail (%)').first().fill('0');
    expect(await text()).toMatch(/calls for each request\s+1\.00\s+1\.00/);
    await page.getByLabel('attempts at most').first().fill('1');

    const lastColumnMs = async (jitter: string): Promise<number> =>
      Number(
        (await page.getByRole('row', { name: new RegExp(`^${jitter} \\d`) }).innerText()).replace(
          /,|.*\t| ms/g,
          '',
        ),
      );
    expect(await lastColumnMs('none')).toBeGreaterThan(3 * (await lastColumnMs('full')));
    await page.getByLabel('customers at once').first().fill('10');
    expect(await read(() => lastColumnMs('none'))).toBeLessThan(1000);
  });

  test('a bulkhead protects checkout, and only a fallback survives a correlated outage', async () => {
    const { page, read } = await shared();
    const numbers = async (row: RegExp): Promise<number[]> => {
      const text = await page.getByRole('row', { name: row }).innerText();
      return (text.match(/\d+/g) ?? []).map(Number);
    };
    const checkouts = async (row: RegExp) => (await numbers(row))[0];
    expect(await checkouts(/^no bulkhead/)).toBeLessThan(30);
    expect(await checkouts(/^a bulkhead/)).toBe(100);
    await page.getByLabel('open report queries at most').first().fill('30');
    expect(await read(() => checkouts(/^a bulkhead/))).toBeLessThan(50);

    const [full = 0, , errors = 0] = await numbers(/^timeout only/);
    expect(errors).toBeGreaterThan(0);
    expect(await numbers(/^fallback/)).toEqual([full, errors, 0]);
    expect(await numbers(/^failover \d/)).toEqual([full + errors, 0, 0]);
    await page.getByLabel('the standby is down too').check();
    expect(await read(async () => (await numbers(/^failover \d/))[2])).toBeGreaterThan(0);
    expect((await numbers(/^failover, then/))[2]).toBe(0);
  });

  test('disabling a rule violates the corresponding property', async () => {
    const { page, read, text } = await shared();
    const violated = (): Promise<string[]> =>
      page.locator('tr:has(.violated) td:first-child').allInnerTexts();
    expect(await violated()).toEqual([]);
    for (const [index, property] of [
      [1, 'one effect a key'],
      [2, 'attempts are bounded'],
      [3, 'the breaker lets calls through'],
    ] as const) {
      await page.getByLabel('the rule to remove').selectOption({ index });
      expect(await read(violated)).toEqual([property]);
      expect(await text()).toContain('What goes wrong');
    }
  });

  test('the seed changes the run', async () => {
    await expectSeedToMatter(await shared());
  });
});
