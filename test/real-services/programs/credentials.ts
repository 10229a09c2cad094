/** A client that reads a key and a password from files, and sends them to a bank and to Redis. */
export const credentials = {
  key: 'made-up-1',
  password: 'made-up-2',
  'bank.mjs': `import http from 'node:http'; http.createServer((_, reply) => reply.end()).listen(80);`,
  'user.mjs': `import { readFileSync } from 'node:fs'; import Redis from 'ioredis';
      export async function main() {
        const [key, password] = ['key', 'password'].map((name) => readFileSync(name, 'utf8'));
        console.log('using redis://:' + password + '@cache');
        await new Redis({ host: 'cache', password }).set('k', 1);
        await fetch('http://bank/charge', { headers: { 'x-key': key } });
      }`,
};
