/** The cluster view in a real browser, on the single-file explorer page. The tests drive the page's clock. */
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { launchBrowser, newPage, pollOptions } from '../browser.ts';
import { counterpoint, folderWith } from '../cli/terminal.ts';
import { hasTool } from '../prerequisites.ts';

const press = (page: Page, name: string) =>
  page.getByRole('button', { name, exact: true }).first().click();
const nodesIn = (page: Page, state: string) => page.locator(`.stage [data-state="${state}"]`);
const status = (page: Page) => page.locator('.view .status').innerText();
const committed = (page: Page, server: string) =>
  page.locator(`[data-row=${server}] .cell:not(.pending) span`).allTextContents();
const nodesText = (page: Page) => page.locator('.view .nodes').innerText();

const lockCount = (page: Page) => page.locator('[data-field=locks]').count();

/** Ten animation frames of Playwright's clock. */
const sliceMs = 160;
const maxSlices = 100;

/** Starts playback at real-time speed, and advances the page's clock until the condition holds. */
async function playUntil(page: Page, condition: () => Promise<boolean>): Promise<void> {
  await page.getByLabel('Speed').selectOption({ label: 'real time' });
  if ((await page.locator('.play').innerText()) === 'Play') await press(page, 'Play');
  for (let slices = 0; !(await condition()); slices++) {
    expect(slices, await status(page)).toBeLessThan(maxSlices);
    await page.clock.runFor(sliceMs);
  }
}

const playUntilStatus = (page: Page, start: string) =>
  playUntil(page, async () => (await status(page)).startsWith(start));

/** Takes single steps until the condition holds. */
async function stepUntil(page: Page, condition: () => Promise<boolean>): Promise<void> {
  while (!(await condition())) {
    const before = await page.locator('#position').textContent();
    await press(page, 'Next step');
    await expect.poll(() => page.locator('#position').textContent(), pollOptions).not.toBe(before);
  }
}

describe.skipIf(!hasTool('chromium'))('the cluster view', () => {
  const folder = folderWith({});
  const errors: string[] = [];
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser.close();
    folder.remove();
  });

  async function openPage(
    url: string,
    options: Parameters<Browser['newPage']>[0] = {},
  ): Promise<Page> {
    const page = await newPage(browser, errors, options);
    // The clock is paused unless a test advances it, so each click lands at the same step of the run.
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(new Date('2100-01-01'));
    await page.goto(url);
    await page.locator('.stage').waitFor();
    return page;
  }

  async function explore(system: string, ...assignments: readonly string[]): Promise<string> {
    const line = ['explore', system, '--set', ...assignments, '--out', `${system}.html`];
    const file = folder.file(`${system}.html`);
    if (!existsSync(file)) expect((await counterpoint(line, { cwd: folder.path })).code).toBe(0);
    return pathToFileURL(file).href;
  }

  /** Expects the copied link to open a new page with the same nodes and the same status. */
  async function expectLinkToOpen(page: Page): Promise<void> {
    await press(page, 'Copy link');
    const url = await page.getByRole('link', { name: 'Link to this run' }).getAttribute('href');
    const fresh = await openPage(url ?? '');
    expect(await nodesText(fresh)).toBe(await nodesText(page));
    expect(await status(fresh)).toBe(await status(page));
    await fresh.close();
    expect(errors).toEqual([]);
  }

  test('Raft commits a command, survives the crash of its leader, converges, and is rewound', async () => {
    const page = await openPage(await explore('raft', 'commands=1'));
    await playUntilStatus(page, 'Settled');
    const leader = (await nodesIn(page, 'leader').getAttribute('data-node')) ?? '';
    expect(await committed(page, leader)).toEqual(['no-op', 'c1.1']);
    await page.locator(`.stage [data-node=${leader}]`).click();
    const successor = page.locator(`.stage [data-state=leader]:not([data-node=${leader}])`);
    await playUntil(page, async () => (await successor.count()) === 1);
    await press(page, 'Send request from c1');
    await press(page, `Restart ${leader}`);
    for (const server of ['s1', 's2', 's3']) {
      await playUntil(page, async () => (await committed(page, server)).length >= 4);
      expect(await committed(page, server)).toEqual(['no-op', 'c1.1', 'no-op', 'c1.2']);
    }
    await press(page, 'Pause');
    await expectLinkToOpen(page);

    const end = await nodesText(page);
    await page.getByLabel('Time', { exact: true }).fill('300000');
    await expect.poll(() => committed(page, leader), pollOptions).toEqual(['no-op']);
    expect(await nodesIn(page, 'leader').getAttribute('data-node')).toBe(leader);
    await press(page, 'Go to end');
    await expect.poll(() => nodesText(page), pollOptions).toBe(end);
    await page.close();
  });

  test('two-phase commit blocks while its coordinator is cut off, and ends when the links heal', async () => {
    const page = await openPage(await explore('two-phase-commit', 'votes=yes'));
    await stepUntil(page, async () => (await nodesIn(page, 'prepared').count()) === 3);
    await press(page, 'Isolate coordinator');
    await playUntil(page, async () => (await nodesIn(page, 'aborting').count()) === 1);
    expect(await status(page)).toMatch(/^Blocked: p1, p2, p3 are in doubt/);
    expect(await lockCount(page)).toBe(3);
    // One wall with two arms stands for all three cut links.
    expect(await page.locator('.stage .wall').count()).toBe(2);
    await expectLinkToOpen(page);
    await press(page, 'Heal all links');
    // The locks are held until a retransmission arrives.
    await expect.poll(() => status(page), pollOptions).toMatch(/^Not settled/);
    expect(await lockCount(page)).toBe(3);
    await playUntilStatus(page, 'Settled');
    expect(await lockCount(page)).toBe(0);
    expect(await nodesIn(page, 'aborted').count()).toBe(3);
    await page.close();
  });

  test('alone on its page has a header, plays by itself and again, and stays paused if the user says so', async () => {
    const page = await openPage(`${await explore('two-phase-commit', 'votes=yes')}#view=cluster`);
    for (const selector of ['.site-header', 'h1'])
      expect(await page.locator(selector).isVisible()).toBe(true);
    expect(await page.locator('#stepping').isVisible()).toBe(false);
    const playButton = () => page.locator('.play').innerText();
    await expect.poll(playButton, pollOptions).toBe('Pause');
    await playUntilStatus(page, 'Settled');
    for (let slices = 0; (await playButton()) === 'Pause'; slices++) {
      expect(slices).toBeLessThan(maxSlices);
      await page.clock.runFor(sliceMs);
    }
    await page.clock.fastForward(4000);
    await expect.poll(playButton, pollOptions).toBe('Pause');
    expect(await status(page)).toMatch(/^Not settled/);
    await press(page, 'Pause');
    await page.clock.fastForward(10_000);
    await press(page, 'Step by step');
    expect([await playButton(), await page.locator('#stepping').isVisible()]).toEqual([
      'Play',
      true,
    ]);
    await page.close();
  });

  test('three-phase commit diverges under a partition, and playback pauses there', async () => {
    const page = await openPage(await explore('three-phase-commit', 'votes=yes'));
    await stepUntil(page, async () => (await nodesIn(page, 'committable').count()) === 1);
    await press(
      page,
      `Isolate ${await nodesIn(page, 'uncertain').last().getAttribute('data-node')}`,
    );
    await playUntilStatus(page, 'Violated: AC1 agreement');
    await page.getByRole('button', { name: 'Play', exact: true }).waitFor();
    for (const state of ['committed', 'aborted'])
      expect(await nodesIn(page, state).count()).toBeGreaterThan(0);
    await expectLinkToOpen(page);
    await page.close();
  });

  test('is used by keyboard on a phone with reduced motion, and changes parameters and rules', async () => {
    const url = await explore('raft', 'commands=1');
    const page = await openPage(url, {
      viewport: { width: 400, height: 800 },
      reducedMotion: 'reduce',
    });
    await page.getByText('Scenario, parameters and rules').click();
    await page.getByLabel('servers').fill('0');
    await page.keyboard.press('Enter');
    await page.locator('.notice', { hasText: 'from 1 to 31' }).waitFor();
    await page.getByLabel('servers').fill('5');
    await page.keyboard.press('Enter');
    await page.locator('.stage [data-node=s5]').waitFor();
    await page.getByLabel('one-vote-per-term').uncheck();
    await page.getByText('(disabled: one-vote-per-term)').waitFor();
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(400);

    const messages = page.locator('.stage .message');
    await stepUntil(page, async () => (await messages.count()) === 4);
    const position = await messages.last().getAttribute('transform');
    await messages.first().press('Enter');
    await expect.poll(() => messages.count(), pollOptions).toBe(3);
    expect(await messages.last().getAttribute('transform')).toBe(position);
    await page.locator('[data-link="s1 s2"]').press('Enter');
    await page.locator('.link.cut').waitFor({ state: 'attached' });
    await page.locator('.stage [data-node=s2]').press(' ');
    await nodesIn(page, 'down').waitFor();
    await page.keyboard.press('ArrowLeft');
    await nodesIn(page, 'down').waitFor({ state: 'detached' });
    await expectLinkToOpen(page);
    await page.close();
  });
});
