// Follows docs/teaching.md in a project with the package: builds its notebook and its slide, and crashes a node of each.

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { chromium } from 'playwright-core';
import { preview } from 'vite';
import { findChromium } from './find-chromium.mjs';
import { manifestOf, npm, root, step } from './user-project.mjs';

export async function followTeachingGuide(projectDir) {
  step('the notebook and the slide of the guide for teachers');
  const docs = join(projectDir, 'node_modules/counterpoint/docs');
  const guide = readFileSync(join(docs, 'teaching.md'), 'utf8');
  const { devDependencies } = JSON.parse(manifestOf(root));
  const tools = ['@observablehq/notebook-kit', '@observablehq/inputs'];
  npm(projectDir, ['pkg', 'set', 'type=module']);
  npm(projectDir, ['install', ...tools.map((name) => `${name}@${devDependencies[name]}`)]);
  cpSync(join(docs, 'examples/teaching'), projectDir, { recursive: true });
  for (const [, line] of guide.matchAll(/^ {4}npx (.* --out .*)$/gm))
    npm(projectDir, ['exec', '--no', '--', ...line.split(' ')]);
  writeFileSync(join(projectDir, 'slide.html'), /^<iframe.*/m.exec(guide)[0]);
  await bundleRenderers(projectDir);
  const executablePath = findChromium();
  if (executablePath === '')
    throw new Error('the notebook needs Chromium; install it, or set CHROMIUM');
  const browser = await chromium.launch({
    executablePath,
    args: ['--disable-gpu', '--disable-background-networking'],
  });
  try {
    const page = await browser.newPage({ reducedMotion: 'reduce' });
    page.setDefaultTimeout(120_000);
    await useNotebook(page, projectDir);
    await page.goto(pathToFileURL(join(projectDir, 'slide.html')).href);
    await crashNode(page.frameLocator('iframe'));
  } finally {
    await browser.close();
  }
}

/** Unlike Vite, esbuild fails if a chunk of these entry points imports a module of Node. */
function bundleRenderers(resolveDir) {
  const contents = "export * from 'counterpoint/reports'; export * from 'counterpoint/views';";
  return build({
    stdin: { contents, resolveDir },
    bundle: true,
    format: 'esm',
    write: false,
    logLevel: 'error',
  });
}

async function useNotebook(page, projectDir) {
  // Vite would set it to production, and later installations would omit their development dependencies.
  process.env.NODE_ENV ??= 'development';
  const server = await preview({
    root: projectDir,
    configFile: false,
    build: { outDir: 'course' },
    preview: { host: '127.0.0.1', port: 0 },
  });
  try {
    await page.goto(`${server.resolvedUrls.local[0]}election.html`);
    await page.getByText('holds in every reachable state').waitFor();
    await crashNode(page);
    await page.getByLabel('forward all').check();
    await page
      .locator('.verdict-view', { hasText: 'violated: one leader' })
      .getByRole('slider')
      .waitFor();
  } finally {
    await server.close();
  }
}

async function crashNode(page) {
  await page.locator('[data-node=n3][data-state=running]').click();
  await page.locator('[data-node=n3][data-state=down]').waitFor();
}
