/**
 * Notebook Kit's runtime loads its recommended libraries from a CDN. A lesson must work offline, so its controls come
 * from node_modules and the other libraries are removed.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'rolldown';
import { root } from './course.ts';

const inputs = JSON.stringify(join(root, 'notebooks/kit/inputs.ts'));
const libraries = `export const Inputs = async () => (await import(${inputs})).controls;`;

/** Matches the runtime's modules that do nothing but load a library or a data set from the network. */
const loaderPattern = /stdlib[\\/](zip|xlsx|duckdb|sampleDatasets)\.js/;

/** The plugin that removes all network imports from the runtime. */
export const offline: Plugin = {
  name: 'offline',
  load: {
    filter: { id: /notebook-kit[\\/]dist[\\/]src[\\/]runtime[\\/]/ },
    handler(path) {
      if (path.endsWith('recommendedLibraries.js')) return libraries;
      if (loaderPattern.test(path)) return 'export {};';
      return readFileSync(path, 'utf8').replace(
        /import\("(https:\/\/[^"]*)"\)/g,
        'Promise.reject(new Error("a lesson loads nothing: $1"))',
      );
    },
  },
};
