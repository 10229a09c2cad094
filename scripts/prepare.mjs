// npm runs `prepare` when it installs the package from git, when it installs it from the path of a checkout, and on
// `npm ci` in the checkout itself. Only the first two need the declarations and the site.

import { statSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileSources } from './compile-sources.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const installedIn = process.env.npm_config_local_prefix ?? root;
const changedAtMs = await compileSources();
// During `npm pack`, `prepack` has already built everything. The site is the last file of a build.
const site = statSync(new URL('../dist/site.br', import.meta.url), { throwIfNoEntry: false });
const isBuilt = site !== undefined && site.mtimeMs > changedAtMs;

if (relative(root, installedIn) !== '' && !isBuilt) await import('./build.mjs');
