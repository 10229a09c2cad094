/** Sends the same request once a second. */
import { setTimeout as sleep } from 'node:timers/promises';

for (;;) {
  await sleep(1000);
  await (await fetch('http://mail/send', { method: 'POST' })).text();
}
