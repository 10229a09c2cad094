/** Parts of a page that are unpacked when they are opened, in a real browser. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { link, packedDetails, paragraph, picture } from '../../src/reports/page/document.ts';
import { htmlOf } from '../../src/reports/page/html.ts';
import { launchBrowser, newPage } from '../browser.ts';
import { hasBrowser } from './browser.ts';

test.runIf(hasBrowser)(
  'a part is shown when a link or a reader opens it, or a slider selects it',
  async () => {
    const part = (name: string) =>
      packedDetails(name, `part ${name}`, [picture(`<p id="in-${name}">→ ${name}</p>`, name)]);
    const frames = ['one', 'two'].map((value) => ({
      value,
      blocks: [paragraph(`frame ${value}`)],
    }));
    const slider = { kind: 'slider', label: 'frame', frames, initial: 0 } as const;
    const html = htmlOf({
      title: 'parts',
      blocks: [paragraph(link('#b', 'to b')), part('a'), part('b'), part('c'), slider],
      footer: '',
    });
    const folder = mkdtempSync(join(tmpdir(), 'counterpoint-packed-'));
    const file = join(folder, 'page.html');
    writeFileSync(file, html);
    const chrome = await launchBrowser();
    try {
      const problems: string[] = [];
      const page = await newPage(chrome, problems);
      page.on('console', (message) => problems.push(message.text()));
      await page.goto(`${pathToFileURL(file).href}#c`);
      expect(await page.textContent('#in-c')).toBe('→ c');
      expect(await page.locator('#in-a, #in-b').count()).toBe(0);
      await page.click('a');
      expect(await page.textContent('#in-b')).toBe('→ b');
      await page.click('#a > summary');
      expect(await page.textContent('#in-a')).toBe('→ a');
      await page.fill('.slider input', '1');
      expect(await page.textContent('.slider .frame')).toBe('frame two');
      expect(problems).toEqual([]);
    } finally {
      await chrome.close();
      rmSync(folder, { recursive: true });
    }
  },
);
