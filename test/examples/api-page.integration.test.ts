// docs/api.md: its code is that of docs/examples/api, prints what the page quotes, and its tables name real exports.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
// This example is a test itself; importing it registers its tests here.
import '../../docs/examples/api/lock.test.ts';
import { blocksOf, root, runProgram } from './pages.ts';

const page = 'docs/api.md';
const folder = 'docs/examples/api';
const readText = (file: string): string => readFileSync(join(root, file), 'utf8');

test('the page shows check.ts unchanged', () => {
  expect(blocksOf(page, 'check.ts')).toEqual([readText(`${folder}/check.ts`)]);
});

test.each([
  ['check', blocksOf(page, 'check.txt')[0] ?? ''],
  ['services', '1 trip failed after 2 retries\n'],
  ['files', 'linearizability: violated\nunbounded-wait: Approve\nrule group: shop\n'],
])('%s.ts prints its result', async (name, expected) => {
  const { code, printed } = await runProgram([], `${folder}/${name}.ts`);
  expect({ code, expected }).toEqual({ code: 0, expected: expect.stringMatching(/\S/) });
  expect(printed.slice(0, expected.length)).toBe(expected);
});

test('every name in the table is exported by the entry point in its row', async () => {
  const rows = [...readText(page).matchAll(/^\| ([^|]+)\| \[?`(counterpoint[^`]*)`/gm)];
  expect(rows.length).toBeGreaterThan(10);
  for (const [, cell = '', entryPoint = ''] of rows)
    for (const [, name] of cell.matchAll(/`(\w+)`/g))
      expect(Object.keys(await import(entryPoint)), entryPoint).toContain(name);
});
