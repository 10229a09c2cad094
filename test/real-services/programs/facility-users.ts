/** Programs, as text, that use TLS, DNS, the thread pool, addons and files. */

export const facilityUsers = {
  'server.mjs': `import https from 'node:https'; import net from 'node:net'; import tls from 'node:tls';
    https.createServer((request, response) => response.end(request.headers.host + ' ' + request.socket.encrypted)).listen(443);
    tls.createServer((socket) => socket.pipe(socket)).listen(7);
    net.createServer((socket) => socket.once('data', () => socket.write('go', () => socket.pipe(socket)))).listen(25);`,
  'user.mjs': `import dns from 'node:dns/promises'; import { once } from 'node:events'; import https from 'node:https';
    import net from 'node:net'; import tls from 'node:tls';
    import { PassThrough } from 'node:stream';
    new tls.TLSSocket(new PassThrough())._handle._parentWrap.constructor;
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
  'node_modules/pictures-linux/addon.node': '',
  'node_modules/pictures-linux/index.js': `module.exports = require('./addon.node');`,
  'node_modules/pictures/index.mjs': `import { createRequire } from 'node:module';
    const addon = createRequire(import.meta.url)('pictures-linux');
    addon.formats().jpeg.alias = ['jpg'];
    export const { version } = addon.about(), resize = () => addon.resize();`,
  'pictures.mjs': `import { resize, version } from 'pictures/index.mjs';
    const uses = { nothing: () => 'loaded', resize, version: () => 'v' + version, top: () => import('./resize.mjs') };
    export const main = (use) => uses[use]();`,
  'resize.mjs': `import { resize } from 'pictures/index.mjs'; resize();`,
  'addons.cjs': `const { Base, call } = require('native/addon.node');
    class Derived extends Base {}
    const uses = { nothing: () => typeof call, call, construct: () => new Derived(), accelerator: () => require('bufferutil/addon.node') };
    exports.main = (use) => { try { return uses[use](); } catch { return 'caught'; } };`,
};

export const visitCounter = {
  'app.cjs': `const fs = require('fs'), file = __dirname + '/visits';
      require('http').createServer((_, response) => {
        fs.appendFileSync(file, 'x');
        response.setHeader('connection', 'close').end(fs.readFileSync(file));
      }).listen(80);`,
  'user.mjs': "export const get = async (host) => (await fetch('http://' + host)).text()",
};
