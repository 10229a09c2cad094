/** Bundles the scripts of all pages and their workers into chunks, which `chunks.ts` loads on demand. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type OutputChunk, type Plugin } from 'rolldown';
import { contentCss } from '../../src/reports/page/content-style.ts';
import { frameCss } from '../../src/reports/page/frame.ts';
import { themeCss } from '../../src/reports/page/theme.ts';
import type { ChunkGraph } from './chunks.ts';
import { root, textOf } from './course.ts';
import { offline } from './offline.ts';

const notebooks = join(root, 'notebooks');

/**
 * Builds the files of the `assets` folder, keyed by their path in the site. `entries` has the code of each entry, whose
 * relative imports start at `notebooks`.
 */
export async function bundle(
  entries: Readonly<Record<string, string>>,
): Promise<ReadonlyMap<string, string>> {
  const { output } = await build({
    input: Object.fromEntries(Object.keys(entries).map((name) => [name, `entry:${name}`])),
    plugins: [virtualModules(entries), offline],
    cwd: root,
    platform: 'browser',
    tsconfig: false,
    resolve: { conditionNames: ['counterpoint-source', 'browser', 'module', 'default'] },
    transform: { target: 'es2022' },
    // Otherwise a missing module or export would only be a warning.
    onLog(_, log) {
      if (/UNRESOLVED_IMPORT|MISSING_EXPORT/.test(log.code ?? '')) throw new Error(log.message);
    },
    write: false,
    output: {
      format: 'cjs',
      strict: true,
      minify: true,
      comments: false,
      // A page repeats these names in every import, so they have no extension.
      entryFileNames: '[hash]',
      chunkFileNames: '[hash]',
    },
  });
  const chunks = output.filter((file) => file.type === 'chunk');
  const graph = graphOf(chunks);
  return new Map([
    ...chunks.map((chunk) => [`assets/chunks/${chunk.fileName}.js`, asScript(chunk)] as const),
    ['assets/site.js', await siteScript(graph)],
    ['assets/site.css', styleSheet()],
    ['assets/licenses.txt', licenses(chunks.flatMap(({ moduleIds }) => moduleIds))],
  ]);
}

/**
 * `entry:NAME` is an entry, and `export:NAME:MODULE` has one export of a module, or all with `*`. Node's modules are
 * empty: some examples import them, but only for code that no page runs.
 */
function virtualModules(entries: Readonly<Record<string, string>>): Plugin {
  // A path in `notebooks`, so that the module's imports are resolved from there.
  const prefix = join(notebooks, 'virtual-module-');
  const pathOf = (id: string): string => `${prefix}${encodeURIComponent(id)}.js`;
  return {
    name: 'virtual-modules',
    resolveId: {
      filter: { id: /^(entry:|export:|node:|@colors\/|counterpoint(\/|$))/ },
      handler(id, _, { kind }) {
        if (!id.startsWith('counterpoint')) return { id: pathOf(id), moduleSideEffects: true };
        // Once an entry point is imported as a whole, the bundler loads all of it for any one export. So the editor
        // imports a copy.
        return kind === 'dynamic-import' ? pathOf(`export:*:${id}`) : null;
      },
    },
    load: {
      filter: { id: /virtual-module-/ },
      handler(path) {
        const id = decodeURIComponent(path.slice(prefix.length, -'.js'.length));
        const [kind, name = '', module] = id.split(':');
        if (kind === 'entry') return { code: entries[name] ?? '', moduleType: 'ts' };
        if (kind !== 'export') return 'module.exports = {};';
        return `export ${name === '*' ? name : `{ ${name} }`} from '${module}';`;
      },
    },
  };
}

function graphOf(chunks: readonly OutputChunk[]): ChunkGraph {
  const indexOf = (file: string): number => chunks.findIndex(({ fileName }) => fileName === file);
  const entries = chunks.filter(({ isEntry }) => isEntry);
  return {
    entries: Object.fromEntries(entries.map(({ name, fileName }) => [name, indexOf(fileName)])),
    chunks: chunks.map(({ fileName, imports, dynamicImports }) => [
      fileName,
      imports.map(indexOf),
      dynamicImports.map(indexOf),
    ]),
  };
}

/** A dynamic import in CommonJS output, up to the name of its chunk. */
const deferredRequire = /Promise\.resolve\(\)(\.then\(\(\)=>[\w$.(]*require\(("[\w-]+")\))/g;

/** The bundler repeats this text for each of the thousands of names that chunks share. */
const liveExport =
  /Object\.defineProperty\(exports,["`]([\w$]+)["`],\{enumerable:!0,get:function\(\)\{return ([\w$.]+)\}\}\)/g;
const adjacentExports = /(?<=\$export\(\{[\w$]+:\(\)=>[\w$.]+)\}\),\$export\(\{/g;

/** Wraps a chunk as a factory, in which a dynamic import first waits for the script of its chunk. */
function asScript({ fileName, code, dynamicImports }: OutputChunk): string {
  const linked = code
    .replace(/\brequire\(["`]\.\/([\w-]+)["`]\)/g, 'require("$1")')
    .replace(deferredRequire, 'load($2)$1')
    .replace(liveExport, '$$export({$1:()=>$2})')
    .replace(adjacentExports, ',');
  for (const file of dynamicImports)
    if (file !== fileName && !linked.includes(`load("${file}")`))
      throw new Error(`the bundler wrote the import of ${file} in a form that is not recognised`);
  return `chunks.define("${fileName}",function(module,exports,require,load,$export){${linked}\n});\n`;
}

async function siteScript(graph: ChunkGraph): Promise<string> {
  const { output } = await build({
    input: join(notebooks, 'kit/site-script.ts'),
    tsconfig: false,
    transform: { target: 'es2022', define: { chunkGraph: JSON.stringify(graph) } },
    write: false,
    output: { format: 'iife', minify: true },
  });
  return output[0].code;
}

/** The theme, followed by the style sheets in `notebooks`. */
function styleSheet(): string {
  const sheets = ['kit', 'page', 'editor'].flatMap((folder) =>
    readdirSync(join(notebooks, folder))
      .filter((file) => file.endsWith('.css'))
      .sort()
      .map((file) => textOf(`notebooks/${folder}/${file}`)),
  );
  return [themeCss, frameCss, contentCss, ...sheets].join('\n');
}

/** The licence of every package that is in the bundle. */
function licenses(modules: readonly string[]): string {
  const folders = modules.flatMap(
    (path) => /^(?!\0).*node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/.exec(path) ?? [],
  );
  const notices = [...new Set(folders)].sort().map((folder) => {
    const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
    const { name, version, license } = JSON.parse(read('package.json'));
    const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice)/i.test(file));
    return [`== ${name} ${version} (${license}) ==`, ...files.map(read)].join('\n\n');
  });
  return `The scripts of this site include the following packages.\n\n${notices.join('\n\n')}\n`;
}
