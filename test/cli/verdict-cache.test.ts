/** A cached verdict is reused only for the same system, inputs and code. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest';
import { verdictCache } from '../../src/cli/files/verdict-cache.ts';
import { folderWith } from './terminal.ts';

const folder = folderWith({});
const entries = folder.file('node_modules/.cache/counterpoint');
const raft = { typed: 'raft', module: undefined };
const result = { verdict: 'unknown', limit: Infinity, run: undefined };
const entry = ({ typed = 'raft', maxStates = 10, code = 'a' } = {}) =>
  verdictCache({ ...raft, typed }, { maxStates }, folder.path, () => code);

beforeEach(() => {
  vi.stubEnv('COUNTERPOINT_CACHE', '');
  rmSync(entries, { recursive: true, force: true });
  mkdirSync(entries, { recursive: true });
});
afterEach(() => vi.unstubAllEnvs());
afterAll(() => folder.remove());

test('a verdict comes back unchanged, also in a subfolder of the project', () => {
  verdictCache(raft, {}, folder.path)?.write(result);
  expect(verdictCache(raft, {}, folder.file('models'))?.read()).toStrictEqual(result);
});

test.each([{ typed: 'paxos' }, { maxStates: 11 }, { code: 'b' }])('%j is a miss', (change) => {
  entry()?.write(result);
  expect(entry()?.read()).toEqual(result);
  expect(entry(change)?.read()).toBeUndefined();
});

test('an entry that is cut or changed at any byte is a miss, and can be replaced', () => {
  entry()?.write(result);
  const file = join(entries, String(readdirSync(entries)[0]));
  const text = readFileSync(file, 'utf8');
  for (const [index, character] of [...text].entries())
    for (const rest of ['', (character === 'a' ? 'b' : 'a') + text.slice(index + 1)]) {
      writeFileSync(file, text.slice(0, index) + rest);
      expect(entry()?.read()).toBeUndefined();
    }
  entry()?.write(result);
  expect(entry()?.read()).toEqual(result);
});

test('a cache that cannot be written is no error', () => {
  rmSync(entries, { recursive: true });
  writeFileSync(entries, '');
  entry()?.write(result);
  expect(entry()?.read()).toBeUndefined();
});

test('there is no cache for a module, or in the environment of the other tests', () => {
  expect(verdictCache({ typed: 'mine.ts', module: 'abc' }, {}, folder.path)).toBeUndefined();
  vi.unstubAllEnvs();
  expect(entry()).toBeUndefined();
});
