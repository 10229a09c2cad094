/** With `engine-strict`, `npm ci` fails if one package excludes the version of Node. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { expect, test } from 'vitest';

const require = createRequire(import.meta.url);
const { minVersion, satisfies } = require('semver');
const packages: Record<string, { optional?: boolean; engines?: { node?: string } }> = JSON.parse(
  readFileSync(new URL('../../package-lock.json', import.meta.url), 'utf8'),
).packages;

test('each required package accepts the oldest Node that we support', () => {
  const { version } = minVersion(require('../../package.json').engines.node);
  const rejecting = Object.entries(packages).filter(
    ([, { optional, engines }]) => !optional && !satisfies(version, engines?.node ?? '*'),
  );
  expect(rejecting.map(([name]) => name)).toEqual([]);
});

// pnpm would bind such a peer to our aliased copy, whatever version the user has installed.
test('no peer is also a dependency under an alias', () => {
  const { dependencies, peerDependencies, peerDependenciesMeta } = require('../../package.json');
  for (const peer of Object.keys({ ...peerDependencies, ...peerDependenciesMeta }))
    expect(Object.values(dependencies).join()).not.toContain(`npm:${peer}@`);
});
