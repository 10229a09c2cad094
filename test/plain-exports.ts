/**
 * Vitest reads each import through a getter, which costs the simulator and the checker an eighth of their time. This
 * plugin replaces the getters of a source module with their values once it has been evaluated.
 */
import { fileURLToPath } from 'node:url';
import { normalizePath, type Plugin } from 'vite';

const sources = normalizePath(fileURLToPath(new URL('../src/', import.meta.url)));

// Redefining a property leaves V8 with a slow hash table, until the object serves as a prototype in a `for in` loop.
const replaceGetters = `
for (const [name, value] of Object.entries(__vite_ssr_exports__))
  Object.defineProperty(__vite_ssr_exports__, name, { value, writable: true });
for (const _ in Object.create(__vite_ssr_exports__)) break;`;

export const plainExports: Plugin = {
  name: 'plain-exports',
  enforce: 'post',
  transform(code, id) {
    const hasConstantExports = id.startsWith(sources) && !/^export let /m.test(code);
    return hasConstantExports ? { code: code + replaceGetters, map: null } : undefined;
  },
};
