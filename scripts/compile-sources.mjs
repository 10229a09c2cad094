// Compiles src/ into dist/, file by file and with source maps. The tests, the command and its threads all run from there.
//
// An output is up to date if its modification time equals the ctime of its source, which the operating system sets
// whichever program writes the file. Content and time appear together, by one rename. So several processes can compile
// at once without a lock, and whatever a slow or killed one leaves behind is recognized at the next start.

import { createHash } from 'node:crypto';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const checkout = fileURLToPath(new URL('..', import.meta.url));
const sourceExtension = /(?<!\.d)\.ts$/;
const outputExtension = /\.(js|js\.map|d\.ts)$/;
/** `utimes` rounds to microseconds. */
const precisionMs = 0.01;

/** Updates `dist`, and returns the time of the latest change of a source. */
export async function compileSources(root = checkout) {
  const [sources, dist] = [join(root, 'src'), join(root, 'dist')];
  mkdirSync(dist, { recursive: true });
  // The times are taken before the files are read, so a file that changes meanwhile is compiled again.
  const changeTimes = new Map(
    filesIn(sources)
      .filter((name) => sourceExtension.test(name))
      .map((name) => [name, statOf(sources + sep + name)?.ctimeMs])
      .filter(([, timeMs]) => timeMs !== undefined),
  );
  for (const name of filesIn(dist))
    if (outputExtension.test(name) && !changeTimes.has(name.replace(outputExtension, '.ts')))
      rmSync(join(dist, name), { force: true });

  const compilerFile = join(dist, '.compiler');
  const compiler = compilerHash();
  const isSameCompiler = statOf(compilerFile) && readFileSync(compilerFile, 'utf8') === compiler;
  const isCurrent = (name) => {
    const output = statOf(dist + sep + name.replace(sourceExtension, '.js'));
    return output && Math.abs(output.mtimeMs - changeTimes.get(name)) < precisionMs;
  };
  const stale = [...changeTimes.keys()].filter((name) => !(isSameCompiler && isCurrent(name)));
  const outputs = stale.length === 0 ? [] : await transpile(stale, sources, dist);
  // A script comes after its map, because only the script is checked.
  outputs.sort((a, b) => a.path.endsWith('.js') - b.path.endsWith('.js'));
  for (const { path, contents } of outputs)
    write(path, contents, changeTimes.get(relative(dist, path).replace(outputExtension, '.ts')));
  if (!isSameCompiler) write(compilerFile, compiler, Date.now());
  return Math.max(...changeTimes.values());
}

/** Covers everything besides the source that an output depends on. */
function compilerHash() {
  return createHash('sha256')
    .update(readFileSync(fileURLToPath(import.meta.url)))
    .update(readFileSync(join(checkout, 'tsconfig.json')))
    .update(createRequire(import.meta.url)('esbuild/package.json').version)
    .digest('hex');
}

async function transpile(names, sources, dist) {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    absWorkingDir: dirname(sources),
    entryPoints: names.map((name) => join(sources, name)),
    outdir: dist,
    outbase: sources,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    sourcemap: true,
    sourcesContent: false,
    // Each file stays separate. Bundling is enabled only so that its imports can be renamed.
    bundle: true,
    treeShaking: false,
    plugins: [rewriteImportsPlugin],
    write: false,
    logLevel: 'silent',
  });
  return outputFiles;
}

const rewriteImportsPlugin = {
  name: 'imports-of-javascript',
  setup({ onResolve }) {
    onResolve({ filter: /./ }, ({ kind, path }) =>
      kind === 'entry-point'
        ? undefined
        : { path: path.replace(/^(\..*)\.ts$/, '$1.js'), external: true },
    );
  },
};

function write(path, contents, timeMs) {
  mkdirSync(dirname(path), { recursive: true });
  const tempPath = `${path}.${process.pid}.tmp`;
  writeFileSync(tempPath, contents);
  utimesSync(tempPath, timeMs / 1000, timeMs / 1000);
  renameSync(tempPath, path);
}

/** The `recursive` option of Node 20 takes several times as long, and this runs at each start of the command. */
function filesIn(folder, prefix = '') {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory()
      ? filesIn(folder + sep + entry.name, prefix + entry.name + sep)
      : prefix + entry.name,
  );
}

function statOf(path) {
  return statSync(path, { throwIfNoEntry: false });
}
