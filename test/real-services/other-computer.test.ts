/** The parts of a replay on another computer that need no second process. */
import { normalize, relative } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { replay, run, runFileOf } from '../../src/index.ts';
import { client, defineRealServices, postgres } from '../../src/real-services/index.ts';
import {
  asRecorded,
  withRecordedHandshakes,
} from '../../src/real-services/node/recorded-handshakes.ts';
import type { Segment } from '../../src/real-services/node/tcp-state.ts';
import { installedFolders } from '../../src/real-services/postgres/server.ts';
import { encode, int32 } from '../../src/real-services/postgres/wire.ts';
import { hasTool } from '../prerequisites.ts';
import { projects } from './projects.ts';
import { resultsOf } from './results.ts';

const project = projects();

function systemReturning(expression: string) {
  const { url } = project({ 'user.mjs': `export const main = async () => ${expression};` });
  const user = client(url('user.mjs'), { operations: [{ type: 'main' }] });
  return defineRealServices({ name: 'clock', nodes: { user } });
}

test('a run and its replay have the given zone and locale, and leave those of other runs alone', () => {
  const system = systemReturning('[new Date().getHours(), 0.5.toLocaleString()]');
  const local = () => [String(new Date(0)), resultsOf(run(system, { seed: 1, trace: true }))];
  const before = local();
  const regionalSettings = { timeZone: 'Pacific/Kiritimati', locale: 'de-DE' };
  const abroad = run(system, { seed: 1, trace: true, regionalSettings });
  expect(resultsOf(abroad)).toEqual([[14, '0,5']]);
  expect(local()).toEqual(before);
  expect(replay(system, runFileOf(abroad)).trace).toEqual(abroad.trace);
  expect(() =>
    run(system, { seed: 1, regionalSettings: { ...regionalSettings, timeZone: 'Berlin' } }),
  ).toThrow(/"Berlin".*a time zone/);
});

test.runIf(hasTool('postgres'))('a replay takes the version of PostgreSQL from the file', () => {
  const input = ['a select version()', 'a show server_version'];
  const app = client(new URL('./programs/sessions.ts', import.meta.url), {
    operations: [{ type: 'simulate', input }],
  });
  const system = defineRealServices({ name: 'version', nodes: { db: postgres(), app } });
  const text = JSON.stringify(runFileOf(run(system, { seed: 1, trace: true })));
  const version = /PostgreSQL (\d+\.\d+)/.exec(text)?.[1] ?? '';
  const other = version.replace(/\d/, '9');
  const file = JSON.parse(text, (key, value) =>
    key === 'data' ? value.replaceAll(version, other) : value,
  );
  expect(JSON.stringify(replay(system, file).trace)).toContain(`PostgreSQL ${other}`);
});

const result = (column: string, value: string): string =>
  [
    { type: 'T', body: `\0\x01${column}${'\0'.repeat(19)}` },
    { type: 'D', body: `\0\x01${int32(value.length)}${value}` },
    { type: 'C', body: 'SELECT 1\0' },
  ]
    .map(encode)
    .join('');

test.each([
  ['Redis session', 'in1', true, '+OK', '-ERR'],
  ['Redis session', 'out1', false, 'AUTH a', 'AUTH b'],
  ['Redis reply', 'in1', false, ':1', ':2'],
  ['SQL session', 'in1', false, 'R', 'E'],
  [
    'SQL result',
    'in1',
    true,
    result('v', 'PostgreSQL 15, 64-bit'),
    result('v', 'PostgreSQL 18, 64-bit'),
  ],
  ['SQL result', 'in1', false, result('server_version', '1'), result('server_version', '2')],
])(
  '%s from the socket %s is taken from the recording: %s',
  (type, socket, isTaken, before, now) => {
    const segment = (data: string): Segment => ({
      type,
      tcp: { kind: 'data', source: `1:${socket}`, seq: 1, data },
    });
    const sent = withRecordedHandshakes([{ to: 'peer', message: segment(before) }], () =>
      asRecorded('peer', segment(now)),
    );
    expect(sent.tcp.data).toBe(isTaken ? before : now);
  },
);

test('messages quote neither the password of a URL nor nondeterministic data', () => {
  expect(() => postgres('postgres://app:made-up@db/shop')).toThrow(/^(?!.*made-up).*app:\*\*\*@db/);
  // The kernel counts CPU time in ticks, so two executions differ only if each waits for the next one.
  const nextTick =
    '((start) => { while (process.cpuUsage().user === start); return start; })(process.cpuUsage().user)';
  const { reason } = run(systemReturning(`'made-up' + ${nextTick}`), { seed: 1 });
  expect(reason).toContain('the same inputs gave different results;');
});

test('PostgreSQL is looked for in the folders of its installers, the newest first', () => {
  const folders = [
    'usr/lib/postgresql/15/bin',
    'opt/homebrew/opt/postgresql@17/bin',
    'opt/homebrew/opt/postgresql@9.6/bin',
    'usr/local/opt/postgresql/bin',
    'home/linuxbrew/.linuxbrew/opt/postgresql@16/bin',
    'Applications/Postgres.app/Contents/Versions/18/bin',
  ];
  const { path } = project(
    Object.fromEntries(
      [...folders, 'opt/homebrew/opt/libpq/bin'].map((name) => [`${name}/initdb`, '']),
    ),
  );
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('HOMEBREW_PREFIX', '');
  expect(installedFolders(path).map((name) => relative(path, name))).toEqual(
    folders.map(normalize),
  );
});
