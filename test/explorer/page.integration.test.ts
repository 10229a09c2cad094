/** The explorer in a real browser: the test steps two-phase commit into a blocked state, and then to a commit. */

import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type ExplorerServer, openFile, openSession, serve } from '../../src/explorer/index.ts';
import { check, run, runFileOf } from '../../src/index.ts';
import { nonBlockingQuestion, twoPhaseCommit } from '../../src/protocols/index.ts';
import { launchBrowser, newPage } from '../browser.ts';
import { hasTool } from '../prerequisites.ts';

const hasChromium = hasTool('chromium');

let browser: Browser;
const servers: ExplorerServer[] = [];
beforeAll(async () => {
  if (!hasChromium) return;
  browser = await launchBrowser();
});
afterAll(async () => {
  await browser?.close();
  for (const server of servers) await server.close();
});

/**
 * Serves the session and opens its page. `errors` collects page errors and blocked resources, for the test to assert
 * on.
 */
async function openPage(
  session: ReturnType<typeof openSession>,
  width = 1280,
): Promise<{ readonly page: Page; readonly errors: string[] }> {
  const server = await serve(session);
  servers.push(server);
  const errors: string[] = [];
  const page = await newPage(browser, errors, { viewport: { width, height: 900 } });
  await page.goto(server.url);
  await page.getByText('step 0 of').waitFor();
  return { page, errors };
}

const waitForPosition = (page: Page, text: string): Promise<void> =>
  page.locator('#position', { hasText: text }).waitFor();

/** Clicks the first decision with that label, and waits until the step has been taken. */
async function choose(page: Page, label: string | RegExp): Promise<void> {
  const before = await page.locator('#position').textContent();
  await page
    .locator('.group:not(.fault) .offer, .fault[open] .offer', { hasText: label })
    .first()
    .click();
  // Wait with a locator, because waitForFunction evaluates a string in the page, which the content security policy
  // forbids.
  const step = Number(/^step (\d+)/.exec(before ?? '')?.[1]) + 1;
  await waitForPosition(page, `step ${step} of ${step}`);
}

/** Waits for the diagram of the step that is shown. */
const waitForDiagram = (page: Page) => page.locator('#drawing:not([aria-busy])').waitFor();

const node = (page: Page, id: string) => page.locator(`#nodes [data-node="${id}"]`);

describe.skipIf(!hasChromium)('the page', () => {
  test('blocks two-phase commit by hand, goes back, and commits instead', async () => {
    const { page, errors } = await openPage(
      openSession(twoPhaseCommit, { parameters: { participants: 2, votes: 'yes' } }),
    );
    await choose(page, 'coordinator starts the request BEGIN');
    for (const participant of ['p1', 'p2'])
      await choose(page, `${participant} receives PREPARE from coordinator`);
    for (const participant of ['p1', 'p2']) await choose(page, `${participant} chooses CAN_COMMIT`);
    await node(page, 'p1').getByText('waiting for its disk').waitFor();
    for (const participant of ['p1', 'p2'])
      await choose(page, `${participant}: the write of prepared completes`);
    for (const participant of ['p1', 'p2'])
      await choose(page, `coordinator receives VOTE (yes) from ${participant}`);
    await node(page, 'coordinator').getByText('waiting for its disk').waitFor();
    await choose(page, /^coordinator crashes$/);
    await node(page, 'coordinator').getByText('down', { exact: true }).waitFor();
    expect(await page.locator('#ending').textContent()).toBe(
      'Blocked: p1, p2 are in doubt and the coordinator is down.',
    );

    await page.getByRole('button', { name: 'Previous step' }).click();
    await waitForPosition(page, 'step 9 of 10');
    await page.locator('#run-on').click();
    await page.locator('#ending', { hasText: 'Settled: nothing is left to wait for.' }).waitFor();
    for (const participant of ['p1', 'p2'])
      expect(await node(page, participant).locator('.value').textContent()).toBe('committed');
    expect(await page.locator('[data-property="AC1 agreement"]').textContent()).toContain('holds');
    expect(await page.locator('#story-text').textContent()).toContain('coordinator invokes BEGIN');
    await waitForDiagram(page);
    expect(await page.evaluate("document.getElementById('picture').naturalHeight")).toBeGreaterThan(
      300,
    );
    expect(errors).toEqual([]);
    await page.close();
  });

  test('is used by keyboard alone', async () => {
    const { page, errors } = await openPage(openSession(twoPhaseCommit));
    await page.keyboard.press('1');
    await waitForPosition(page, 'step 1 of 1');
    await page.keyboard.press('ArrowLeft');
    await waitForPosition(page, 'step 0 of 1');
    await page.keyboard.press('ArrowRight');
    await waitForPosition(page, 'step 1 of 1');
    await page.keyboard.press('r');
    await waitForPosition(page, 'step 2 of 2');
    await page.keyboard.press('Home');
    await waitForPosition(page, 'step 0 of 2');
    await page.keyboard.press('End');
    await waitForPosition(page, 'step 2 of 2');
    await page.keyboard.press('n');
    expect(await page.evaluate('document.activeElement.id')).toBe('next-heading');
    await page.keyboard.press('Tab');
    expect(await page.evaluate('document.activeElement.className')).toContain('offer');
    await page.keyboard.press('Enter');
    await waitForPosition(page, 'step 3 of 3');
    expect(await page.evaluate('document.activeElement.id')).toBe('next-heading');
    expect(errors).toEqual([]);
    await page.close();
  });

  test('marks the live state in the statechart of a node, and moves the mark with each step', async () => {
    const { page, errors } = await openPage(openSession(twoPhaseCommit));
    const live = () =>
      page.evaluate(
        `[...document.querySelectorAll('#chart .live')].map((one) => one.getAttribute('data-state'))`,
      );
    expect(await page.locator('#machine').isVisible()).toBe(false);
    await node(page, 'coordinator').getByRole('button', { name: 'Statechart' }).click();
    await page.getByText('coordinator is in idle.').waitFor();
    expect(await live()).toEqual(['coordinator.idle']);
    await page.keyboard.press('1');
    await page.getByText('coordinator is in collecting.').waitFor();
    expect(await live()).toEqual(['coordinator.collecting']);
    await choose(page, /^coordinator crashes$/);
    await page.getByText('coordinator is not running.').waitFor();
    expect(await live()).toEqual([]);
    expect(errors).toEqual([]);
    await page.close();
  });

  test('has one set of controls, goes to any step with them, and shows the diagram larger', async () => {
    const { page, errors } = await openPage(openSession(twoPhaseCommit));
    await page.locator('#run-on').click();
    await page.locator('#ending', { hasText: /^Settled: nothing/ }).waitFor();
    expect(await page.getByRole('slider').count()).toBe(1);
    await page.getByRole('button', { name: 'Go to start' }).click();
    await waitForPosition(page, 'step 0 of');
    for (const step of [1, 2, 3]) {
      await page.getByRole('button', { name: 'Next step' }).click();
      await waitForPosition(page, `step ${step} of`);
    }
    await waitForDiagram(page);
    const width = () => page.evaluate("document.getElementById('picture').clientWidth");
    const before = (await width()) as number;
    await page.locator('#larger').click();
    expect(await width()).toBeGreaterThan(before * 1.2);
    expect(errors).toEqual([]);
    await page.close();
  });

  test('jumps to the step that is clicked in the diagram', async () => {
    const { page, errors } = await openPage(openSession(twoPhaseCommit));
    await page.locator('#run-on').click();
    await page.locator('#ending', { hasText: /^Settled: nothing/ }).waitFor();
    await waitForDiagram(page);
    const response = await page.request.get(new URL('/moments', page.url()).href);
    const [, , third] = (await response.json()) as { readonly y: number; readonly step: number }[];
    const scale = (await page.evaluate(
      'document.getElementById("picture").clientHeight / document.getElementById("picture").naturalHeight',
    )) as number;
    expect(third?.step).toBeGreaterThan(0);
    const at = { x: 60, y: ((third?.y ?? 0) + 3) * scale };
    await page.locator('#picture').click({ position: at });
    await waitForPosition(page, `step ${third?.step} of`);
    expect(errors).toEqual([]);
    await page.close();
  });

  test('walks a run file, leaves its path and returns to it', async () => {
    const scenario = 'coordinator-crash';
    const recorded = run(twoPhaseCommit, { seed: 1, scenario, trace: true });
    const { page, errors } = await openPage(openFile(twoPhaseCommit, runFileOf(recorded)));
    await page.getByText('On the path of a recorded run').waitFor();
    await page.locator('.ahead').click();
    await waitForPosition(page, 'step 1 of');
    await choose(page, 'p1 crashes');
    await page.getByText('This path left the file’s path after step 1.').waitFor();
    await page.getByRole('button', { name: 'Back to the file’s path' }).click();
    await waitForPosition(page, `step 1 of ${recorded.trace.length}`);
    expect(errors).toEqual([]);
    await page.close();
  });

  test('shows a liveness violation at the end of its counterexample', async () => {
    const { properties } = check(nonBlockingQuestion, { parameters: { participants: 1 } });
    const file = properties.find(({ name }) => name === 'non-blocking')?.counterexample;
    if (file === undefined || !('header' in file)) throw new Error('expected a counterexample');
    const { page } = await openPage(openFile(nonBlockingQuestion, file));
    await page.getByRole('button', { name: 'Go to end' }).click();
    await waitForPosition(page, `step ${file.decisions.length} of`);
    await page.getByText('decisions, for the property “non-blocking”.').waitFor();
    expect(await page.locator('#ending').textContent()).toMatch(
      /^Violated: non-blocking\.( Blocked: .*)?$/,
    );
    expect(await page.locator('[data-property=non-blocking] .status').textContent()).toBe(
      'violated',
    );
    await page.close();
  });

  test.each([390, 760, 1280])('does not scroll sideways at %d px', async (width) => {
    const { page, errors } = await openPage(openSession(twoPhaseCommit), width);
    await page.locator('#run-on').click();
    await page.locator('#ending', { hasText: /^Settled: nothing/ }).waitFor();
    await page.locator('.group.fault > summary').first().click();
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width);
    expect(errors).toEqual([]);
    await page.close();
  });

  test('hides faults when they are switched off, and reports a server that no longer responds', async () => {
    const { page } = await openPage(openSession(twoPhaseCommit));
    expect(await page.locator('.group.fault').count()).toBeGreaterThan(1);
    await page.getByLabel('show faults').uncheck();
    await page.locator('.group.fault').first().waitFor({ state: 'detached' });
    await servers.at(-1)?.close();
    await page.locator('#random').click();
    await page.locator('#error').getByText('The explorer is not responding').waitFor();
    await page.close();
  });
});
