/** A slow worker stores its cursor after its lease has passed to another, and so moves the cursor back. */
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const { LEASE, CURSOR } = process.env;
let socket;

/** Returns the last line of the reply. */
function send(...words) {
  if (!socket?.writable) socket = connect(6379, 'cache').on('error', () => {});
  socket.write(
    `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`,
  );
  return new Promise((resolve, reject) => {
    socket.once('close', reject).once('data', (reply) => {
      socket.off('close', reject);
      resolve(String(reply).trim().split('\r\n').at(-1));
    });
  });
}

for (;;) {
  await sleep(20_000);
  try {
    if ((await send('set', LEASE, 'taken', 'EX', '90', 'NX')) !== '+OK') continue;
    const now = Date.now();
    if (Number(await send('set', CURSOR, `${now}`, 'GET')) > now) await send('incr', 'rewound');
  } catch {}
}
