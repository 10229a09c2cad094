/** `counterpoint/views` in an empty page, bundled by esbuild with the renderers. */
import { build } from 'esbuild';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { clusterView } from '../../src/explorer/browser/views/index.ts';
import { twoPhaseCommit } from '../../src/protocols/index.ts';
import { launchBrowser, newPage, overflowAt, pollOptions } from '../browser.ts';
import { hasTool } from '../prerequisites.ts';
import { root } from '../structure/sources.ts';

const contents = `
  import * as core from 'counterpoint';
  import * as views from 'counterpoint/views';
  import { chartSvg } from 'counterpoint/reports';
  import { builtInSystem, raft } from 'counterpoint/protocols';
  import { system as booking } from './docs/examples/booking.ts';
  import { system as ring, withRule } from './docs/examples/teaching/ring.ts';
  Object.assign(globalThis, core, views, { builtInSystem, chartSvg, raft, booking, ring, broken: withRule(() => true) });
  globalThis.allViews = (system) => [
    views.clusterView(system, { autoplay: true }),
    views.runView(core.run(system, { seed: 1, trace: true })),
    views.verdictView(system, core.verify(system)),
  ];`;

test('without a document, a view names the alternative', () => {
  expect(() => clusterView(twoPhaseCommit)).toThrow(/needs the document.*spaceTimeSvg/);
});

describe.runIf(hasTool('chromium'))('in a page', () => {
  const problems: string[] = [];
  let browser: Browser;
  let page: Page;
  const show = (views: string) =>
    page.evaluate(`document.body.replaceChildren(...[${views}].flat())`);
  const verdictText = () => page.locator('.verdict-view').innerText();

  beforeAll(async () => {
    const { outputFiles } = await build({
      stdin: { contents, resolveDir: root },
      conditions: ['counterpoint-source'],
      bundle: true,
      format: 'esm',
      write: false,
    });
    browser = await launchBrowser();
    page = await newPage(browser, problems);
    await page.setContent('<!doctype html><title>Views</title>');
    await page.addScriptTag({ content: outputFiles[0]?.text ?? '', type: 'module' });
    await page.waitForFunction("'allViews' in globalThis");
  });
  afterEach(() => expect(problems.splice(0)).toEqual([]));
  afterAll(() => browser.close());

  test('a chart is drawn', async () => {
    expect(await page.evaluate("chartSvg({ data: { values: [{}] }, mark: 'bar' }, 'A')")).toMatch(
      /^<svg/,
    );
  });

  test('a proof has its parameters, bounds and limits, and no counterexample', async () => {
    await show("verdictView(ring, verify(ring, { properties: ['one leader'] }))");
    expect(await verdictText()).toMatch(
      /holds in every.*members=3.*no crash.*someone leads not checked/s,
    );
    expect(await verdictText()).not.toMatch(/yield|counterexample/);
  });

  test.each([
    ['check', '{ properties: [] }', /unknown: no property/],
    [
      'verify',
      "{ stages: [{ description: 'two', parameters: { members: 2 } }] }",
      /default configuration is not proved.*holds: two/s,
    ],
    [
      'verify',
      "{ properties: [invariant('third', ({ processes }) => processes.n3.up)] }",
      /Not checked with members=2/,
    ],
  ])('%s with %s claims no more than the command', async (search, changes, caveat) => {
    await show(
      `[variant(ring, 'changed', ${changes})].map((one) => verdictView(one, ${search}(one)))`,
    );
    expect(await verdictText()).toMatch(caveat);
  });

  test('a counterexample to progress says what cannot happen', async () => {
    await show('verdictView(ring, verify(ring, { scope: { crashes: 1 } }))');
    expect(await verdictText()).toMatch(/No continuation.*someone leads/);
  });

  test('a stale read is explained above its diagram, which has the results', async () => {
    await show(`[builtInSystem('calibration/single-copy')].map((one) =>
      verdictView(one, check(one, { parameters: { servers: 2 } })))`);
    expect(await page.locator('.run-view > p:first-child').innerText()).toMatch(/returned/);
    expect(await page.locator('.space-time').textContent()).toContain('returns ');
  });

  test('an unfinished check gives advice, whose options finish it', async () => {
    const textWith = async (options: string) => {
      await show(`verdictView(ring, check(ring, { maxStates: 5, ...${options} }))`);
      return verdictText();
    };
    const [, options = ''] = /higher maxStates.*add (\{.*\}),/s.exec(await textWith('{}')) ?? [];
    expect(await textWith(options)).toMatch(/holds in every(?!.*Try)/s);
    expect(await textWith('{ scope: { partitions: 1 } }')).toMatch(/Try(?!.*duplicates)/s);
  });

  test('a design has its counterexample as calls, and names the guards of the command', async () => {
    await show('allViews(booking)');
    expect(await verdictText()).toMatch(/violated: never oversold.*yield\*.*counterpoint check/s);
    await page.locator('.trace-viewer').getByText('seats.take').first().waitFor();
    expect(await overflowAt(page, 400)).toBe(0);
  });

  test('a transition system has its path, and its text stays text', async () => {
    await page.evaluate(`globalThis.counter = defineTransitionSystem({
      name: 'counter',
      initial: () => [0],
      next: (count) => [{ label: '<b>add</b>', state: (count + 1) % 3 }],
      properties: [invariant('<b>small</b>', (count) => count < 2)],
    }), 0`);
    await show('verdictView(counter, check(counter))');
    expect(await verdictText()).toMatch(/violated: <b>small<\/b>.*2\. <b>add<\/b>: 2/s);
  });

  test.each([
    ['light dark', 'light', true],
    ['light dark', 'dark', false],
    ['normal', 'dark', true],
    ['dark', 'light', false],
  ] as const)(
    'the views follow the scheme "%s" on a %s system',
    async (scheme, colorScheme, isLight) => {
      await page.emulateMedia({ colorScheme });
      await page.evaluate(`document.documentElement.style.colorScheme = '${scheme}'`);
      await show('allViews(broken)');
      const papers = await page.evaluate<string[]>(`[
      getComputedStyle(document.querySelector('.cluster-view').shadowRoot.firstChild).backgroundColor,
      getComputedStyle(document.querySelector('.verdict-view')).backgroundColor,
      getComputedStyle(document.querySelector('.space-time .paper')).fill,
    ]`);
      expect(new Set(papers).size).toBe(1);
      expect(papers[0] === 'rgb(255, 255, 255)').toBe(isLight);
    },
  );

  test('a removed cluster pauses, and autoplay resumes when it returns', async () => {
    const offers = (label: string) =>
      page.waitForFunction(
        `[...moved.shadowRoot.querySelectorAll('button')].some((one) => one.textContent === '${label}')`,
      );
    await show('globalThis.moved = clusterView(raft, { autoplay: true })');
    await offers('Pause');
    await show('');
    await offers('Play');
    const pausedAtMs = await page.evaluate('moved.value');
    await show('moved');
    await page.waitForFunction(`moved.value > ${pausedAtMs}`);
  });

  test('removed views are collected, even while they play', async () => {
    await show('clusterView(raft, { autoplay: true }), allViews(broken), allViews(booking)');
    await page.waitForFunction('document.body.firstChild.value > 0');
    await page.evaluate(
      'void (globalThis.shown = [...document.body.children].map((view) => new WeakRef(view)))',
    );
    await show('');
    const kept = async () => {
      await page.requestGC();
      return page.evaluate('shown.flatMap((view) => view.deref()?.className ?? [])');
    };
    await expect.poll(kept, pollOptions).toEqual([]);
  });

  test.each([
    ['verdictView(ring)', 'expects a result of verify'],
    ['verdictView(ring, run(ring, { seed: 1 }))', 'expects a result of verify'],
    ['verdictView(ring, verify(broken))', 'a result of "ring/own-rule"'],
    ["verdictView(ring, verify(ring), { hues: { leading: 'orange' } })", 'amber'],
    ['runView(ring)', 'expects a run'],
    ['runView(run(ring, { seed: 1 }))', 'trace: true'],
    ['clusterView(ring, { autoPlay: true })', 'autoplay'],
  ])('%s says what to write', async (call, message) => {
    await expect(show(call)).rejects.toThrow(message);
  });
});
