/** Sends the same request once a second, after one with a random number if DRAWS is set. */
import { setTimeout as sleep } from 'node:timers/promises';

await sleep(100);
if (process.env.DRAWS)
  await fetch('http://mail/draw', { method: 'POST', body: `${Math.random()}` });

for (;;) {
  await sleep(1000);
  await (await fetch('http://mail/send', { method: 'POST' })).text();
}
