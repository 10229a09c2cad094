/** The whole explorer as one HTML file: a system, its machines and the code that steps them, without a server. */
import { basename, extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type BuildFailure, build, type Plugin } from 'esbuild';
import { type Instance, UserError } from '../model/index.ts';
import { sourceText } from '../model/relation/source-text.ts';
import { icon } from '../reports/page/header.ts';
import { drawCharts, parameterVariants } from './drawn-charts.ts';
import type { InPageOptions } from './in-page.ts';
import { pageHtml } from './page.ts';
import { browserEntry, hashOf, inlineScript } from './page-script.ts';
import { pageStyle } from './page-style.ts';

/** Where a page imports its system from: a module, and the name of the export. */
export interface SystemExport {
  /** The path of the module. */
  readonly from: string;
  readonly name: string;
}

const explorerFolder = fileURLToPath(new URL('.', import.meta.url));

/** The site's generator imports the sources, and `counterpoint` must then mean the same files to the bundler. */
const exportConditions = import.meta.url.endsWith('.ts')
  ? ['counterpoint-source', 'module']
  : ['module'];

/**
 * Builds the standalone explorer page. `title` is the system's name. `instance` is the system with the page's
 * parameters, and its machines are drawn as statecharts.
 *
 * await explorerPage('my-bank', { from: '/home/me/bank.ts', name: 'system' }, {}, instantiate(system))
 */
export async function explorerPage(
  title: string,
  system: SystemExport,
  options: InPageOptions,
  instance: Instance,
): Promise<string> {
  const [html] = await explorerPages([{ title, system, options, instance }]);
  return html as string;
}

interface PageRequest {
  readonly title: string;
  readonly system: SystemExport;
  readonly options: InPageOptions;
  readonly instance: Instance;
}

/** Builds several pages in one bundler run, which parses shared modules only once. If one page fails, all fail. */
export async function explorerPages(pages: readonly PageRequest[]): Promise<readonly string[]> {
  const entries: string[] = [];
  for (const { system, options, instance } of pages) {
    const charts = await drawCharts(instance, ...parameterVariants(instance));
    entries.push(entryModule(system, { ...options, charts }));
  }
  const scripts = await bundle(entries);
  return pages.map((page, index) => pageWithScript(page, inlineScript(scripts[index] as string)));
}

function pageWithScript({ title, options }: PageRequest, script: string): string {
  const policy = [
    "default-src 'none'",
    // A search runs the same script in a worker, and compiles WebAssembly there.
    `script-src '${hashOf(script)}' 'wasm-unsafe-eval'`,
    'worker-src blob:',
    `style-src '${hashOf(pageStyle)}'`,
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
  return pageHtml(title, {
    head: `<meta http-equiv="Content-Security-Policy" content="${policy}">\n${icon}\n<style>${pageStyle}</style>`,
    end: `<script>${script}</script>\n`,
    hasSource: options.module !== undefined,
  });
}

function entryModule({ from, name }: SystemExport, options: InPageOptions): string {
  return [
    `import { inPage } from ${JSON.stringify(`./in-page${extname(import.meta.url)}`)};`,
    `import { ${name} as system } from ${JSON.stringify(from)};`,
    `import { mountExplorer } from '${browserEntry}';`,
    `const api = inPage(system, ${sourceText(options)});`,
    'if (api !== undefined) mountExplorer(window, api);',
  ].join('\n');
}

async function bundle(entries: readonly string[]): Promise<readonly string[]> {
  const inMemory: Plugin = {
    name: 'entries',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^entry:/ }, ({ path }) => ({ path: path.slice(6), namespace: 'entry' }));
      onLoad({ filter: /./, namespace: 'entry' }, ({ path }) => ({
        contents: entries[Number(path)] as string,
        resolveDir: explorerFolder,
      }));
    },
  };
  try {
    const { outputFiles } = await build({
      entryPoints: entries.map((_, index) => ({ in: `entry:${index}`, out: String(index) })),
      outdir: explorerFolder,
      plugins: [inMemory, resolverPlugin],
      bundle: true,
      minify: true,
      platform: 'browser',
      format: 'iife',
      target: 'es2022',
      conditions: exportConditions,
      write: false,
      logLevel: 'silent',
    });
    const scripts = new Map(outputFiles.map(({ path, text }) => [basename(path), text]));
    return entries.map((_, index) => scripts.get(`${index}.js`) ?? '');
  } catch (error) {
    const [firstError] = (error as Partial<BuildFailure>).errors ?? [];
    if (firstError === undefined) throw error;
    const location =
      firstError.location === null
        ? ''
        : `${firstError.location.file}:${firstError.location.line}: `;
    throw new UserError(
      `the system cannot be put into a page: ${location}${firstError.text}`,
      'invalid-usage',
    );
  }
}

/**
 * Resolves `counterpoint` and `xstate` to the explorer's own copies, wherever the user's module is. Also resolves
 * `file:` URLs, which the bundler does not support.
 */
const resolverPlugin: Plugin = {
  name: 'resolving',
  setup({ onResolve, resolve }) {
    onResolve({ filter: /^file:/ }, ({ path }) => ({ path: fileURLToPath(path) }));
    const reentryMarker = {};
    onResolve({ filter: /^(counterpoint|xstate)(\/|$)/ }, ({ path, kind, pluginData }) =>
      pluginData === reentryMarker
        ? undefined
        : resolve(path, { kind, resolveDir: explorerFolder, pluginData: reentryMarker }),
    );
  },
};
