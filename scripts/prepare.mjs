// npm runs `prepare` when it installs the package from git, when it installs it from the path of a checkout, and on
// `npm ci` in the checkout itself. Only the first two need dist/, so only they build it.

import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const installedIn = process.env.npm_config_local_prefix ?? root;
// During `npm pack`, `prepack` has already built dist/.
const isBuilt = existsSync(new URL('../dist/cli/main.js', import.meta.url));

if (relative(root, installedIn) !== '' && !isBuilt) await import('./build.mjs');
