/** A Vite plugin that redirects the tests' imports of fast-check if TEST_SEED_OFFSET is set. */
import { fileURLToPath } from 'node:url';
import { normalizePath, type Plugin } from 'vite';

const replacement = normalizePath(fileURLToPath(new URL('fast-check.ts', import.meta.url)));
const { TEST_SEED_OFFSET: offset } = process.env;
if (offset !== undefined && !/^\d{1,9}$/.test(offset))
  throw new Error(`TEST_SEED_OFFSET is "${offset}"; use a whole number of up to nine digits`);

export const newSeeds: Plugin = {
  name: 'new-seeds',
  enforce: 'pre',
  resolveId: (id, importer) =>
    offset !== undefined && id === 'fast-check' && importer !== replacement
      ? replacement
      : undefined,
};
