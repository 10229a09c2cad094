/**
 * Notebook Kit's runtime loads its recommended libraries from a CDN. A lesson must work offline, so the few that
 * lessons use come from node_modules and the others are removed.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Plugin } from 'esbuild';

const require = createRequire(import.meta.url);
const inputsStyle = join(dirname(require.resolve('@observablehq/inputs')), 'index.css');

const libraries = `
export const htl = () => import('htl');
export const html = () => import('htl').then(({ html }) => html);
export const svg = () => import('htl').then(({ svg }) => svg);
export const Inputs = () => import('./inputs.js');
export const md = () => import('./md.js').then(({ md }) => md);
`;

/** Matches the runtime's modules that do nothing but load a library from the network. */
const loaderPattern = /stdlib\/(zip|xlsx|tex|dot|duckdb|mermaid|leaflet|mapboxgl|vega-lite)\.js/;

/** The esbuild plugin that removes all network imports from the runtime. */
export const offline: Plugin = {
  name: 'offline',
  setup({ onLoad }) {
    onLoad({ filter: /notebook-kit[\\/]dist[\\/]src[\\/]runtime[\\/]/ }, ({ path }) => ({
      contents: withoutNetwork(readFileSync(path, 'utf8'), path.replaceAll('\\', '/')),
      loader: path.endsWith('.css') ? 'css' : 'js',
    }));
  },
};

function withoutNetwork(code: string, path: string): string {
  if (path.endsWith('stdlib/recommendedLibraries.js')) return libraries;
  if (path.endsWith('stdlib/inputs.css'))
    return code.replace(/@import url\("https:[^)]*\);/, readFileSync(inputsStyle, 'utf8'));
  if (loaderPattern.test(path)) return 'export {};';
  return code
    .replace(/"https:\/\/[^"]*\/(@observablehq\/inputs|htl)\/\+esm"/g, '"$1"')
    .replace(
      /import\("(https:\/\/[^"]*)"\)/g,
      'Promise.reject(new Error("a lesson loads nothing: $1"))',
    );
}
