/** The stored parts of a check are not reused after a change of the programs' configuration. */
import { expect, test } from 'vitest';
import { fingerprintOf } from '../../src/real-services/fingerprint.ts';
import { program } from '../../src/real-services/index.ts';
import { projects } from './projects.ts';

const project = projects();

test.each([
  ['limits.json', true],
  ['data/prices.yaml', true],
  ['flags.toml', true],
  ['config/default.json', true],
  ['result.json', false],
])('a change of %s makes another check: %s', (name, isOther) => {
  const folder = project({
    '.git': '',
    'package.json': '{ "scripts": { "check": "counterpoint check --json > ./result.json" } }',
    'app.cjs': "require('./limits'); read('data/prices.yaml'); get('/result', 'result');",
    [name]: '1',
  });
  const nodes = [program(folder.url('app.cjs'), { args: ['--flags=flags.toml'] })];
  const before = fingerprintOf(nodes);
  folder.write(name, '2');
  expect(fingerprintOf(nodes) !== before).toBe(isOther);
});
