/** The first page leads to every lesson with its question, and to the reference; it needs nothing but its folder. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { JSDOM } from 'jsdom';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { landingPage, writeLanding } from '../../../notebooks/kit/landing.ts';
import { lessonNames } from '../../../notebooks/kit/main.ts';

describe('the first page', () => {
  const folder = mkdtempSync(join(tmpdir(), 'landing-'));
  const documentOf = (file: string): Document =>
    new JSDOM(readFileSync(join(folder, file), 'utf8')).window.document;

  beforeAll(async () => {
    await writeLanding(lessonNames(), folder);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  test('has every lesson in its order, each with a question', () => {
    const cards = [...documentOf('index.html').querySelectorAll('.lessons a')];
    expect(cards.map((card) => card.getAttribute('href'))).toEqual(
      lessonNames().map((name) => `${name}.html`),
    );
    for (const card of cards) expect(card.textContent).toMatch(/^\d+\. .+\?$/);
    expect(() => landingPage(['13-without-a-question'], false)).toThrow('13-without-a-question');
  });

  test('its links lead to files beside it, and it loads nothing', () => {
    for (const file of ['index.html', 'api.html']) {
      const page = documentOf(file);
      expect(page.querySelectorAll('script[src], link, img, iframe').length).toBe(0);
      for (const link of page.querySelectorAll('a')) {
        const [path = '', part = ''] = (link.getAttribute('href') ?? '').split('#');
        if (path === '') expect(page.getElementById(part), part).not.toBeNull();
        else if (!lessonNames().includes(path.replace('.html', '')))
          expect(existsSync(join(folder, path)), path).toBe(true);
      }
    }
  });

  test('the reference says what the exports of each entry point are for', () => {
    const page = documentOf('api.html');
    const rows = [...page.querySelectorAll('tr')].map(({ textContent }) => textContent ?? '');
    expect(rows.some((row) => /^runfunctionRuns the system under one seed\.$/.test(row))).toBe(
      true,
    );
    // A built-in system has no comment, and says itself what it is.
    expect(rows.some((row) => row.startsWith('orderSystemvalueAn order flow'))).toBe(true);
    const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as { exports: object };
    // One heading for each entry point; package.json itself is none.
    expect(page.querySelectorAll('h2').length).toBe(Object.keys(exports).length - 1);
  });
});
