/**
 * Bundles the cells of all pages into one script and one style sheet. It is a classic script, because a page opened
 * from disk cannot load ES modules. A page evaluates only the modules that its cells import.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { paletteCss } from '../../src/reports/page/palette.ts';
import { root } from './course.ts';
import { navigationCss } from './navigation.ts';
import type { CompiledPage } from './notebook.ts';
import { offline } from './offline.ts';

const notebooks = join(root, 'notebooks');
const notebookKit = dirname(fileURLToPath(import.meta.resolve('@observablehq/notebook-kit')));

const styles = `
@import "observable:styles/index.css";
@import "observable:styles/theme-air.css" (prefers-color-scheme: light);
@import "observable:styles/theme-near-midnight.css" (prefers-color-scheme: dark);
@import "./kit/lesson.css";
@import "./editor/editor.css";
${paletteCss(':root')}
${navigationCss}`;

/** Builds the files of the `assets` folder, keyed by their path in the site. */
export async function bundle(pages: readonly CompiledPage[]): Promise<ReadonlyMap<string, string>> {
  const workerPages = pages.filter(({ workerScript }) => workerScript !== '');
  const worker = await bundleEntry({
    ...Object.fromEntries(workerPages.map(({ name, workerScript }) => [name, workerScript])),
    editor: "import { serveEditor } from './editor/worker.ts'; serveEditor();",
    entry: dispatchCode('self.name', ['editor', ...workerPages.map(({ name }) => name)]),
  });
  const names = pages.map(({ name }) => name);
  const main = await bundleEntry({
    ...Object.fromEntries(pages.map(({ name, script }) => [name, script])),
    'worker-script': `export const script = ${JSON.stringify(worker.js)};`,
    'styles.css': styles,
    entry: `import 'virtual:styles.css';\n${dispatchCode('document.currentScript.dataset.page', names)}`,
  });
  return new Map([
    ['assets/course.js', main.js],
    ['assets/course.css', main.css],
    ['assets/licenses.txt', licenses([...worker.inputs, ...main.inputs])],
  ]);
}

/** Generates code that imports the module named by the given expression. */
function dispatchCode(expression: string, names: readonly string[]): string {
  const loaders = names.map((name) => `'${name}': () => import('virtual:${name}')`);
  return `({ ${loaders.join(', ')} })[${expression}]();`;
}

/** Bundles `modules.entry`. The other modules are imported as `virtual:NAME`. */
async function bundleEntry(modules: Readonly<Record<string, string>>) {
  const resolver: Plugin = {
    name: 'course',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^virtual:/ }, ({ path }) => ({
        path: path.slice('virtual:'.length),
        namespace: 'virtual',
      }));
      onLoad({ filter: /./, namespace: 'virtual' }, ({ path }) => ({
        contents: modules[path] ?? 'module.exports = {};',
        loader: path.endsWith('.css') ? 'css' : 'ts',
        resolveDir: notebooks,
      }));
      // Stub out Node's built-in modules. `counterpoint/reports` imports them, but only for functions that no page
      // calls.
      onResolve({ filter: /^node:/ }, () => ({ path: 'node', namespace: 'virtual' }));
      onResolve({ filter: /^observable:runtime$/ }, () => ({
        path: join(notebooks, 'kit/runtime.ts'),
      }));
      onResolve({ filter: /^observable:/ }, ({ path }) => ({
        path: join(notebookKit, path.slice('observable:'.length)),
      }));
    },
  };
  const { outputFiles, metafile } = await build({
    entryPoints: { course: 'virtual:entry' },
    plugins: [resolver, offline],
    absWorkingDir: root,
    outdir: 'assets',
    bundle: true,
    minify: true,
    platform: 'browser',
    format: 'iife',
    target: 'es2022',
    conditions: ['counterpoint-source', 'module'],
    // The command's output code imports cli-table3, which tolerates the absence of this Node-only package.
    external: ['@colors/colors/safe'],
    legalComments: 'none',
    metafile: true,
    write: false,
    logLevel: 'silent',
  });
  const output = (extension: string): string =>
    outputFiles.find(({ path }) => path.endsWith(extension))?.text ?? '';
  return { js: output('.js'), css: output('.css'), inputs: Object.keys(metafile.inputs) };
}

/** The licence of every package that is in the bundle. */
function licenses(inputs: readonly string[]): string {
  const folders = inputs.flatMap(
    (path) => /^[^:]*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [],
  );
  const notices = [...new Set(folders)].sort().map((folder) => {
    const read = (file: string): string => readFileSync(join(root, folder, file), 'utf8');
    const { name, version, license } = JSON.parse(read('package.json'));
    const files = readdirSync(join(root, folder)).filter((file) =>
      /^(licen[cs]e|notice)/i.test(file),
    );
    return [`== ${name} ${version} (${license}) ==`, ...files.map(read)].join('\n\n');
  });
  return `The scripts of this site include the following packages.\n\n${notices.join('\n\n')}\n`;
}
