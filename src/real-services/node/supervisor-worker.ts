/** The thread that starts and watches all others. The simulator blocks while it waits, so it cannot see a thread die. */
import { parentPort, Worker } from 'node:worker_threads';
import { type Response, type SupervisorRequest, signal } from './thread.ts';

const outOfMemory =
  'it ran out of memory; look for data that grows without bound, or raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES';

const workers = new Map<number, Worker>();

parentPort?.on('message', ({ id, start }: SupervisorRequest) => {
  if (start === undefined) return void workers.get(id)?.terminate();
  const { module, data, lastWords } = start;
  const worker = new Worker(new URL(module), {
    workerData: data,
    transferList: [data.port],
    // Without this flag, the loader of programs could not handle their `import()`.
    execArgv: ['--experimental-vm-modules'],
    // Each start of a program allocates megabytes that die with the run.
    resourceLimits: { maxYoungGenerationSizeMb: 128 },
  });
  workers.set(id, worker);
  let failure: NodeJS.ErrnoException | undefined;
  worker.on('error', (error: NodeJS.ErrnoException) => {
    failure = error;
  });
  worker.on('exit', () => {
    workers.delete(id);
    const response: Response =
      failure?.code === 'ERR_WORKER_OUT_OF_MEMORY'
        ? { error: outOfMemory, isUser: true }
        : { error: failure?.stack ?? 'its thread has ended', isUser: false };
    lastWords.postMessage(response);
    signal(data.flags, 1);
  });
});
