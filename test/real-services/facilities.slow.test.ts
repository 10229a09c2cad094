/** TLS, DNS, the thread pool and native addons in a program. */
import { describe, expect, test } from 'vitest';
import { run } from '../../src/index.ts';
import { client, defineRealServices, program } from '../../src/real-services/index.ts';
import { inNode, projects, runMain, simulate } from './projects.ts';
import { resultsOf } from './results.ts';

const project = projects();

const folder = project({
  'server.mjs': `import https from 'node:https'; import net from 'node:net'; import tls from 'node:tls';
    https.createServer((request, response) => response.end(request.headers.host + ' ' + request.socket.encrypted)).listen(443);
    tls.createServer((socket) => socket.pipe(socket)).listen(7);
    net.createServer((socket) => socket.once('data', () => socket.write('go', () => socket.pipe(socket)))).listen(25);`,
  'user.mjs': `import dns from 'node:dns/promises'; import { once } from 'node:events'; import https from 'node:https';
    import net from 'node:net'; import tls from 'node:tls';
    const echo = async (socket) => {
      await once(socket, 'secureConnect');
      return [socket.authorized, socket instanceof tls.TLSSocket, (await socket.end('echo').toArray()).join('')];
    };
    export const viaFetch = async () => (await fetch('https://pay.test/')).text();
    export const viaHttps = async () => (await (await once(https.get('https://server'), 'response'))[0].toArray()).join('');
    export const viaTls = () => echo(tls.connect(7, 'server', { servername: 'server' }));
    export async function upgraded() {
      const socket = net.connect(25, 'server');
      socket.write('STARTTLS');
      await once(socket, 'data');
      return (await Promise.all([echo(tls.connect({ socket })), once(socket, 'close')]))[0];
    }
    export async function viaAddress() {
      const { address } = await dns.lookup('pay.test');
      const same = await new dns.Resolver().resolve4('pay.test');
      return [net.isIPv4(address), same[0] === address, await echo(tls.connect({ host: address, port: 7 }))];
    }`,
  'pool.mjs': `import crypto from 'node:crypto'; import { promisify } from 'node:util'; import zlib from 'node:zlib';
    const hex = (bytes) => Buffer.from(bytes).toString('hex');
    const inputs = {
      async results() {
        const long = Buffer.from(Array.from({ length: 50000 }, (_, index) => index).join());
        const key = await crypto.subtle.importKey('raw', Buffer.from('key'), { name: 'HMAC', hash: 'SHA-256' }, false, ['sign']);
        const { publicKey, privateKey } = await promisify(crypto.generateKeyPair)('ed25519');
        const gunzip = zlib.createGunzip().end(await promisify(zlib.gzip)(long));
        return [
          hex(await promisify(crypto.scrypt)('a', 'b', 8, { N: 16 })),
          hex(await promisify(crypto.pbkdf2)('a', 'b', 2, 8, 'sha256')),
          hex(await promisify(crypto.hkdf)('sha256', 'a', 'b', 'c', 8)),
          hex(await crypto.subtle.sign('HMAC', key, long)),
          await promisify(crypto.verify)(null, long, publicKey, await promisify(crypto.sign)(null, long, privateKey)),
          long.equals(Buffer.concat(await gunzip.toArray())),
          String(await promisify(zlib.brotliDecompress)(await promisify(zlib.brotliCompress)('a'))),
          await promisify(zlib.gunzip)('no gzip').catch(({ code }) => code),
          await crypto.subtle.digest('none', long).catch(({ name }) => name),
          await promisify(crypto.scrypt)('a', 'b', 8, { N: 3 }).catch(({ code }) => code),
        ];
      },
      times() {
        const start = performance.now();
        const hash = () => promisify(crypto.pbkdf2)('a', 'b', 4000, 8, 'sha1').then(() => performance.now() - start);
        return Promise.all(Array.from({ length: 5 }, hash));
      },
    };
    export const main = (input) => inputs[input]();`,
  'sign-up.mjs': `import { scrypt } from 'node:crypto'; import { promisify } from 'node:util'; import http from 'node:http';
    const users = new Set();
    http.createServer(async ({ url }, response) => {
      if (users.has(url)) return response.end('taken');
      await promisify(scrypt)('password', 'salt', 8, { N: 4096 });
      if (process.env.CHECKS_AGAIN === 'true' && users.has(url)) return response.end('taken');
      users.add(url);
      response.end('created');
    }).listen(80);`,
  'visitor.mjs': "export const signUp = async (name) => (await fetch('http://app/' + name)).text()",
  'node_modules/native/addon.node': 'not a library',
  'node_modules/bufferutil/addon.node': 'not a library',
  'addons.cjs': `const { Base, call } = require('native/addon.node');
    class Derived extends Base {}
    const uses = { nothing: () => typeof call, call, construct: () => new Derived(), accelerator: () => require('bufferutil/addon.node') };
    exports.main = (use) => { try { return uses[use](); } catch { return 'caught'; } };`,
});

test.each([
  ['viaFetch', 'pay.test true'],
  ['viaHttps', 'server true'],
  ['viaTls', [true, true, 'echo']],
  ['upgraded', [true, true, 'echo']],
  ['viaAddress', [true, true, [true, true, 'echo']]],
])('TLS reaches a node: %s', (type, expected) => {
  const nodes = {
    user: client(folder.url('user.mjs'), {
      operations: [{ type }],
      hosts: { 'pay.test': 'server' },
    }),
    server: program(folder.url('server.mjs')),
  };
  const result = run(defineRealServices({ name: 'tls', nodes }), { seed: 1, trace: true });
  expect([result.verdict, ...resultsOf(result)]).toEqual(['holds', expected]);
});

describe('the thread pool', () => {
  const entry = folder.file('pool.mjs');

  test('gives the results and errors of Node', () => {
    expect(simulate(entry, 'results')).toEqual([inNode(entry, 'results')]);
  });

  test('has four threads, whose jobs end in an order that the seed decides', () => {
    const runs = [1, 2, 3, 4].map((seed) => simulate(entry, 'times', seed)[0] as number[]);
    for (const times of runs) {
      const first = times.slice(0, 4);
      expect(first.every((ms) => ms >= 0.499 && ms <= 2.001)).toBe(true);
      expect(times[4]).toBeGreaterThan(Math.min(...first) + 0.499);
    }
    expect(new Set(runs.map((times) => times.indexOf(Math.min(...times)))).size).toBeGreaterThan(1);
  });

  test.each([
    [false, 'violated'],
    [true, 'holds'],
  ])('shows a race around a hash: with a second check %s, it is %s', (checksAgain, verdict) => {
    const signUp = { type: 'signUp', input: 'a' };
    const system = defineRealServices({
      name: 'sign-up',
      nodes: {
        user: client(folder.url('visitor.mjs'), { operations: [signUp, signUp] }),
        app: program(folder.url('sign-up.mjs'), { env: { CHECKS_AGAIN: checksAgain } }),
      },
      invariants: {
        once: ({ results }) => results.filter(({ output }) => output === 'created').length < 2,
      },
    });
    const operations = ['1', '2'].map((call, index) => ({
      process: 'user',
      operation: { ...signUp, call },
      atMs: 100 + index,
    }));
    expect(run(system, { seed: 1, operations }).verdict).toBe(verdict);
  });
});

test('an addon is not loaded, and is rejected only when it is called', () => {
  const entry = folder.file('addons.cjs');
  expect([...simulate(entry, 'nothing'), ...simulate(entry, 'accelerator')]).toEqual([
    'function',
    'caught',
  ]);
  for (const use of ['call', 'construct'])
    expect(runMain(entry, use)).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining('the native addon native'),
    });
});
