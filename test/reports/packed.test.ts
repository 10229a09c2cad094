/** Parts of a page that are unpacked when they are opened, in a real browser. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import { expect, test } from 'vitest';
import { packedDetails, pageWithPacked } from '../../src/reports/page/packed.ts';
import { chromiumPath } from '../prerequisites.ts';
import { hasBrowser } from './browser.ts';

test.runIf(hasBrowser)('a part is shown when a link or a reader opens it', async () => {
  const part = (name: string) =>
    packedDetails(name, `part ${name}`, `<p id="in-${name}">→ ${name}</p>`);
  const html = pageWithPacked('parts', `<a href="#b">to b</a>${part('a')}${part('b')}${part('c')}`);
  const folder = mkdtempSync(join(tmpdir(), 'counterpoint-packed-'));
  const file = join(folder, 'page.html');
  writeFileSync(file, html);
  const chrome = await chromium.launch({
    executablePath: chromiumPath,
    args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking'],
  });
  try {
    const page = await chrome.newPage();
    const complaints: string[] = [];
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    await page.goto(`${pathToFileURL(file).href}#c`);
    expect(await page.textContent('#in-c')).toBe('→ c');
    expect(await page.locator('#in-a, #in-b').count()).toBe(0);
    await page.click('a');
    expect(await page.textContent('#in-b')).toBe('→ b');
    await page.click('#a > summary');
    expect(await page.textContent('#in-a')).toBe('→ a');
    expect(complaints).toEqual([]);
  } finally {
    await chrome.close();
    rmSync(folder, { recursive: true });
  }
});
