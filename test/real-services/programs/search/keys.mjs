/** Small services on Redis. None of them repeats a command that has failed. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const open = () => connect(6379, 'cache').on('error', () => {});
const socket = open();

/** Returns the last reply. */
async function send(...commands) {
  let reply;
  for (const words of commands.map((command) => command.split(' '))) {
    const items = words.map((word) => `$${word.length}\r\n${word}\r\n`);
    socket.write(`*${words.length}\r\n${items.join('')}`);
    reply = await once(socket, 'data');
  }
  return String(reply);
}

const services = {
  scan: () => send(`MSET ${[...Array(60).keys()].join(' ')}`, 'SCAN 0'),
  // The lease and the counter that it guards have the same command and prefix. With long numbers, all rounds look alike.
  async rounds() {
    for (;;) {
      await sleep(20_000);
      if (!(await send('SET job:lease 1 NX EX 290')).includes('OK')) continue;
      const rounds = Number((await send('GET job:rounds')).split('\r\n')[1]);
      await send(`SET job:rounds ${rounds + 1e10}`, 'INCRBY job:writes 10000000000');
    }
  },
  async dequeue() {
    await send('SET job:1 open');
    await sleep(600_000);
    await send('MULTI', 'DEL job:1', 'INCR credit:1', 'EXEC');
  },
};

await sleep(100);
await services[process.env.service]().catch(() => {});
