/** Frames per second of the cluster view, while five Raft servers play in Chromium without a GPU. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import { explorerPage } from '../../src/explorer/page-file.ts';
import { instantiate } from '../../src/index.ts';
import { raft } from '../../src/protocols/index.ts';
import { chromiumPath, hasTool } from '../prerequisites.ts';

const seconds = 4;
const targetFps = 30;

/** Counts only the animation frames in which the slider moved, so that a frozen view scores zero. */
const countFrames = `new Promise((resolve) => {
  const slider = document.querySelector('.cluster-view').shadowRoot.querySelector('[type=range]');
  const start = performance.now();
  let [frames, shown] = [0, slider.value];
  requestAnimationFrame(function count(now) {
    if (slider.value !== shown) frames++;
    shown = slider.value;
    if (now - start < ${seconds * 1000}) requestAnimationFrame(count);
    else resolve((1000 * frames) / (now - start));
  });
})`;

export async function benchAnimation(): Promise<void> {
  if (!hasTool('chromium')) {
    console.log('cluster view: not measured, chromium is missing');
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), 'counterpoint-animation-'));
  const file = join(folder, 'raft.html');
  const parameters = { servers: 5, commands: 20 };
  const from = fileURLToPath(new URL('../../src/protocols/index.ts', import.meta.url));
  writeFileSync(
    file,
    await explorerPage(
      'raft',
      { from, name: 'raft' },
      { parameters },
      instantiate(raft, parameters),
    ),
  );
  const args = ['--no-sandbox', '--disable-gpu', '--disable-background-networking'];
  const browser = await chromium.launch({ executablePath: chromiumPath, args });
  try {
    const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
    await page.goto(pathToFileURL(file).href);
    await page.getByRole('button', { name: 'Play', exact: true }).click();
    // The frame rate is unreliable on a busy machine, so also measure the CPU time per frame.
    const devtools = await page.context().newCDPSession(page);
    await devtools.send('Performance.enable');
    const cpuSeconds = async (): Promise<number> => {
      const { metrics } = await devtools.send('Performance.getMetrics');
      return metrics.find(({ name }) => name === 'ProcessTime')?.value ?? Number.NaN;
    };
    for (const speed of ['automatic', 'real time']) {
      await page.getByLabel('Speed').selectOption({ label: speed });
      const before = await cpuSeconds();
      const rate = (await page.evaluate(countFrames)) as number;
      const frameMs = (1000 * ((await cpuSeconds()) - before)) / (rate * seconds);
      const verdict = rate >= targetFps ? 'reached' : 'NOT reached';
      console.log(
        `cluster view, 5 Raft servers, ${speed}: ${rate.toFixed(0)} frames/s (${frameMs.toFixed(1)} ms of the renderer's CPU each), aim ${targetFps} or more: ${verdict}`,
      );
    }
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true });
  }
}
