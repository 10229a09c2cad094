/** A service with four bugs that each need one particular schedule. FIXED removes them. */
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const isFixed = process.env.FIXED === 'true';
const pool = new pg.Pool({ host: 'db', user: 'app' }).on('error', () => {});
const rowsOf = async (sql) => (await pool.query(sql)).rows;

async function retry(work, attempt = 1) {
  try {
    return await work(attempt);
  } catch (error) {
    if (attempt === 3) throw error;
    return sleep(20).then(() => retry(work, attempt + 1));
  }
}

let cache = {};
const routes = {
  async title() {
    const filled = cache;
    const title = cache.title ?? (await rowsOf('select title from page'))[0].title;
    (isFixed ? filled : cache).title = title;
    return title;
  },
  async rename() {
    await rowsOf(`update page set title = 'new'`).finally(() => {
      cache = {};
    });
  },
  vote: () =>
    retry(() => rowsOf(`update page set votes = votes + 1 ${isFixed ? 'where votes = 0' : ''}`)),
  book: () => rowsOf(`insert into seats values (1, 'held', now()) on conflict do nothing`),
  confirm: async () =>
    (await rowsOf(`update seats set state = 'sold' where state = 'held' returning id`)).length,
  invite: () =>
    retry(async (attempt) => {
      const headers = { 'idempotency-key': attempt < 3 || isFixed ? 'first' : 'last' };
      await fetch('http://post/send', {
        method: 'POST',
        headers,
        signal: AbortSignal.timeout(300),
      });
    }),
};

async function sweep() {
  const stale = `select id from seats where state = 'held' and since < now() - interval '0.5 s'`;
  for (const { id } of await rowsOf(stale))
    await rowsOf(
      `update seats set state = 'free' where id = ${id} ${isFixed ? `and state = 'held'` : ''}`,
    );
}
if (process.env.BUG === 'sweep') setInterval(() => sweep().catch(() => {}), 1000);

createServer((request, response) =>
  routes[request.url.slice(1)]().then(
    (output) => response.end(JSON.stringify(output ?? null)),
    () => response.writeHead(503).end(),
  ),
).listen(80);
