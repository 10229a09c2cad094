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

test.each(['lock.ts', 'check.ts'])('the page shows %s unchanged', (name) => {
  expect(blocksOf(page, name)).toEqual([readText(`${folder}/${name}`)]);
});

test.each(['check', 'services', 'files'])('%s.ts prints what the page quotes', async (name) => {
  const { code, printed } = await runProgram([], `${folder}/${name}.ts`);
  const quoted = blocksOf(page, `${name}.txt`);
  expect({ code, quoted }).toEqual({ code: 0, quoted: [expect.stringMatching(/\S/)] });
  expect(printed.slice(0, quoted[0]?.length)).toBe(quoted[0]);
});

test('every function in the tables is exported', async () => {
  const entryPoints = await Promise.all([
    import('counterpoint'),
    import('counterpoint/designs'),
    import('counterpoint/fuzzing'),
    import('counterpoint/histories'),
    import('counterpoint/monitoring'),
    import('counterpoint/patterns'),
    import('counterpoint/real-services'),
    import('counterpoint/reports'),
    import('counterpoint/statistics'),
    import('counterpoint/workflows'),
  ]);
  const exported = new Set(entryPoints.flatMap(Object.keys));
  const firstColumn = readText(page).match(/^\| [^|]+/gm) ?? [];
  const names = [...firstColumn.join().matchAll(/`(\w+)\(/g)].map(([, name = '']) => name);
  expect(names.length).toBeGreaterThan(30);
  expect(names.filter((name) => !exported.has(name))).toEqual([]);
});
