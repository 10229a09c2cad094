/** In a checkout, the command runs compiled copies of its sources, which must be up to date. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { root } from './terminal.ts';

const { compileSources } = (await import(
  pathToFileURL(join(root, 'scripts/compile-sources.mjs')).href
)) as { readonly compileSources: (root: string) => Promise<void> };

const checkout = mkdtempSync(join(tmpdir(), 'counterpoint-compiled-'));
afterAll(() => rmSync(checkout, { recursive: true, force: true }));
mkdirSync(join(checkout, 'src', 'parts'), { recursive: true });
writeFileSync(join(checkout, 'package.json'), '{ "type": "module" }');

function write(name: string, text: string): void {
  writeFileSync(join(checkout, 'src', name), text);
}

async function compileAndImport(): Promise<unknown> {
  await compileSources(checkout);
  // Importing the same URL would return the module that is already loaded.
  const copy = join(checkout, `.compiled-${performance.now()}`);
  cpSync(join(checkout, 'dist'), copy, { recursive: true });
  const { total } = (await import(pathToFileURL(join(copy, 'sum.js')).href)) as { total: unknown };
  return total;
}

test('a source is compiled again when it changes, even if its size and its date are as before', async () => {
  write('sum.ts', `import { part } from './parts/one.ts';\nexport const total: number = part + 1;`);
  write('parts/one.ts', 'export const part: number = 1;');
  const date = new Date('2026-01-01');
  utimesSync(join(checkout, 'src/parts/one.ts'), date, date);
  expect(await compileAndImport()).toBe(2);
  write('parts/one.ts', 'export const part: number = 5;');
  utimesSync(join(checkout, 'src/parts/one.ts'), date, date);
  expect(await compileAndImport()).toBe(6);
});

test('the compiled copy of a deleted source is removed', async () => {
  write('parts/two.ts', 'export {};');
  await compileSources(checkout);
  expect(existsSync(join(checkout, 'dist/parts/two.js'))).toBe(true);
  rmSync(join(checkout, 'src/parts/two.ts'));
  await compileSources(checkout);
  expect(existsSync(join(checkout, 'dist/parts/two.js'))).toBe(false);
});

test('a string that looks like an import is not rewritten', async () => {
  const text = '\nimport { a } from "./a.ts";\n';
  write('sum.ts', `export const total = \`${text}\`;`);
  expect(await compileAndImport()).toBe(text);
});
