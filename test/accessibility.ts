/** Checks pages with axe-core. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { AxeResults } from 'axe-core';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { overflowAt } from './browser.ts';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** The serious and critical findings on the page as it is, one line for each element. */
export async function seriousFindings(page: Page): Promise<readonly string[]> {
  // The debugger evaluates the script, so the page's content security policy does not apply to it.
  if (await page.evaluate("typeof axe === 'undefined'")) await page.evaluate(`${axe};0`);
  const violations: AxeResults['violations'] = await page.evaluate(
    "axe.run({ resultTypes: ['violations'], preload: false }).then((all) => all.violations)",
  );
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id} at ${target.join(' ')}: ${failureSummary}`),
    );
}

/** Expects no serious finding and no sideways scrolling: in light on a wide screen, and in dark on a phone. */
export async function expectAccessible(page: Page): Promise<void> {
  for (const [colorScheme, width] of [
    ['light', 1280],
    ['dark', 400],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    const label = `${page.url().replace(/^.*\//, '')}, ${colorScheme}, ${width} px`;
    expect.soft(await overflowAt(page, width), `sideways scrolling: ${label}`).toBe(0);
    expect.soft(await seriousFindings(page), label).toEqual([]);
  }
}
