/** A BullMQ worker with the default locks of 30 s. With IDEMPOTENT, a job that runs again sends nothing. */
import { Worker } from 'bullmq';
import { Redis } from 'ioredis';

const connection = new Redis({ host: 'queue', maxRetriesPerRequest: null }).on('error', () => {});

const sendOnce = `-- Send a mail unless it was sent.
if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('RPUSH', KEYS[2], ARGV[1]) end`;

async function send({ data, attemptsMade }) {
  if (data.failsOnce && attemptsMade === 0) throw new Error('try again');
  if (process.env.IDEMPOTENT === 'true')
    await connection.eval(sendOnce, 2, 'seen', 'sent', data.to);
  else await connection.rpush('sent', data.to);
  return Date.now();
}

new Worker('mail', send, { connection }).on('error', () => {});
