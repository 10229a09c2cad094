// Builds dist/ from src/: empties the folder, compiles, rewrites the declarations' imports to '.js', and builds the
// site.

import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import ts from 'typescript';

const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');

rmSync(dist, { recursive: true, force: true });
compile();
// The page script needs the DOM's types, so the compiler leaves it out. It has no public types.
buildSync({
  entryPoints: [join(root, 'src/explorer/browser/index.ts')],
  outdir: join(dist, 'explorer/browser'),
  bundle: true,
  format: 'esm',
  target: 'es2022',
});
for (const path of readdirSync(dist, { recursive: true, encoding: 'utf8' })) {
  if (path.endsWith('.d.ts')) rewriteImports(join(dist, path));
}
// `counterpoint site` unpacks this archive, so users of the package need none of the site's build tools.
execFileSync(
  process.execPath,
  [
    '--conditions=counterpoint-source',
    '--import',
    'tsx',
    'notebooks/kit/main.ts',
    'archive',
    'dist/site.br',
  ],
  { cwd: root, stdio: 'inherit' },
);

function compile() {
  const compiler = createRequire(import.meta.url).resolve('typescript/bin/tsc');
  try {
    execFileSync(process.execPath, [compiler, '-p', 'tsconfig.build.json'], {
      cwd: root,
      stdio: 'inherit',
    });
  } catch {
    console.error('build: the compiler found errors (above); dist/ is incomplete.');
    process.exit(1);
  }
}

/**
 * `rewriteRelativeImportExtensions` only affects the JavaScript: the compiler leaves './x.ts' in the declarations, and
 * no such file is published.
 */
function rewriteImports(path) {
  const text = readFileSync(path, 'utf8');
  let rewritten = text;
  for (const specifier of relativeSpecifiers(
    ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true),
  ).reverse()) {
    const end = specifier.getEnd() - 1;
    rewritten = `${rewritten.slice(0, end - '.ts'.length)}.js${rewritten.slice(end)}`;
  }
  if (rewritten !== text) writeFileSync(path, rewritten);
}

/** The string literals that import another source file by a relative path, in source order. */
function relativeSpecifiers(source) {
  const specifiers = [];
  visit(source);
  return specifiers;

  function visit(node) {
    const specifier = ts.isImportTypeNode(node) ? node.argument.literal : node.moduleSpecifier;
    if (
      specifier &&
      ts.isStringLiteral(specifier) &&
      /^\.{1,2}\/.*(?<!\.d)\.ts$/.test(specifier.text)
    ) {
      specifiers.push(specifier);
    }
    ts.forEachChild(node, visit);
  }
}
