// npm runs `prepare` when it installs the package from git or from the path of a checkout, and on `npm ci` in the
// checkout itself. All but the last need the declarations, the site and the bundle. pack.mjs makes them for a tarball.

import { statSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileSources } from './compile-sources.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const installedIn = process.env.npm_config_local_prefix ?? root;
const changedAtMs = await compileSources();
// The site is the last file of a build.
const site = statSync(new URL('../dist/site.br', import.meta.url), { throwIfNoEntry: false });
const isBuilt = site !== undefined && site.mtimeMs > changedAtMs;
// A package manager that reads the manifest only once still runs this script after `prepack`.
const isPacked = ['pack', 'publish'].includes(process.env.npm_command);

if (isPacked || relative(root, installedIn) !== '') {
  if (!isBuilt) await import('./build.mjs');
  await (await import('./bundle.mjs')).bundle();
}
