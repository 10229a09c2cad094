/** Makes the request WORK once, after a second, FALLBACK if that fails, and the request POLL every POLL_MS. Both are lines of SQL, or else Redis commands as JSON. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const { WORK, FALLBACK, POLL, POLL_MS } = process.env;
const db = new pg.Pool({ host: 'db', user: 'app' }).on('error', () => {});

async function query(lines) {
  for (const sql of lines.split('\n')) await db.query(sql);
}

async function send(request) {
  if (!request.startsWith('[')) return query(request);
  const socket = connect(6379, 'db').on('error', () => {});
  for (const words of JSON.parse(request)) {
    socket.write(`*${words.length}\r\n${words.map((w) => `$${w.length}\r\n${w}\r\n`).join('')}`);
    await once(socket, 'data');
  }
  socket.end();
}

await sleep(1000);
if (WORK) await send(WORK).catch(() => FALLBACK && send(FALLBACK));
while (POLL) {
  await sleep(Number(POLL_MS));
  await send(POLL).catch(() => {});
}
