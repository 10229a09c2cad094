/**
 * Chromium for tests. A browser test must wait for a condition that only the expected state satisfies, never for a
 * fixed duration. `COUNTERPOINT_CPU_THROTTLE=4` slows every page down by that factor, to expose tests that depend on
 * timing.
 */
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core';
import { chromiumPath } from './prerequisites.ts';

/**
 * Only a failing test waits this long. The defaults of Playwright and `expect.poll` are too short for a loaded machine.
 */
export const pollOptions = { timeout: 170_000, interval: 100 };

export function launchBrowser(): Promise<Browser> {
  const args = ['--no-sandbox', '--disable-gpu', '--disable-background-networking'];
  return chromium.launch({ executablePath: chromiumPath, args, timeout: pollOptions.timeout });
}

/** A page that adds its errors, and its requests to anything but a file or the loopback address, to `problems`. */
export async function newPage(
  browser: Browser,
  problems: string[],
  options: BrowserContextOptions = {},
): Promise<Page> {
  const page = await browser.newPage(options);
  page.setDefaultTimeout(pollOptions.timeout);
  page.on('pageerror', ({ message }) => problems.push(message));
  page.on('console', (message) => message.type() === 'error' && problems.push(message.text()));
  page.on('request', (request) => {
    if (!/^(file:|data:|blob:|http:\/\/127\.0\.0\.1:)/.test(request.url()))
      problems.push(request.url());
  });
  const rate = Number(process.env.COUNTERPOINT_CPU_THROTTLE ?? 1);
  if (rate > 1) {
    const devtools = await page.context().newCDPSession(page);
    await devtools.send('Emulation.setCPUThrottlingRate', { rate });
  }
  return page;
}

/** Resizes the window, and returns by how many pixels the page is then wider than it. */
export async function overflowAt(page: Page, width: number): Promise<number> {
  await page.setViewportSize({ width, height: 900 });
  // Resize observers run between two frames.
  return page.evaluate(`(async () => {
    for (const _ of [1, 2]) await new Promise(requestAnimationFrame);
    return Math.max(0, document.documentElement.scrollWidth - innerWidth);
  })()`);
}
