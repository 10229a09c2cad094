/** A request that outlasts its lease credits a job which a later request has taken over. A heartbeat uses the same command. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';

const { LEASE, OTHER } = process.env;

async function send(...words) {
  const socket = connect(6379, 'cache').on('error', () => {});
  socket.write(`*${words.length}\r\n${words.map((w) => `$${w.length}\r\n${w}\r\n`).join('')}`);
  const [reply] = await once(socket, 'data');
  socket.end();
  return String(reply).trim();
}

async function claim() {
  if ((await send('set', LEASE, 'taken', 'EX', '200', 'NX')) !== '+OK') return;
  if ((await send('exists', 'credits')) === ':0') await send('incr', 'credits');
}

setInterval(() => send('set', OTHER, 'alive').catch(() => {}), 20_000);
createServer((_, response) =>
  claim().then(
    () => response.end('null'),
    () => response.writeHead(503).end(),
  ),
).listen(80);
