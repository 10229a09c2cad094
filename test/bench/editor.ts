/** The time from an edit of the README's first example in the playground to its verdict, in Chromium. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import { writeFiles } from '../../src/cli/files/site-files.ts';
import { chromiumPath, hasTool } from '../prerequisites.ts';

const rounds = 5;

/** Each round includes starting a worker, transpiling, checking and showing the result. */
export async function editToVerdict(): Promise<void> {
  if (!hasTool('chromium'))
    return console.log('edit to verdict: not measured, chromium is missing');
  const { buildCourse } = await import('../../notebooks/kit/site.ts');
  const folder = mkdtempSync(join(tmpdir(), 'editor-'));
  await writeFiles(await buildCourse(['playground']), folder);
  const browser = await chromium.launch({ executablePath: chromiumPath, args: ['--no-sandbox'] });
  try {
    const page = await browser.newPage();
    await page.goto(`${pathToFileURL(join(folder, 'playground.html')).href}#example=first.ts`);
    const session = await browser.newBrowserCDPSession();
    const cpuSeconds = async (): Promise<number> => {
      const { processInfo } = await session.send('SystemInfo.getProcessInfo');
      return processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
    };
    await page.locator('.cm-content').waitFor();
    const cpuBefore = await cpuSeconds();
    const seconds: number[] = [];
    for (let round = 0; round < rounds; round++) {
      await page.locator('.cm-content').press('ControlOrMeta+End');
      const start = performance.now();
      await page.keyboard.insertText(`// edit ${round}\n`);
      await page.keyboard.press('ControlOrMeta+Enter');
      await page.waitForFunction(
        "document.querySelector('.editor:not(.is-stale) .editor-status.violated') !== null",
      );
      seconds.push((performance.now() - start) / 1000);
    }
    const slowest = Math.max(...seconds);
    console.log(
      `the README's first example, from edit to verdict: ${seconds.map((duration) => duration.toFixed(2)).join(', ')} s`,
    );
    const cpu = ((await cpuSeconds()) - cpuBefore) / rounds;
    console.log(`  ${cpu.toFixed(2)} s of CPU time per round, in all processes of the browser`);
    console.log(`  aim 2 s or less: ${slowest <= 2 ? 'reached' : 'NOT reached'}`);
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true });
  }
}
