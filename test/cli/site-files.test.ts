/** The archive of the site, and writing it next to the user's own files. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { packSite, unpackSite, writeSite } from '../../src/cli/files/site-files.ts';
import { folderWith } from './terminal.ts';

const folder = folderWith({ 'index.html': 'mine', 'outside.txt': 'mine' });
afterAll(folder.remove);

test('the archive keeps text, empty files and binary data', () => {
  const files = new Map<string, string | Uint8Array>([
    ['a/中文.html', 'line\n“二”'],
    ['empty', ''],
    ['b.png', Uint8Array.of(0, 255, 10)],
  ]);
  const expected = [...files].map(([path, content]) => [path, Buffer.from(content)]);
  expect([...unpackSite(packSite(files))]).toEqual(expected);
});

test('a file that `site` did not write is never replaced', async () => {
  const files = new Map(Object.entries({ 'a.html': 'new', 'index.html': 'new' }));
  await expect(writeSite(files, '.', folder.path)).rejects.toThrow('index.html already exists');
  expect(readFileSync(folder.file('index.html'), 'utf8')).toBe('mine');
  expect(existsSync(folder.file('a.html'))).toBe(false);
});

test('writing again replaces or removes the earlier pages, and nothing else', async () => {
  mkdirSync(folder.file('out'));
  folder.write('out/CNAME', 'mine');
  folder.write('out/counterpoint-site.json', '["../outside.txt"]');
  await writeSite(
    new Map(Object.entries({ 'index.html': '1', 'x/old.html': '1' })),
    'out',
    folder.path,
  );
  await writeSite(new Map([['index.html', '2']]), 'out', folder.path);
  expect(readFileSync(folder.file('out/index.html'), 'utf8')).toBe('2');
  const stillExist = ['out/x/old.html', 'out/CNAME', 'outside.txt'].map((file) =>
    existsSync(folder.file(file)),
  );
  expect(stillExist).toEqual([false, true, true]);
});
