/** The stored parts of a check are not reused after a change of anything that decides its runs. */

import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { isDeepStrictEqual } from 'node:util';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { CheckParts, checkHeaderIn } from '../../src/cli/files/check-parts.ts';
import { fingerprintOf } from '../../src/real-services/fingerprint.ts';
import { postgres, program, redis } from '../../src/real-services/index.ts';
import { packageFolder, packageProcess } from '../command-process.ts';
import { deep, deepSampled } from '../sizes.ts';
import { reader, untrackedInputs } from './programs/reader.ts';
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
  expect(!isDeepStrictEqual(fingerprintOf(nodes), before)).toBe(isOther);
});

test.skipIf(process.platform === 'win32').each([
  ['postgres', postgres(), 'postgres (PostgreSQL) 16.'],
  ['redis-server', redis(), 'Redis server v=7.2.'],
])('another version of %s makes another check, but another build does not', (name, node, title) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const [first, rebuilt, newer] = ['1 build=a', '1 build=b', '2 build=a'].map((version) => {
    const folder = project({ initdb: '', [name]: `#!/bin/sh\necho '${title}${version}'` });
    chmodSync(folder.file(name), 0o755);
    vi.stubEnv('PATH', folder.path);
    return fingerprintOf([node]);
  });
  expect(rebuilt).toEqual(first);
  expect(newer).not.toEqual(first);
});

describe('what a program or the system module has read', () => {
  function copyWith(changes: object) {
    const folder = project({ ...reader, ...changes });
    symlinkSync(packageFolder, folder.file('node_modules/counterpoint'), 'junction');
    return folder;
  }
  const command = (line: string, cwd: string, env = {}) =>
    spawnSync(process.execPath, [...packageProcess, ...line.split(' ')], {
      cwd,
      env: { ...process.env, token: 'a secret', RUNNER: cwd, ...env },
      encoding: 'utf8',
    });
  const first = copyWith({});
  beforeAll(() => {
    const line = 'check system.mjs --parts parts --shard 1/1 --workers 1';
    expect(command(line, first.path)).toMatchObject({ status: 0 });
    rmSync(first.file('mail.html'));
  }, 120_000);
  function mergeWith(name: string, env = {}) {
    const folder = copyWith({ [name]: '{}' });
    cpSync(first.file('parts'), folder.file('parts'), { recursive: true });
    return command('merge parts', folder.path, env);
  }

  /** Opens the parts as `merge` does, in a copy of the project with this change. */
  function openWith(file: string, variable = 'UNREAD'): void {
    onTestFinished(() => void vi.unstubAllEnvs());
    vi.stubEnv('token', 'a secret').stubEnv(variable, '');
    const [parts, { path }] = [first.file('parts'), copyWith({ [file]: '{}' })];
    const header = checkHeaderIn(parts, path);
    if (header) new CheckParts(parts, header, path);
  }

  const changedIn = (message: string) => /depends on (.*), which has changed/.exec(message)?.[1];

  test('makes merge fail after a change of a package', () => {
    const name = 'node_modules/rate/index.js';
    const { status, stderr } = mergeWith(name);
    expect([status, changedIn(stderr)]).toEqual([2, name]);
  });

  test.each([
    'node_modules/retry/index.js',
    'node_modules/fee/package.json',
    'node_modules/fee/node_modules/rate/index.js',
    'node_modules/optional/index.js',
    'limits-1.json',
    'mail.html',
    'rules/b.rule',
    'closed',
  ])('is stale after a change of %s', (name) => {
    const message = expect.toSatisfy((text) => name.includes(`${changedIn(text)}`));
    expect(() => openWith(name)).toThrow(expect.objectContaining({ message }));
  });

  test('is stale after a change of a variable', () => {
    expect(mergeWith('result.json', { token: 'another' })).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('environment variable token,'),
    });
  });

  test.each([
    ['node_modules/base/strict.json', 'UNREAD', 'strict.json'],
    ['bound-1.txt', 'UNREAD', 'bound-1.txt'],
    ['bound-2.json', 'UNREAD', 'bound-2.json'],
    ['bounds/b.txt', 'UNREAD', 'bounds'],
    ['result.json', 'BOUND1', 'BOUND1'],
    ['result.json', 'STRICT', 'STRICT'],
  ])('after a change of %s and the variable %s, the reason is %s', (file, variable, reason) => {
    expect(() => openWith(file, variable)).toThrow(`${reason}, which has changed`);
  });

  const withCode = (code: string) =>
    copyWith({ 'system.mjs': `${reader['system.mjs']} ${code}` }).path;

  test('includes every variable after a copy of the environment', () => {
    const cwd = withCode('const { limit } = { ...process.env };');
    expect(command('check system.mjs --parts parts --shard 1/1', cwd).status).toBe(0);
    expect(command('merge parts', cwd, { limit: '2' }).stderr).toContain('copies process.env');
    expect(command('merge parts', cwd, { npm_lifecycle_event: 'merge' }).status).toBe(0);
  });

  test.each(deepSampled(untrackedInputs, 3))('cannot be stored if the module %s', (use, code) => {
    expect(command('check system.mjs --parts parts', withCode(code))).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(`${use} at .*system.mjs`),
    });
  });

  deep.test('cannot be stored if the module loads an addon', () => {
    const code = `createRequire(${JSON.stringify(import.meta.url)})('lightningcss');`;
    expect(command('check system.mjs --parts parts', withCode(code))).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/loads the native addon .*lightningcss/),
    });
  });

  if (isBuiltin('node:sqlite'))
    test('cannot be stored if the module loads SQLite', () => {
      const { stderr } = command(
        'check system.mjs --parts parts',
        withCode(`import 'node:sqlite';`),
      );
      expect(stderr).toContain('loads node:sqlite');
    });

  test('is stored without the values of variables', () => {
    expect(readFileSync(first.file('parts/check-1-of-1.jsonl'), 'utf8')).not.toContain('a secret');
  });

  test('stays valid in a copy of the project with another file and another variable', () => {
    expect(mergeWith('result.json')).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('holds'),
    });
  });
});
