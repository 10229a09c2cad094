// `before` and `after` run around `npm pack` and `npm publish`. The packed manifest has no `prepare` script: only an
// install from git or from a checkout needs it, but npm would warn of it whenever the tarball is installed.

import { copyFileSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

const manifest = new URL('../package.json', import.meta.url);
const original = new URL('../package.unpacked.json', import.meta.url);

if (process.argv[2] === 'after') renameSync(original, manifest);
else if (existsSync(original)) {
  console.error('An earlier `npm pack` was interrupted; `npm run postpack` restores package.json.');
  process.exitCode = 1;
} else {
  await import('./build.mjs');
  await (await import('./bundle.mjs')).bundle();
  const packed = JSON.parse(readFileSync(manifest, 'utf8'));
  delete packed.scripts.prepare;
  copyFileSync(manifest, original);
  writeFileSync(manifest, `${JSON.stringify(packed, null, 2)}\n`);
}
