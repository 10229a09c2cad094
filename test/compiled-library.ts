/** A Vite plugin by which the tests run the library from `dist`, although they import `src` for its types. */
import { dirname, join, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { normalizePath, type Plugin } from 'vite';

const sources = fileURLToPath(new URL('../src', import.meta.url));
const dist = fileURLToPath(new URL('../dist', import.meta.url));

export const libraryFile = new RegExp(`^${normalizePath(dist).replace(/\W/g, '\\$&')}/`);

export const compiledLibrary: Plugin = {
  name: 'compiled-library',
  enforce: 'pre',
  resolveId(id, importer) {
    if (importer === undefined || !id.endsWith('.ts')) return undefined;
    const path = resolve(dirname(importer), id.startsWith('file:') ? fileURLToPath(id) : id);
    if (!path.startsWith(sources + sep)) return undefined;
    return normalizePath(join(dist, relative(sources, path).replace(/\.ts$/, '.js')));
  },
};
