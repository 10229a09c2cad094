/** Small uses of ioredis. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const connect = (host = 'cache') => new Redis({ host }).on('error', () => {});

/** Each element is a command or a pause in ms. Returns the last reply. */
export async function play(steps) {
  const redis = connect();
  let reply;
  for (const step of steps)
    reply = await (typeof step === 'number' ? sleep(step) : redis.call(...step.split(' ')));
  return reply;
}

export const pingLocalhost = () => connect('localhost').ping();
