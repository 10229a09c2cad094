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

/** A client that logs in, and a bank that repeats all that it gets in its errors. */
export const echoedLogin = {
  'bank.mjs': `import http from 'node:http'; import { text } from 'node:stream/consumers';
    console.log('starting with', process.env.SIGNING_SECRET);
    http.createServer(async (request, reply) => {
      const { cookie, 'x-api-key': key } = request.headers;
      reply.writeHead(401).end([await text(request), cookie, key, process.env.SIGNING_SECRET].join(' '));
    }).listen(80);`,
  'user.mjs': `export async function main() {
      const headers = { cookie: 'sid=made-up-2', 'x-api-key': 'made-up-key-3' };
      const body = JSON.stringify({ name: 'ann', password: 'ann', client_secret: 'made-up-1' });
      throw new Error(await (await fetch('http://bank/login', { method: 'POST', headers, body })).text());
    }`,
};

/** A client that repeats its credentials in bodies, queries, log lines and stores. */
export const repeatedCredentials = `import Redis from 'ioredis'; import pg from 'pg';
  export async function main() {
    const [token, key, password] = ['made-up-token'.repeat(4), 'made-up-key-1', 'made-up-password'];
    console.log(token, key, password, 'http://bank:80?to=ann@example.com');
    await new Redis({ host: 'cache', username: 'app', password }).set('session:' + token, key);
    for (const authorization of ['Bearer ' + token, 'Basic ' + btoa(key + ':'), 'Bearer ann', 'Bearer customer-00001'])
      await fetch('http://bank/?key=' + key, { method: 'POST', headers: { authorization }, body: 'redis://:made-up@cache' });
    await fetch('http://bank/', { method: 'POST', body: 'password=made-up-5' });
    await new pg.Pool({ host: 'db', user: 'app' }).query("select 1 from sessions users (password) where password = $1", ['made-up-5']);
    await new pg.Pool({ host: 'db', user: 'app' }).query('insert into sessions values ($1), ($2) returning *', [token, 'customer-00002']);
  }`;

const throwSecret = 'throw new Error(process.env.SIGNING_SECRET)';

export const failingSeeds = {
  'at once': throwSecret,
  later: `setTimeout(() => { ${throwSecret} }, 5)`,
};
