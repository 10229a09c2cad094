/** Alerts: when a rule fires, how its `for` duration delays it, and which incident it misses. */
import { expect, test } from 'vitest';
import { liveView } from './live-view.ts';
import { expectSeedToMatter } from './seed.ts';
import { describeLesson } from './shared-page.ts';

const lesson = '10-monitoring';

describeLesson(lesson, (shared) => {
  test('the live alert is pending for a minute, fires and is resolved; after a short outage it only is pending', async () => {
    const { page, read } = await shared();
    const view = liveView(page, 'An alert goes from pending to firing');
    for (const [sentence, state] of [
      [/^At 1:15 the error ratio is 25 %/, 'inactive'],
      [/^At 1:30 the error ratio is 50 %.* is pending/, 'pending'],
      [/^At 2:15 .* pending for 45 s/, 'pending'],
      [/^At 2:30 .* the alert fires/, 'firing'],
      [/^At 3:45 .* the alert is resolved/, 'inactive'],
    ] as const) {
      await view.stepTo(sentence);
      expect(await view.stateOf('monitor')).toBe(`alert ${state}`);
    }
    await page.getByLabel('payments is down for (s)').first().fill('30');
    expect(await read(() => view.stepTo(/nobody was paged/))).not.toContain('fires');
    await page.getByRole('radio', { name: '0s' }).first().check();
    await read(() => view.stepTo(/^At 1:30 .* the alert fires/));
    await view.press('Go to start');
    await view.press('Isolate monitor');
    expect(await view.stepTo(/^At 3:00 the error ratio has no data/)).not.toContain('fires');
  });

  test("a rule's pending period delays its alert, and suppresses short failures", async () => {
    const { page, text } = await shared();
    const radio = (name: string, nth = 0) =>
      page.getByRole('radio', { name, exact: true }).nth(nth);
    expect(await text()).toMatch(/to the alert: 1 min 30 s\..*False alarms before it: 1\./);
    // The first three radio buttons select the window, and the others the `for` duration.
    await radio('2m', 1).check();
    expect(await text()).toMatch(/to the alert: 2 min 30 s\..*False alarms before it: 0\./);
    await radio('5m', 0).check();
    expect(await text()).toMatch(/to the alert: 3 min\..*False alarms before it: 0\./);
    await page.getByLabel('error ratio above (%)').first().fill('90');
    expect(await text()).not.toContain('to the alert: 3 min.');
    // 3 % of the calls fail on a good day.
    await page.getByLabel('error ratio above (%)').first().fill('1');
    expect(await text()).toContain('to the alert: already firing.');
  });

  test('some rules never detect an intermittent outage, and a slowdown is not reported as failures', async () => {
    const { page, read, text } = await shared();
    const row = (name: string | RegExp): Promise<string> =>
      page.getByRole('row', { name }).first().innerText();
    expect(await read(() => row(/^2m/))).not.toContain('never');
    await page.getByLabel('the incident', { exact: true }).selectOption({ index: 2 });
    expect(await read(() => row(/^2m/))).toMatch(/^2m\s+never.*min/);
    await page.getByLabel('the incident', { exact: true }).selectOption({ index: 1 });
    expect(await text()).not.toContain('to the alert: 1 min 30 s.');
    // The last two columns are the rules on latency and on scrapes.
    expect(await row(/^slow/)).toMatch(/min[^\t]*\tnever$/);
    await page.getByLabel('the incident', { exact: true }).selectOption({ index: 0 });
    expect(await text()).toContain('False alarms before it: 1.');
    await page.getByLabel('brief outage before (s)').first().fill('0');
    expect(await text()).toContain('False alarms before it: 0.');
    expect(await row(/^cusum/)).toMatch(/ s\s+0$/);
  });

  test('a failover recovers sooner, and `for` delays it', async () => {
    const { page, read } = await shared();
    const row = (name: RegExp): Promise<string> =>
      read(() => page.getByRole('row', { name }).first().innerText());
    const figures = async (name: RegExp) => ((await row(name)).match(/[\d.]+/g) ?? []).map(Number);
    const [idle, acting] = [await figures(/^does nothing/), await figures(/^fails over/)];
    expect([idle[0], acting[0]]).toEqual([1.5, 1.5]);
    expect(acting[1]).toBeLessThan((idle[1] as number) - 4);
    await page.getByRole('radio', { name: '3s', exact: true }).check();
    expect((await figures(/^fails over/)).slice(0, 2)).toEqual([3.5, (acting[1] as number) + 2]);
  });

  test('the seed changes the run', async () => {
    await expectSeedToMatter(await shared());
  });
});
