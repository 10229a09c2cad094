/** The parts of Node that reach the real process, its files or its sockets by themselves. */
import { isBuiltin } from 'node:module';
import { expect, test } from 'vitest';
import { inNode, projects, runMain, simulate } from './projects.ts';

const parts = projects()({
  '.env': 'GREETING="good day"',
  'main.cjs': 'exports.main = (code) => eval(code);',
});
const entry = parts.file('main.cjs');
const wasi = "new (require('node:wasi').WASI)";

test.each([
  "process.loadEnvFile(__dirname + '/.env'), process.env.GREETING",
  `typeof ${wasi}({ version: 'preview1' }).wasiImport`,
  "[Map, Buffer, require('node:http').Server].map(({ prototype: p }) => (p.starts = (p.starts ?? 0) + 1))",
])('%s gives the same as in Node, in every start', (code) => {
  expect(simulate(entry, code)).toEqual([inNode(entry, code)]);
});

test.each([
  [`${wasi}({ version: 'preview1', preopens: { '/': __dirname } })`, 'WASI with preopens'],
  ["require('node:inspector').open(0, '127.0.0.1')", 'the inspector'],
  ["require('node:v8').writeHeapSnapshot(__dirname + '/heap')", 'a heap snapshot'],
  ["process.report.writeReport(__dirname + '/report')", 'a diagnostic report'],
  ...(isBuiltin('node:sqlite')
    ? [["new (require('node:sqlite').DatabaseSync)(__dirname + '/db')", 'a file of SQLite']]
    : []),
])('%s is rejected', (code, facility) => {
  expect(runMain(entry, code).reason).toContain(facility);
});
