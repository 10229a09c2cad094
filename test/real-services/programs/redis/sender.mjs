/** Adds BullMQ jobs. Their ids make it harmless that ioredis repeats a command after a reset. */
import { Queue, QueueEvents } from 'bullmq';

const connection = { host: 'queue' };
const queue = new Queue('mail', { connection }).on('error', () => {});

export async function enqueue(to) {
  await queue.add('mail', { to }, { jobId: to });
}

/** How long after the call the worker finished the job, and what it knew of the workers then. */
export async function deliver({ options, ...data }) {
  const events = new QueueEvents('mail', { connection });
  await events.waitUntilReady();
  const job = await queue.add('mail', data, options);
  const sentAt = await job.waitUntilFinished(events);
  await events.close();
  return { afterMs: sentAt - job.timestamp, workers: await queue.getWorkersCount() };
}
