/** Adds to a counter under a lock that expires, with node-redis and RESP3. With FENCED, only the present holder can write. */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from 'redis';

const redis = createClient({ url: 'redis://anyone:secret@cache:6379', RESP: 3 }).on(
  'error',
  () => {},
);
const connected = redis.connect();

const writeIfHeld = `-- Write and unlock if the lock is still ours.
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[2], ARGV[2])
return redis.call('DEL', KEYS[1])`;

const unlock = `-- Unlock if the lock is still ours.
return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])`;

export async function add() {
  await connected;
  for (const token = randomUUID(); ; await sleep(250)) {
    const expiration = { type: 'PX', value: Number(process.env.LOCK_MS) };
    if (!(await redis.set('lock', token, { condition: 'NX', expiration }))) continue;
    const count = String(Number(await redis.get('count')) + 1);
    const options = { keys: ['lock', 'count'], arguments: [token, count] };
    if (process.env.FENCED === 'true') {
      if (await redis.eval(writeIfHeld, options)) return count;
    } else {
      await redis.set('count', count);
      await redis.eval(unlock, options);
      return count;
    }
  }
}
