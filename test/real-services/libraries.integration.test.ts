/** Small programs on the libraries that most backends use. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packageFolder, packageProcess } from '../command-process.ts';
import { frameworkPackages, hasTool } from '../prerequisites.ts';
import { deepSized } from '../sizes.ts';
import { retryingDispatcher, stripeCheckout, undiciClient } from './programs/http-clients.ts';
import { nestShop } from './programs/nest-shop.ts';
import { type Files, inNode, projects, runMain, simulate } from './projects.ts';

const emptyProject = projects();

function project(files: Files) {
  const folder = emptyProject(files);
  mkdirSync(folder.file('node_modules'));
  symlinkSync(packageFolder, folder.file('node_modules/counterpoint'), 'junction');
  for (const name of readdirSync(frameworkPackages).filter((entry) => !entry.startsWith('.')))
    symlinkSync(join(frameworkPackages, name), folder.file(`node_modules/${name}`), 'junction');
  /** Each command is a process of its own. */
  const counterpoint = (command: string, ...args: string[]) => {
    const line = [...packageProcess, command, ...args];
    const { status, stdout, stderr } = spawnSync(process.execPath, line, {
      cwd: folder.path,
      encoding: 'utf8',
      timeout: 280_000,
    });
    return { status, out: stdout + stderr };
  };
  return { ...folder, counterpoint };
}

/** A stall of the first such message shows the bug, a second process replays it, and the fix holds in fuzzing. */
function expectBugAndFix(
  files: Files,
  bug: { readonly set: string; readonly node: string; readonly message: string },
  property: string,
  runs: number,
): void {
  const point = { moment: 'before', nth: 1, message: bug.message };
  const faults = [{ fault: 'stall', node: bug.node, point, forMs: 1500 }];
  const { counterpoint } = project({ ...files, 'faults.json': JSON.stringify(faults) });
  const violated = { status: 1, out: expect.stringContaining(property) };
  const options = ['--set', bug.set, '--faults', 'faults.json', '--trace', 'bug.jsonl'];
  expect(counterpoint('run', 'system.mjs', ...options)).toMatchObject(violated);
  expect(counterpoint('replay', 'bug.jsonl')).toMatchObject(violated);
  expect(
    counterpoint('fuzz', 'system.mjs', '--workers', '1', '--runs', String(deepSized(runs, 3))),
  ).toEqual({
    status: 0,
    out: expect.any(String),
  });
}

describe.runIf(hasTool('frameworks'))('libraries', () => {
  test.runIf(hasTool('postgres'))(
    'NestJS with TypeORM, from source and over TLS, oversells without a lock',
    () => {
      const bug = { set: 'locks=false', node: 'db', message: 'SQL update' };
      expectBugAndFix(nestShop, bug, 'never oversold', 10);
    },
  );

  test('the Stripe SDK charges twice without an idempotency key', () => {
    const bug = { set: 'sendsKey=false', node: 'user', message: 'HTTP 200' };
    expectBugAndFix(stripeCheckout, bug, 'charged at most once', 30);
  });

  test('bcrypt and argon2 give the hashes of Node, and take virtual time', () => {
    const entry = project({
      'main.mjs': `import argon2 from 'argon2'; import bcrypt from 'bcrypt';
        const timed = async (work) => { const start = performance.now(); await work(); return performance.now() - start; };
        const small = { memoryCost: 8192, timeCost: 3 };
        export const main = async (input) => input === 'times'
          ? [await timed(() => bcrypt.hash('a', 7)), await timed(() => argon2.hash('a', small))]
          : [
            await bcrypt.hash('a', '$2b$04$abcdefghijklmnopqrstuu'),
            await bcrypt.compare('a', bcrypt.hashSync('a', 4)),
            await bcrypt.compare('b', await bcrypt.hash('a', 4)),
            await bcrypt.hash('a', 'no salt').catch(({ message }) => message),
            await argon2.hash('a', { ...small, salt: Buffer.alloc(8) }),
            await argon2.verify(await argon2.hash('a', small), 'a'),
          ];`,
    }).file('main.mjs');
    expect(simulate(entry)).toEqual([inNode(entry)]);
    // Each takes an eighth of the time of its usual settings.
    expect(simulate(entry, 'times')).toEqual([
      Array(2).fill(expect.toSatisfy((ms) => ms > 3.7 && ms < 16)),
    ]);
  });

  test('remembered hashes have the values and the order of Node', () => {
    const entry = project({
      'main.mjs': `import crypto from 'node:crypto'; import bcrypt from 'bcryptjs';
        export async function main() {
          const seen = [];
          for (const [password, salt, cost] of ['aa4', 'aa4', 'ba4', 'ab4', 'aa5']) {
            const setting = '$2b$0' + cost + '$' + salt.repeat(22);
            seen.push(bcrypt.hashSync(password, setting));
            const hash = bcrypt.hash(password, setting).then((value) => seen.push(value));
            await null; await null;
            seen.push('before the hash');
            await hash;
            const key = crypto.scryptSync(password, new TextEncoder().encode(salt).buffer, 8, { N: 2 ** cost });
            const other = crypto.scryptSync(Buffer.from(password), salt, 8, { N: 2 ** cost });
            seen.push(key.toString('hex'), other.reverse().toString('hex'));
            seen.push(await new Promise((resolve) => crypto.pbkdf2(password, salt, +cost, 8, 'sha1',
              (error, value) => resolve(error + value.reverse().toString('hex')))));
          }
          return seen;
        }`,
    }).file('main.mjs');
    expect(simulate(entry)).toEqual([inNode(entry)]);
  });

  test('bcryptjs computes a hash once', () => {
    const entry = project({
      'main.cjs': `const { hashSync } = require('bcryptjs');
        exports.main = () => {
          const hash = () => hashSync('a', '$2b$04$' + 'a'.repeat(22));
          const [first, { now }] = [hash(), Date];
          // Each round reads the clock.
          Date.now = undefined;
          try { return hash() === first; } finally { Date.now = now; }
        };`,
    }).file('main.cjs');
    expect(simulate(entry)).toEqual([true]);
  });

  test('undici makes requests, with the same digest in two processes', () => {
    const { counterpoint } = project(undiciClient);
    const [first, second] = [1, 2].map(() =>
      JSON.parse(counterpoint('run', 'system.mjs', '--seed', '1', '--json').out),
    );
    expect(first).toMatchObject({ verdict: 'holds', digest: second.digest });
  });

  test('fetch retries through a dispatcher of undici, as in Node', () => {
    const entry = project(retryingDispatcher).file('main.mjs');
    expect([...simulate(entry), inNode(entry)]).toEqual(['2,3,4,6', '2,3,4,6']);
  });

  test('pino writes to a file, and only its transports that print are accepted', () => {
    const entry = project({
      'main.mjs': `import { readFileSync } from 'node:fs'; import { once } from 'node:events'; import pino from 'pino';
        export async function main(input) {
          if (input) pino({ transport: { targets: input.split(' ').map((target) => ({ target })) } }).info('via a transport');
          const dest = import.meta.dirname + '/logs/app.log';
          const stream = pino.destination({ dest, mkdir: true, sync: false });
          pino(stream).info('a line');
          await once((stream.end(), stream), 'close');
          return JSON.parse(readFileSync(dest)).msg;
        }`,
    }).file('main.mjs');
    expect(simulate(entry)).toEqual(['a line']);
    const printed = runMain(entry, 'pino/file');
    expect(printed.verdict).toBe('holds');
    expect(JSON.stringify(printed.trace)).toContain('via a transport');
    expect(runMain(entry, 'pino/file pg').reason).toMatch(/pg\/.* as a transport of pino/);
  });
});

test('a program that runs out of memory is reported as such', () => {
  const folder = emptyProject({
    'main.mjs':
      'export const main = () => Array.from({ length: 10_000 }, () => new Array(100_000).fill(1.5)).length',
    'system.mjs': `import { client, defineRealServices } from ${JSON.stringify(new URL('../../dist/real-services/index.js', import.meta.url))};
      const user = client(new URL('./main.mjs', import.meta.url), { operations: [{ type: 'main' }] });
      export const system = defineRealServices({ name: 'memory', nodes: { user } });`,
  });
  const line = [...packageProcess, 'run', folder.file('system.mjs')];
  const env = { ...process.env, NODE_OPTIONS: '--max-old-space-size=300' };
  expect(spawnSync(process.execPath, line, { env, encoding: 'utf8' })).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('ran out of memory'),
  });
});
