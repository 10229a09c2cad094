/** Inspects a page in a browser: errors, requests, horizontal scrolling, text contrast and the labels of charts. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser } from 'playwright-core';
import { expect } from 'vitest';
import { seriousFindings } from '../accessibility.ts';
import { launchBrowser, newPage } from '../browser.ts';
import { hasTool } from '../prerequisites.ts';

export const hasBrowser = hasTool('chromium');

export type Viewport = readonly [scheme: 'light' | 'dark', width: number];

/** Opens the page in each viewport, expects no problems, and returns the number of SVG elements in each. */
export async function inspectPage(
  html: string,
  viewports: readonly Viewport[],
): Promise<readonly number[]> {
  const folder = mkdtempSync(join(tmpdir(), 'counterpoint-page-'));
  const file = join(folder, 'page.html');
  writeFileSync(file, html);
  const chrome = await launchBrowser();
  try {
    const drawings: number[] = [];
    for (const viewport of viewports) drawings.push(await inspectAt(chrome, file, viewport));
    return drawings;
  } finally {
    await chrome.close();
    rmSync(folder, { recursive: true });
  }
}

/** An expression for the labels of visible charts that overlap, are cut off, or are smaller than 10 px. */
const unreadableLabels = `[...document.querySelectorAll('svg.chart')].flatMap((svg) => {
  const frame = svg.getBoundingClientRect();
  const labels = [...svg.querySelectorAll('text')]
    .filter((text) => text.checkVisibility({ opacityProperty: true }) && text.textContent !== '')
    .map((text) => ({ text, box: text.getBoundingClientRect() }));
  const overlap = (a, b, from, to) => Math.min(a[to], b[to]) - Math.max(a[from], b[from]);
  return labels.flatMap(({ text, box }, index) => [
    ...(box.left < frame.left - 1 || box.right > frame.right + 1 || text.textContent.endsWith('…') ? ['cut off'] : []),
    ...(parseFloat(getComputedStyle(text).fontSize) * frame.width / svg.viewBox.baseVal.width < 10 ? ['small'] : []),
    ...labels.slice(0, index)
      .filter((other) => overlap(box, other.box, 'left', 'right') > 1 && overlap(box, other.box, 'top', 'bottom') > 4)
      .map((other) => 'over ' + other.text.textContent),
  ].map((problem) => svg.ariaLabel + ': ' + text.textContent + ' is ' + problem));
})`;

async function inspectAt(
  chrome: Browser,
  file: string,
  [scheme, width]: Viewport,
): Promise<number> {
  const problems: string[] = [];
  const page = await newPage(chrome, problems, {
    colorScheme: scheme,
    viewport: { width, height: 900 },
  });
  const requests: string[] = [];
  page.on('console', (message) => problems.push(message.text()));
  page.on('request', (request) => requests.push(request.url()));
  const url = pathToFileURL(file).href;
  await page.goto(url);
  // A string, because these tests have no DOM types.
  const rendered = (await page.evaluate(`({
    scroll: document.documentElement.scrollWidth,
    paper: getComputedStyle(document.body).backgroundColor,
    inks: [...new Set([getComputedStyle(document.body).color,
      ...[...document.querySelectorAll('svg text')].map((text) => getComputedStyle(text).fill)])],
    drawings: [...document.querySelectorAll('svg')].filter((svg) => !svg.closest('.for-narrow')).length,
    unreadable: ${unreadableLabels},
  })`)) as {
    scroll: number;
    paper: string;
    inks: string[];
    drawings: number;
    unreadable: string[];
  };
  const label = `${scheme}, ${width} px`;
  expect(problems, label).toEqual([]);
  expect(rendered.unreadable, label).toEqual([]);
  expect(requests, label).toEqual([url]);
  expect(rendered.scroll, label).toBeLessThanOrEqual(width);
  if (rendered.drawings > 0) expect(rendered.inks.length, label).toBeGreaterThan(1);
  for (const textColour of rendered.inks)
    expect(
      contrast(textColour, rendered.paper),
      `${textColour} on ${rendered.paper}`,
    ).toBeGreaterThan(4.5);
  expect(luminance(rendered.paper) > 0.5, label).toBe(scheme === 'light');
  expect(await seriousFindings(page), label).toEqual([]);
  return rendered.drawings;
}

/** Relative luminance and contrast as WCAG 2.2 defines them. */
function luminance(rgb: string): number {
  const [red = 0, green = 0, blue = 0] = (rgb.match(/[\d.]+/g) ?? []).map((part) => {
    const channel = Number(part) / 255;
    return channel <= 0.04045 ? channel / 12.92 : ((channel + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrast(a: string, b: string): number {
  const [dark = 0, light = 0] = [luminance(a), luminance(b)].sort((left, right) => left - right);
  return (light + 0.05) / (dark + 0.05);
}
