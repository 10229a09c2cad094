import { readFileSync } from 'node:fs';
import { launchBrowser, newPage, overflowAt } from '../test/browser.ts';
const browser = await launchBrowser(); const problems: string[] = [];
for (const name of []) {
  const page = await newPage(browser, problems, { viewport: { width: 1280, height: 900 } }); page.setDefaultTimeout(60000);
  await page.goto(`file:///tmp/rev67/${name}.html`);
  await page.locator('button:visible').first().waitFor();
  await page.getByRole('button', { name: /Go to end/ }).click({ timeout: 8000 }).catch(() => console.log('no end button'));
  for (const [w, colorScheme] of [[1280, 'light'], [400, 'dark'], [1280, 'dark'], [400, 'light']] as const) {
    await page.emulateMedia({ colorScheme }); console.log(name, w, colorScheme, await overflowAt(page, w));
    await page.screenshot({ path: `/tmp/rev67/${name}-${w}-${colorScheme}.png`, fullPage: true });
  }
  await page.close();
}
const page = await newPage(browser, problems, { viewport: { width: 1280, height: 900 } }); page.setDefaultTimeout(50000);
await page.goto('file:///tmp/rev67/site/playground.html');
await page.locator('.cm-content').click(); await page.keyboard.press('ControlOrMeta+a');
await page.keyboard.insertText(readFileSync('docs/examples/designs/reconciler.ts', 'utf8').replace('expects: true', 'expects: false').replace('memory.expected ??= 0', 'memory.expected = structuredClone(memory).expected ?? 0'));
await page.getByRole('button', { name: 'Check', exact: true }).waitFor();
await page.getByLabel('Bug').selectOption(''); await page.waitForTimeout(5000);
await page.screenshot({ path: '/tmp/rev67/play0.png' });
await page.getByRole('button', { name: 'Check', exact: true }).click();
await page.locator('.editor-status', { hasText: /violated|holds|unknown|rror/ }).waitFor().catch(() => {});
await page.waitForTimeout(2000);
console.log(await page.locator('.editor-status').innerText());
await page.screenshot({ path: '/tmp/rev67/play.png', fullPage: true });
console.log(problems); await browser.close();
