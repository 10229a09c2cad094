// Draws the pictures of the README, which needs Chromium: docs/pictures/failure-page.png from the README's race, and
// docs/pictures/front-page*.png, wide and narrow in both colour schemes, from report/index.html,
// which `npm start` writes.

import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { crc32, deflateSync } from 'node:zlib';
import { chromium } from 'playwright-core';
import { findChromium } from './find-chromium.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const width = 1280;

// The design's import of the package resolves only within the package.
const folder = mkdtempSync(join(root, '.picture-'));
try {
  copyFileSync(join(root, 'docs/examples/booking.ts'), join(folder, 'booking.ts'));
  counterpoint(1, 'check', 'booking.ts', '--trace', 'run.jsonl');
  counterpoint(0, 'explore', 'run.jsonl', '--out', 'failure.html');
  await draw(join(folder, 'failure.html'), 'failure-page.png', { height: 860 }, async (tab) => {
    const { y, height } = await boxOf(tab, '.trace-viewer');
    return { x: 0, y: 0, width, height: y + height };
  });
} finally {
  rmSync(folder, { recursive: true });
}
const frontPage = join(root, 'report/index.html');
if (!existsSync(frontPage)) {
  console.error('front-page.png needs report/index.html; run npm start first');
  process.exit(2);
}
for (const colorScheme of ['light', 'dark']) {
  const ending = colorScheme === 'dark' ? '-dark.png' : '.png';
  const screen = { height: 1600, colorScheme };
  await draw(frontPage, `front-page${ending}`, screen, (tab) => boxOf(tab, 'table'));
  await draw(frontPage, `front-page-narrow${ending}`, { ...screen, scale: 2 }, async (tab) => {
    await tab.locator('table').first().evaluate(fitToPhone);
    return boxOf(tab, 'table');
  });
}

/** Keeps four columns, since the report's own layout for phones is several screens long. Runs in the page. */
function fitToPhone(table) {
  const names = [...table.tHead.rows[1].cells].map((cell) => cell.textContent);
  const kept = ['protocol', 'leader crash', 'partition', 'messages'].map((name) =>
    names.indexOf(name),
  );
  if (kept.includes(-1)) throw new Error(`the table has other columns: ${names.join(', ')}`);
  for (const row of table.rows) {
    let end = 0;
    for (const cell of [...row.cells]) {
      const start = end;
      end += cell.colSpan;
      const span = kept.filter((column) => column >= start && column < end).length;
      cell.classList.remove('group-start');
      if (span === 0) cell.remove();
      else cell.colSpan = span;
    }
  }
  for (const element of table.querySelectorAll('*')) element.style.whiteSpace = 'normal';
  table.style.width = '368px';
}

function counterpoint(exitCode, ...line) {
  const command = [join(root, 'bin/counterpoint.mjs'), ...line];
  const { status, stderr } = spawnSync(process.execPath, command, { cwd: folder });
  if (status !== exitCode) throw new Error(`${line.join(' ')} exits with ${status}: ${stderr}`);
}

async function draw(page, name, screen, clipOf) {
  const picture = join(root, 'docs/pictures', name);
  const { data, size } = await pixelsOf(page, screen, clipOf);
  mkdirSync(join(picture, '..'), { recursive: true });
  writeFileSync(picture, pngOf(data, size));
  console.log(`written: ${picture}`);
}

/** The box of the first such element with a margin, in whole pixels. */
async function boxOf(tab, selector) {
  const box = await tab.locator(selector).first().boundingBox();
  const [x, y] = [Math.floor(box.x) - 8, Math.floor(box.y) - 8];
  const [right, bottom] = [Math.ceil(box.x + box.width) + 8, Math.ceil(box.y + box.height) + 8];
  return { x, y, width: right - x, height: bottom - y };
}

/** The pixels of a part of the first screen. */
async function pixelsOf(file, { height, colorScheme = 'light', scale = 1 }, clipOf) {
  const chrome = await chromium.launch({
    executablePath: findChromium(),
    args: ['--disable-gpu', '--disable-background-networking', '--disable-lcd-text'],
  });
  try {
    const tab = await chrome.newPage({
      colorScheme,
      deviceScaleFactor: scale,
      viewport: { width, height },
    });
    await tab.goto(pathToFileURL(file).href);
    const clip = await clipOf(tab);
    const screenshot = await tab.screenshot({ clip });
    // Decode the screenshot in the browser, and read its pixels from a canvas.
    const canvas = await chrome.newPage();
    const pixels = await canvas.evaluate(
      async (url) => {
        const image = new Image();
        image.src = url;
        await image.decode();
        const context = new OffscreenCanvas(image.width, image.height).getContext('2d');
        context.drawImage(image, 0, 0);
        const { data: bytes } = context.getImageData(0, 0, image.width, image.height);
        let text = '';
        for (let at = 0; at < bytes.length; at += 8192)
          text += String.fromCharCode(...bytes.subarray(at, at + 8192));
        return btoa(text);
      },
      `data:image/png;base64,${screenshot.toString('base64')}`,
    );
    const size = { width: clip.width * scale, height: clip.height * scale };
    return { data: Buffer.from(pixels, 'base64'), size };
  } finally {
    await chrome.close();
  }
}

/** A PNG with a palette of at most 256 colours: the most frequent ones, and the nearest for the rest. */
function pngOf(pixels, { width: columns, height: rows }) {
  const colourAt = (pixel) => pixels.readUIntBE(4 * pixel, 3);
  const counts = new Map();
  for (let pixel = 0; pixel < columns * rows; pixel++) {
    const colour = colourAt(pixel);
    counts.set(colour, (counts.get(colour) ?? 0) + 1);
  }
  const palette = [...counts]
    .sort((a, b) => b[1] - a[1] || a[0] - b[0])
    .slice(0, 256)
    .map(([colour]) => colour);
  const paletteIndex = new Map(palette.map((colour, index) => [colour, index]));
  const scanlines = Buffer.alloc((columns + 1) * rows);
  for (let row = 0; row < rows; row++)
    for (let column = 0; column < columns; column++) {
      const colour = colourAt(row * columns + column);
      if (!paletteIndex.has(colour)) paletteIndex.set(colour, nearest(colour, palette));
      scanlines[row * (columns + 1) + column + 1] = paletteIndex.get(colour);
    }
  const header = Buffer.alloc(13);
  header.writeUInt32BE(columns, 0);
  header.writeUInt32BE(rows, 4);
  // Eight bits per pixel, which index the palette.
  header.set([8, 3, 0, 0, 0], 8);
  const colours = Buffer.from(palette.flatMap(channelsOf));
  return Buffer.concat([
    Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]),
    chunk('IHDR', header),
    chunk('PLTE', colours),
    chunk('IDAT', deflateSync(scanlines, { level: 9 })),
    chunk('IEND', Buffer.alloc(0)),
  ]);
}

function channelsOf(colour) {
  return [colour >> 16, (colour >> 8) & 255, colour & 255];
}

function nearest(colour, palette) {
  const channels = channelsOf(colour);
  const distances = palette.map((entry) =>
    channelsOf(entry).reduce((sum, channel, index) => sum + (channel - channels[index]) ** 2, 0),
  );
  return distances.indexOf(Math.min(...distances));
}

function chunk(name, content) {
  const typeAndData = Buffer.concat([Buffer.from(name, 'latin1'), content]);
  const [length, checksum] = [Buffer.alloc(4), Buffer.alloc(4)];
  length.writeUInt32BE(content.length);
  checksum.writeUInt32BE(crc32(typeAndData));
  return Buffer.concat([length, typeAndData, checksum]);
}
