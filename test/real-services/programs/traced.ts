/** The programs whose traces are tested. */

export const payer = `export const pay = async () => (await fetch('http://api:3000')).status;`;

export const poolWrapper = `import pg from 'pg';
      export function connect() {
        const pool = new pg.Pool({ host: 'db', user: 'u' }).on('error', () => {});
        return async (text, values) => (await pool.query(text, values)).rows;
      }`;

export const wallet = `import { createServer } from 'node:http';
      const query = (await import('./db.mjs')).connect();
      async function pay() {
        const [{ balance }] = await query('select balance from wallets where id = $1', [1]);
        if (balance >= 70) await query('update wallets set balance = balance - 70 where id = 1');
      }
      let count = 0;
      // The second request is slower, so that the two meet only if one is held back.
      createServer(async (_, response) => {
        await new Promise((resolve) => setTimeout(resolve, 60 * count++));
        await pay().catch(() => {});
        response.end();
      }).listen(3000);`;

export const sqlReaders = `import { connect } from './db.mjs';
      export async function main() {
        const [reader, writer, optimist] = [connect(), connect(), connect()];
        await reader('select balance from wallets where id = 1');
        await reader('select id from wallets where id = $1', [3]);
        await reader('select count(*) from wallets');
        await reader('select pg_try_advisory_lock(1), max(id) from wallets');
        await optimist('select sum(id) from wallets');
        await writer('insert into wallets values (3, 0)');
        await optimist('update wallets set balance = 0 where id = 4');
        await reader('select count(*) from wallets');
        await reader('update large set n = 0 where n = 1');
      }`;

export const idleWriter = `import { connect } from './db.mjs';
      export async function main() {
        const query = connect();
        for (const id of [7, 8, 9, 1])
          await query('with w as (update wallets set balance = 0 where id = ' + id + ') select 1');
      }`;

export const redisReaders = `import Redis from 'ioredis';
    export async function main() {
      const [reader, writer] = [new Redis('redis://db'), new Redis('redis://db')];
      await reader.get('other');
      await reader.get('n');
      await writer.set('n', 1);
      await reader.set('n', 2, 'PX', 10);
      await new Promise((resolve) => setTimeout(resolve, 50));
    }`;

export const redisPipeline = `import Redis from 'ioredis';
    export async function main() {
      const [reader, writer] = [new Redis('redis://db'), new Redis('redis://db')];
      await reader.set('n', 1);
      await reader.get('n');
      await writer.set('n', 1);
      const first = reader.set('a', 1);
      await Promise.all([first, reader.set('b', 1)]);
    }`;

export const refusal = `import { createServer } from 'node:http';
    createServer((_, response) => response.writeHead(401).end('Unauthorized')).listen(3000);`;

export const fileCounter = `import { readFile, writeFile } from 'node:fs/promises';
    import { createServer } from 'node:http';
    const issued = new Set();
    let count = 0;
    createServer(async (_, response) => {
      await new Promise((resolve) => setTimeout(resolve, 60 * count++));
      const next = Number(await readFile('count.txt', 'utf8').catch(() => 0)) + 1;
      await writeFile('count.txt', String(next));
      if (issued.has(next)) process.exit(1);
      issued.add(next);
      response.end();
    }).listen(3000);`;

/** After ten minutes, it gives back half of what it has taken. */
export const lateRefund = (more: string) => `import pg from 'pg';
  const pool = new pg.Pool({ host: 'db', user: 'u' });
  const add = (id, amount) => pool.query('update wallets set balance = balance + $2 where id = $1', [id, amount]);
  export async function main() {
    await add(1, -2);
    setTimeout(add, 600_000, 1, 1);
    ${more}
  }`;

/** The same, but only after an error. */
export const lateRecovery = `import pg from 'pg';
  const pool = new pg.Pool({ host: 'db', user: 'u' }).on('error', () => {});
  const set = (balance) => pool.query('update wallets set balance = $1 where id = 1 and balance = $2', [balance, balance === 98 ? 100 : 98]);
  export const main = () => set(98).then(() => set(100)).then(() => 'ok', () => void setTimeout(set, 600_000, 99));`;

/** Executes its argument after an hour. */
export const lateStatement = `import pg from 'pg';
  setTimeout(() => new pg.Pool({ host: 'db', user: 'a' }).on('error', () => {}).query(process.argv[2]).catch(() => {}), 3_600_000);`;
