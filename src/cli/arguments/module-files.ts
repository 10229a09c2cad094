/** Finds the local files that a user's module depends on. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

const extensions = ['', '.ts', '.mts', '.cts', '.js', '.mjs', '.cjs', '.json'];
const indexFiles = ['/index.ts', '/index.js'];

/** A relative path after `from`, `import`, `import(` or `require(`. */
export const relativeImport = /\b(?:from|import|require)\s*\(?\s*['"`](\.{1,2}\/[^'"`\n]+)['"`]/g;
/** Any relative path in quotes, which includes data files that the module reads. */
export const relativePath = /['"`](\.{1,2}\/[^'"`\n]+)['"`]/g;

/**
 * The text of the module, then of every file that it names, directly or not, by path. Packages are not searched.
 * The first group of `reference` is the relative path.
 */
export async function moduleFiles(
  module: string,
  reference: RegExp,
): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  const add = async (path: string): Promise<boolean> => {
    if (files.has(path)) return true;
    const text = await readFile(path, 'utf8').catch(() => undefined);
    if (text === undefined) return false;
    files.set(path, text);
    for (const [, name = ''] of text.matchAll(reference)) {
      const named = resolve(dirname(path), name);
      const candidates = [...extensions, ...indexFiles].map((ending) => named + ending);
      // TypeScript is imported by the name of the compiled file.
      for (const one of [...candidates, named.replace(/js$/, 'ts')]) if (await add(one)) break;
    }
    return true;
  };
  await add(module);
  return files;
}

/** The SHA-256 of the module, followed by `+` and a hash of its local imports if it has any. */
export async function moduleHash(path: string, source: Uint8Array): Promise<string> {
  const own = createHash('sha256').update(source).digest('hex');
  const [, ...imports] = (await moduleFiles(path, relativeImport)).values();
  if (imports.length === 0) return own;
  return `${own}+${createHash('sha256').update(JSON.stringify(imports)).digest('hex').slice(0, 16)}`;
}
