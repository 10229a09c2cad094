/** A program that cannot load gets the place of the error and its likely fix. */
import { expect, test } from 'vitest';
import { projects, runMain } from './projects.ts';

const project = projects();

test('experimental decorators without their setting, in a package whose source map points outside it', () => {
  const folder = project({
    'main.ts': "import { column } from 'orm'; export class Item { @column id = 1; }",
    'node_modules/orm/index.js':
      'exports.column = (target) => target.constructor;\n//# sourceMappingURL=index.map',
    'node_modules/orm/index.map':
      '{ "version": 3, "sources": ["../../src/column.ts"], "mappings": "AAAA" }',
  });
  expect(() => runMain(folder.file('main.ts'))).toThrow(
    /at main.ts:1; if the decorators of main.ts need experimentalDecorators/,
  );
});

test('an addon that was not built', () => {
  const folder = project({
    'main.cjs': "require('hasher');",
    'node_modules/hasher/index.js': "require(__dirname + '/build/hasher.node');",
  });
  expect(() => runMain(folder.file('main.cjs'))).toThrow('"npm rebuild hasher"');
});
